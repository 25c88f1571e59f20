package io.capstan.backup.schedule;

import io.capstan.backup.format.Backups;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.store.BackupLocation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// The size of a target's log with its supplements. It lists a folder only until a later one has
/// begun.
final class LogSize {
    private final BackupLocation target;
    private final Map<String, Long> finalBytes = new TreeMap<>();

    LogSize(BackupLocation target) {
        this.target = target;
    }

    long bytes() {
        List<String> folders = target.folders();
        finalBytes.keySet().retainAll(new TreeSet<>(folders));
        return sum(new ChangeLog(target).folders())
                + sum(new Backups(target, Backups.Series.SUPPLEMENT).idsAmong(folders));
    }

    private long sum(List<String> oldestFirst) {
        long bytes = 0;
        for (String folder : oldestFirst)
            bytes +=
                    folder.equals(oldestFirst.getLast())
                            ? target.sizeBytes(folder)
                            : finalBytes.computeIfAbsent(folder, target::sizeBytes);
        return bytes;
    }
}
