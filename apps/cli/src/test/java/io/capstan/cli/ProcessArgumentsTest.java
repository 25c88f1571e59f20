package io.capstan.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessArgumentsTest {
    @TempDir Path folder;

    private Path commandLine(String text, Charset charset) throws IOException {
        return Files.write(folder.resolve("cmdline"), text.getBytes(charset));
    }

    @Test
    void argumentsThatTheLocaleCannotHoldAreReadAgainAsUtf8() throws Exception {
        Path bytes = commandLine("java\0-cp\0x\0Main\0put\0Müller\0\0", StandardCharsets.UTF_8);
        assertThat(ProcessArguments.read(bytes, "put", "M\ufffd\ufffdller", ""))
                .containsExactly("put", "Müller", "");
    }

    @Test
    void anArgumentInAnotherEncodingIsRefused() throws IOException {
        Path bytes = commandLine("java\0Main\0Müller\0", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> ProcessArguments.read(bytes, "M\ufffdller"))
                .hasMessageContaining("is not UTF-8 text");
    }

    @Test
    void whereTheBytesAreNotKnownNoReplacementIsTakenForText() {
        assertThatThrownBy(() -> ProcessArguments.read(folder.resolve("none"), "M\ufffdller"))
                .isInstanceOf(ProcessArguments.NotUtf8.class);
    }
}
