package io.capstan.cli.doctor;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks the Java version, the memory, and the limits on open files and memory maps.
final class ResourceChecks {
    private static final int JAVA = 25;

    /// Enough for a thousand connections, the files of store and log, and a reserve.
    private static final long FILES_WANTED = 4_096;

    /// Below this, even a node with one shard and a few clients runs out of files.
    private static final long FILES_NEEDED = 512;

    /// The default on Linux.
    private static final long MAPS_WANTED = 65_530;

    private static final long MEMORY_WANTED = 1L << 30;
    private static final Path MAPS = Path.of("/proc/sys/vm/max_map_count");

    private ResourceChecks() {}

    static List<CheckResult> run() {
        List<CheckResult> findings = new ArrayList<>();
        findings.add(java(Runtime.version().feature()));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system)
            findings.add(memory(system.getTotalMemorySize()));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix)
            findings.add(files(unix.getMaxFileDescriptorCount()));
        number(MAPS).map(ResourceChecks::maps).ifPresent(findings::add);
        return findings;
    }

    static CheckResult java(int feature) {
        String what = "Java " + Runtime.version() + " of " + System.getProperty("java.vendor");
        return feature == JAVA
                ? CheckResult.pass("java", what)
                : CheckResult.warn(
                        "java",
                        what,
                        "this build is tested only on Java " + JAVA + "; use that version");
    }

    static CheckResult memory(long bytes) {
        String what = ByteSizeText.of(bytes) + " of memory";
        return bytes >= MEMORY_WANTED
                ? CheckResult.pass("memory", what)
                : CheckResult.warn("memory", what, "a node under load needs 1.0 GiB of heap");
    }

    static CheckResult files(long most) {
        String what = "a process can open " + most + " files";
        String advice =
                "raise the limit to "
                        + FILES_WANTED
                        + ": ulimit -n, or LimitNOFILE of"
                        + " systemd";
        if (most < FILES_NEEDED) return CheckResult.fail("files", what, advice);
        return most < FILES_WANTED
                ? CheckResult.warn("files", what, advice)
                : CheckResult.pass("files", what);
    }

    static CheckResult maps(long most) {
        String what = "a process can map " + most + " memory regions";
        return most >= MAPS_WANTED
                ? CheckResult.pass("maps", what)
                : CheckResult.warn("maps", what, "sysctl vm.max_map_count=" + MAPS_WANTED);
    }

    /// The kernel returns such a file only to a single read of the whole content.
    private static Optional<Long> number(Path file) {
        try (BufferedReader in = Files.newBufferedReader(file)) {
            String line = in.readLine();
            return line == null ? Optional.empty() : Optional.of(Long.parseLong(line.strip()));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }
}
