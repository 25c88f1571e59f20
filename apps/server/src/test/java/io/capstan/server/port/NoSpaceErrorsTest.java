package io.capstan.server.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;

class NoSpaceErrorsTest {
    private static final NoSpaceErrors GERMAN =
            new NoSpaceErrors(number ->
                    number == 28
                            ? "Auf dem Gerät ist kein Speicherplatz mehr verfügbar"
                            : "Der zugewiesene Plattenplatz (Quota) ist überschritten");

    @Test
    void theLanguageOfTheProcessDoesNotMatter() {
        assertThat(GERMAN.matches("Auf dem Gerät ist kein Speicherplatz mehr verfügbar")).isTrue();
        assertThat(
                        GERMAN.matches(
                                "While appending to file: /data/000012.sst: Der zugewiesene"
                                        + " Plattenplatz (Quota) ist überschritten"))
                .isTrue();
        assertThat(GERMAN.matches("Eingabe-/Ausgabefehler")).isFalse();
        assertThat(GERMAN.matches(null)).isFalse();
    }

    /// An exception of the JVM itself, in whatever language this test runs.
    @Test
    void aFullDeviceIsRecognized() throws IOException {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.isWritable(full), "this system has no /dev/full to write to");
        try (FileChannel channel = FileChannel.open(full, StandardOpenOption.WRITE)) {
            assertThatThrownBy(() -> channel.write(ByteBuffer.allocate(1)))
                    .satisfies(e ->
                            assertThat(NoSpaceErrors.OF_PROCESS.matches(e.getMessage())).isTrue());
        }
    }

    @Test
    void aMissingFileIsNoFullDevice() {
        assertThatThrownBy(() -> Files.newByteChannel(Path.of("/nowhere/at/all")))
                .satisfies(
                        e -> assertThat(NoSpaceErrors.OF_PROCESS.matches(e.toString())).isFalse());
    }
}
