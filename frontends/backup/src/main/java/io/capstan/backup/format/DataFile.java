package io.capstan.backup.format;

import io.capstan.backup.store.BackupLocation;
import io.capstan.core.Bytes;
import java.util.Locale;
import java.util.Optional;

/// What a manifest knows of one file of rows.
///
/// @param backup the id of the backup in whose folder it is
public record DataFile(String backup, long number, int sizeBytes, Bytes checksum) {
    static final String SUFFIX = ".rows";

    /// Above the numbers of all other files.
    static final long FIRST_AMENDMENT = 3L << 61;

    /// Whether it holds rows of a SQL catalog that are from after the backup's time.
    public boolean isAmendment() {
        return number >= FIRST_AMENDMENT;
    }

    public static boolean isName(String file) {
        return file.endsWith(SUFFIX);
    }

    public String name() {
        return String.format(Locale.ROOT, "%s/%06d%s", backup, number, SUFFIX);
    }

    /// The verified content.
    public byte[] read(BackupLocation target) {
        byte[] content =
                target.read(name(), sizeBytes + 1)
                        .orElseThrow(() -> new DamagedFileException(name(), "it is missing"));
        if (content.length < sizeBytes)
            throw new DamagedFileException(
                    name(), "it is truncated to " + content.length + " of " + sizeBytes + " bytes");
        if (!Sha256.of(Bytes.wrap(content)).equals(checksum))
            throw new DamagedFileException(name(), "its checksum is wrong");
        return content;
    }

    /// Reads the file, and says what is wrong with it.
    public Optional<String> findDamage(BackupLocation target) {
        try {
            var _ = read(target);
            return Optional.empty();
        } catch (DamagedFileException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }
}
