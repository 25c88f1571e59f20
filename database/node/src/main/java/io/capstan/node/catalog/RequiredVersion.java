package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.request.ErrorCode;
import io.capstan.kernel.port.Disk;
import io.capstan.node.identity.DualSlotFile;
import java.util.Optional;

/// The cluster version that a data folder requires of the program that starts from it. It is
/// written and durable before the node writes the first record in a format of that version; a
/// folder without the file requires version 1.
public final class RequiredVersion {
    private static final String FILE = "required-version";

    private final DualSlotFile file;

    public RequiredVersion(Disk disk) {
        file = new DualSlotFile(disk, FILE);
    }

    public int read() {
        return file.read()
                .filter(value -> value.length() == Long.BYTES)
                .map(value -> Math.clamp(value.longAt(0), ClusterVersion.FIRST, Integer.MAX_VALUE))
                .orElse(ClusterVersion.FIRST);
    }

    /// The file to sync before the requirement counts; empty if the disk did not take it.
    public Optional<String> write(int version) {
        return file.write(Bytes.ofLong(version));
    }

    /// Why a program that supports these versions must not start from the folder; empty if it may.
    public static Optional<String> refusal(Disk disk, SupportedVersions program) {
        Catalog catalog = new Catalog();
        new CatalogFile(disk).load(catalog);
        int required = Math.max(new RequiredVersion(disk).read(), catalog.clusterVersion());
        return program.contains(required)
                ? Optional.empty()
                : Optional.of(ErrorCode.INCOMPATIBLE_VERSION + ": " + program.refusal(required));
    }
}
