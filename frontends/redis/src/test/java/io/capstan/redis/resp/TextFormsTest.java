package io.capstan.redis.resp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Numbers and patterns, with results that Valkey gives too.
class TextFormsTest {
    private static boolean matches(String pattern, String text) {
        return Glob.matches(Texts.bytes(pattern), Texts.bytes(text), _ -> {});
    }

    @Test
    void anIntegerHasOneSpelling() {
        for (String text : List.of("0", "-1", "9223372036854775807", "-9223372036854775808"))
            assertThat(Numbers.integer(Texts.bytes(text))).hasValue(Long.parseLong(text));
        for (String text :
                List.of(
                        "",
                        "-",
                        "-0",
                        "01",
                        "+1",
                        " 1",
                        "1.0",
                        "9223372036854775808",
                        "-9223372036854775809"))
            assertThat(Numbers.integer(Texts.bytes(text))).as(text).isEmpty();
    }

    @Test
    void aScoreIsPrintedWithItsShortestDigits() {
        for (String text :
                List.of(
                        "1.5",
                        "3",
                        "0.1",
                        "1e+30",
                        "1.25e-9",
                        "0.00001",
                        "-inf",
                        "7365478246744064"))
            assertThat(Numbers.print(Numbers.decimal(Texts.bytes(text)))).isEqualTo(text);
        for (String text : List.of("", "nan", "1 ", "1e999", "1f", "."))
            assertThat(Numbers.decimal(Texts.bytes(text))).as(text).isNaN();
    }

    @Test
    void patternsHaveStarsClassesAndEscapes() {
        assertThat(
                        List.of(
                                matches("a*c?", "abbcd"),
                                matches("[^a-c]\\*", "d*"),
                                matches("**", ""),
                                matches("[\\]]", "]")))
                .containsOnly(true);
        assertThat(
                        List.of(
                                matches("a*c?", "abbc"),
                                matches("[^a-c]", "b"),
                                matches("\\*", "a"),
                                matches("", "a")))
                .containsOnly(false);
    }

    @Test
    void manyStarsTakeNoExponentialTime() {
        long[] steps = {0};
        Glob.matches(
                Texts.bytes("a*".repeat(50) + "b"),
                Texts.bytes("a".repeat(200)),
                more -> steps[0] += more);
        assertThat(steps[0]).isLessThan(20_000);
    }

    @Test
    void aClientsBytesCannotEndAnErrorLine() {
        assertThat(RespWriter.encode(new Reply.Failure("ERR a\r\n+OK"), false).utf8())
                .isEqualTo("-ERR a  +OK\r\n");
    }
}
