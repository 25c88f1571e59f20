package io.capstan.backup.format;

import io.capstan.backup.BackupException;

/// A file of a backup is missing, or is not what was written.
public final class DamagedFileException extends BackupException {
    private static final long serialVersionUID = 1L;

    public DamagedFileException(String name, String problem) {
        super("%s is damaged: %s", name, problem);
    }
}
