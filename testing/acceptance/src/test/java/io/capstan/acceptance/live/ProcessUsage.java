package io.capstan.acceptance.live;

import io.capstan.acceptance.process.ClusterNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// What Linux says about a node's process. Elsewhere the test is skipped.
record ProcessUsage(Path proc) {
    static ProcessUsage of(ClusterNode node) {
        Assumptions.assumeTrue(Files.isDirectory(Path.of("/proc/self/task")), "needs Linux");
        return new ProcessUsage(Path.of("/proc/" + node.pid()));
    }

    static long processorMillis(ClusterNode node) {
        return ProcessHandle.of(node.pid())
                .orElseThrow()
                .info()
                .totalCpuDuration()
                .orElseThrow()
                .toMillis();
    }

    long peakResidentMebibytes() {
        return status("VmHWM") / 1024;
    }

    long threads() {
        return status("Threads");
    }

    private long status(String field) {
        return Long.parseLong(
                LiveFixture.firstMatch("^" + field + ":\\s+(\\d+)", read(proc.resolve("status"))));
    }

    long processorMillisOfThreads(String namePrefix) {
        return list("task").stream()
                        .filter(thread -> read(thread.resolve("comm")).startsWith(namePrefix))
                        .mapToLong(thread ->
                                Long.parseLong(read(thread.resolve("schedstat")).split(" ", 2)[0]))
                        .sum()
                / 1_000_000;
    }

    List<String> openFiles() {
        return list("fd").stream().map(ProcessUsage::target).toList();
    }

    private List<Path> list(String folder) {
        try (Stream<Path> entries = Files.list(proc.resolve(folder))) {
            return entries.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException endedMeanwhile) {
            return "";
        }
    }
}
