package io.capstan.acceptance.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.acceptance.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.junit.jupiter.api.condition.OS;

/// What happens to a file of a stopped node.
enum FileDamage {
    FLIPPED("a flipped bit"),
    SHORTENED("cut in half"),
    DELETED("deleted"),
    /// Works only in a process that has loaded [#library].
    IO_ERROR("I/O errors");

    /// The library fails all reads, writes and syncs of a file with this bit. Like a bad sector it
    /// follows links and renamings.
    private static final int STICKY = 01000;

    final String title;

    FileDamage(String title) {
        this.title = title;
    }

    void applyTo(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        switch (this) {
            case FLIPPED -> {
                if (bytes.length > 0) bytes[bytes.length / 3] ^= 1;
                Files.write(file, bytes, StandardOpenOption.WRITE);
            }
            case SHORTENED -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
            case DELETED -> Files.delete(file);
            case IO_ERROR -> Files.setAttribute(file, "unix:mode", STICKY | 0600);
        }
    }

    static boolean failsWithIoErrors(Path file) throws IOException {
        return ((int) Files.getAttribute(file, "unix:mode") & STICKY) != 0;
    }

    /// Compiles a library for `LD_PRELOAD`.
    static Path library(Path folder) throws IOException, InterruptedException {
        OtherPrograms.require(
                "cc", OS.LINUX.isCurrentOs() && Files.isExecutable(Path.of("/usr/bin/cc")));
        Path library = folder.resolve("io-errors.so");
        Path source = RepositoryRoot.path().resolve("testing/acceptance/src/test/c/io-errors.c");
        assertThat(
                        new ProcessBuilder(
                                        "cc",
                                        "-shared",
                                        "-fPIC",
                                        "-o",
                                        library.toString(),
                                        source.toString(),
                                        "-ldl")
                                .inheritIO()
                                .start()
                                .waitFor())
                .isZero();
        return library;
    }
}
