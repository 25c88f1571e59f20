package io.capstan.backup.format;

import io.capstan.backup.store.BackupLocation;
import io.capstan.core.time.HybridTime;

/// The time by which a scheduled backup had read its available tables, which have no snapshot.
public record BackupEnd(BackupLocation target, String id) {
    public String fileName() {
        return id + "/end";
    }

    public void write(HybridTime time) {
        CheckedFile.write(target, fileName(), out -> out.i64(time.value()));
    }

    /// False if that is unknown.
    public boolean isBefore(HybridTime time) {
        try {
            return CheckedFile.read(
                            target, fileName(), in -> time.isAfter(new HybridTime(in.i64())))
                    .orElse(false);
        } catch (DamagedFileException _) {
            return false;
        }
    }
}
