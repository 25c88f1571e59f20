package io.capstan.verify.live.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What a machine needs for a [HostNetwork]. Asking changes nothing.
public final class HostRequirements {
    private static final int CAP_NET_ADMIN = 12;
    private static final int CAP_SYS_ADMIN = 21;

    private HostRequirements() {}

    /// One phrase for each thing that is missing.
    public static List<String> missing() {
        return Stream.concat(missingRights().stream(), missingPrograms().stream()).toList();
    }

    /// What no package can supply.
    public static Optional<String> missingRights() {
        if (!System.getProperty("os.name").equals("Linux")) return Optional.of("Linux");
        if (!hasCapabilities())
            return Optional.of(
                    "root, to create namespaces and mounts (use sudo, or a privileged container)");
        if (!Files.isWritable(Path.of("/dev/loop-control")))
            return Optional.of("loop devices (root's access to /dev/loop-control)");
        return Optional.empty();
    }

    private static boolean hasCapabilities() {
        long needed = 1L << CAP_NET_ADMIN | 1L << CAP_SYS_ADMIN;
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith("CapEff:"))
                    .map(line ->
                            Long.parseUnsignedLong(
                                    line.substring(line.indexOf(':') + 1).strip(), 16))
                    .anyMatch(held -> (held & needed) == needed);
        } catch (IOException _) {
            return false;
        }
    }

    public static List<String> missingPrograms() {
        return Stream.of(
                        missingOf("iproute2", "ip", "ss"),
                        missingOf("nftables", "nft"),
                        missingOf("e2fsprogs", "mkfs.ext4"),
                        missingOf("mount", "mount", "umount"),
                        missingOf("util-linux", "unshare", "nsenter", "setpriv", "setsid"))
                .flatMap(phrases -> phrases)
                .toList();
    }

    private static Stream<String> missingOf(String debianPackage, String... programs) {
        List<String> path = List.of(System.getenv().getOrDefault("PATH", "").split(":", -1));
        return Stream.of(programs)
                .filter(program ->
                        path.stream()
                                .noneMatch(folder -> Files.isExecutable(Path.of(folder, program))))
                .map(program -> program + " on the PATH (package " + debianPackage + ")");
    }
}
