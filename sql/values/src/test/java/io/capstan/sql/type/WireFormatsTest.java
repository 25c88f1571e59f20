package io.capstan.sql.type;

import static io.capstan.sql.type.TypeContext.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.sql.error.SqlException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The text and binary formats in which clients send and receive values.
final class WireFormatsTest {
    private static final int DAMAGED_INPUTS = 300;
    private static final String CHARACTERS = "0199-+.:/ ,eTP{}[]\"\\x";

    private final Randomness random = new Randomness(1);

    @ParameterizedTest
    @MethodSource("io.capstan.sql.type.Samples#all")
    void aValueSurvivesBothFormats(Samples samples) {
        for (Object value : samples.ascending()) assertSurvives(samples.type(), value);
    }

    @ParameterizedTest
    @MethodSource("io.capstan.sql.type.Samples#all")
    void damagedTextGivesAValidValueOrAnSqlError(Samples samples) {
        for (int i = 0; i < DAMAGED_INPUTS; i++) {
            var text =
                    new StringBuilder(
                            TextFormat.format(samples.type(), random.pick(samples.ascending()), UTC)
                                    .replace("😀", ""));
            int at = random.below(text.length() + 1);
            String noise = String.valueOf(CHARACTERS.charAt(random.below(CHARACTERS.length())));
            text.replace(at, at + random.below(3), noise.repeat(random.pick(List.of(0, 1, 1, 20))));

            assertValidOrRefused(
                    samples.type(), () -> Samples.parse(samples.type(), text.toString()));
        }
    }

    @ParameterizedTest
    @MethodSource("io.capstan.sql.type.Samples#all")
    void damagedBytesGiveAValidValueOrAnSqlError(Samples samples) {
        for (int i = 0; i < DAMAGED_INPUTS; i++) {
            byte[] valid =
                    BinaryFormat.encode(samples.type(), random.pick(samples.ascending()), UTC)
                            .toArray();
            byte[] bytes = Arrays.copyOf(valid, Math.max(1, valid.length + random.below(3) - 1));
            bytes[random.below(bytes.length)] = (byte) (random.below(5) - 2);

            assertValidOrRefused(
                    samples.type(),
                    () -> BinaryFormat.decode(samples.type(), Bytes.wrap(bytes), UTC));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"6100", "ff", "c3", "efbf", "eda080", "c080"})
    void textMustBeUtf8WithoutZeroBytes(String hex) {
        assertThatThrownBy(() -> Utf8.decode(ByteaText.parseHex(hex)))
                .hasMessageStartingWith("invalid byte sequence");
    }

    private static void assertValidOrRefused(SqlType type, Supplier<Object> reading) {
        Object value;
        try {
            value = reading.get();
        } catch (SqlException _) {
            return;
        }
        assertSurvives(type, value);
    }

    private static void assertSurvives(SqlType type, Object value) {
        assertThat(Samples.parse(type, TextFormat.format(type, value, UTC))).isEqualTo(value);
        assertThat(BinaryFormat.decode(type, BinaryFormat.encode(type, value, UTC), UTC))
                .isEqualTo(value);
    }
}
