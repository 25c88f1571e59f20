package io.capstan.backup.job;

import io.capstan.backup.cluster.UndoPoint;
import io.capstan.backup.format.Manifest;

/// How to get back what a restore replaces.
public sealed interface Undo {
    /// By `table restore`, for tables whose old versions have all that changes.
    record FromVersions(UndoPoint point) implements Undo {}

    /// By a restore of this backup, which the restore has taken first.
    record FromBackup(Manifest backup) implements Undo {}
}
