package io.capstan.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.common.ExitCode;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HeapWatchdogIT {
    /// With `ExitOnOutOfMemoryError`, a failed allocation would give exit code 3 instead.
    @Test
    void aProcessThatOnlyCollectsGarbageExitsThoughNoAllocationFails(@TempDir Path folder)
            throws Exception {
        Path errors = folder.resolve("errors");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx64m",
                                "-XX:+UseSerialGC",
                                "-XX:+ExitOnOutOfMemoryError",
                                "-cp",
                                System.getProperty("java.class.path"),
                                EndlessCollections.class.getName())
                        .redirectError(errors.toFile())
                        .start();
        try {
            assertThat(process.waitFor(90, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(ExitCode.FAILED);
            assertThat(Files.readString(errors)).contains("capstan start: out of memory");
        } finally {
            process.destroyForcibly();
        }
    }

    /// Fills most of the heap with small objects, so that pauses are long, and collects for ever.
    static final class EndlessCollections {
        private static final int LINK_BYTES = 24;

        private EndlessCollections() {}

        static void main() {
            var _ = HeapWatchdog.install("start", Duration.ofMillis(700));
            Object[] chain = {};
            long links = Runtime.getRuntime().maxMemory() * 83 / 100 / LINK_BYTES;
            for (long i = 0; i < links; i++) chain = new Object[] {chain};
            try {
                while (true) System.gc();
            } finally {
                Reference.reachabilityFence(chain);
            }
        }
    }
}
