package io.capstan.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The form of a configuration file.
class ConfigFileTest {
    private static ConfigFile read(String text) {
        return ConfigFile.parse("f", text);
    }

    @Test
    void commentsAndBlanksAreIgnored() {
        ConfigFile file = read("# all\r\n\r\n  a.b =  x y \t # why\n\n#c = 1\nd=#\ne = f#g");
        assertThat(file.mistakes()).isEmpty();
        assertThat(file.given())
                .containsExactly(
                        new RawValue("a.b", "x y", new ConfigSource.Line("f", 3)),
                        new RawValue("d", "", new ConfigSource.Line("f", 6)),
                        new RawValue("e", "f#g", new ConfigSource.Line("f", 7)));
    }

    @Test
    void quotedValuesAreKeptVerbatim() {
        assertThat(read("a = \" x # \"\"y\"\" \"   # why").given())
                .extracting(RawValue::value)
                .containsExactly(" x # \"y\" ");
    }

    @Test
    void quotedValuesAreReadBack() {
        List<String> values =
                List.of("x", "/a b/c", "/a #b", "#", " x", "\"", "\"q\"", "a\"b", "", "=", "a = b");
        for (String value : values)
            assertThat(read("key = " + ConfigFile.quoteIfNeeded(value)).given())
                    .as(value)
                    .containsExactly(new RawValue("key", value, new ConfigSource.Line("f", 1)));
    }

    @Test
    void malformedLinesAreErrorsAndTheRestIsRead() {
        ConfigFile file =
                read("a\n= 1\na = \"x\nb = 1\n" + "c".repeat(ConfigFile.MAX_LINE + 1) + "\nd = 2");
        assertThat(file.mistakes())
                .extracting(mistake -> mistake.where().toString())
                .containsExactly("f:1", "f:2", "f:3", "f:5");
        assertThat(file.given()).extracting(RawValue::key).containsExactly("b", "d");
    }

    @Test
    void aFileIsReadAsWindowsProgramsSaveIt() {
        String text = "name = Jörg\r\nlisten = a:1\r\n";
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            ConfigFile file = ConfigFile.parse("f", ("\ufeff" + text).getBytes(charset));
            assertThat(file.mistakes()).as(charset.name()).isEmpty();
            assertThat(file.given()).extracting(RawValue::value).containsExactly("Jörg", "a:1");
        }
    }

    @Test
    void textInAnotherEncodingIsRefusedWithItsLine() {
        String text = "listen = a:1\nname = Jörg\n";
        assertThat(ConfigFile.parse("f", text.getBytes(ISO_8859_1)).mistakes())
                .extracting(ConfigError::toString)
                .containsExactly("f:2: not UTF-8 text; save the file as UTF-8");
        assertThat(ConfigFile.parse("f", text.getBytes(UTF_16LE)).mistakes())
                .singleElement()
                .asString()
                .contains("f:1: ", "UTF-16");
    }

    @Test
    void aNoBreakSpaceIsNamed() {
        for (String line : List.of("name\u00a0= n1", "name =\u00a0n1"))
            assertThat(read(line).mistakes()).singleElement().asString().contains("no-break space");
        assertThat(read("data = \"a\u00a0b\"").given()).hasSize(1);
    }
}
