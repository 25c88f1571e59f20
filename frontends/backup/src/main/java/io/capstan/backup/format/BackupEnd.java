package io.capstan.backup.format;

import io.capstan.backup.store.BackupLocation;
import io.capstan.core.time.HybridTime;
import java.util.Optional;

/// The time by which a scheduled backup or supplement had read its tables, also those that have no
/// snapshot.
public record BackupEnd(BackupLocation target, String id) {
    public String fileName() {
        return id + "/end";
    }

    public void write(HybridTime time) {
        CheckedFile.write(target, fileName(), out -> out.i64(time.value()));
    }

    /// False if that is unknown.
    public boolean isBefore(HybridTime time) {
        return read().filter(time::isAfter).isPresent();
    }

    /// False if that is unknown.
    public boolean isAfter(HybridTime time) {
        return read().filter(end -> end.isAfter(time)).isPresent();
    }

    private Optional<HybridTime> read() {
        try {
            return CheckedFile.read(target, fileName(), in -> new HybridTime(in.i64()));
        } catch (DamagedFileException _) {
            return Optional.empty();
        }
    }
}
