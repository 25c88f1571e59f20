package io.capstan.backup.schedule;

import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Deletes what no kept moment needs. The *anchor* is the newest backup from before the kept period
/// that leaves nothing out and has all its files.
///
/// Invariants
/// 1. The anchor and everything after it stay. So nothing goes while backups fail.
/// 2. Only the schedule's own folders go, and none whose files another backup may use.
record Retention(BackupLocation target) {
    /// The log may have met a table just before the anchor, which lacks it.
    private static final long LOG_MARGIN_MILLIS = 60_000;

    /// An incomplete backup that began earlier counts as interrupted.
    private static final long MAX_BACKUP_MILLIS = 4 * VersionHold.MAX_AGE.toMillis();

    /// The schedule's backups that have all their files, oldest first.
    List<Manifest> usable() {
        return new Backups(target)
                .list()
                .flatMap(folder -> folder.manifest().stream())
                .filter(this::isUsable)
                .toList();
    }

    private boolean isUsable(Manifest backup) {
        return backup.isScheduled() && new Backups(target).missingFiles(backup).isEmpty();
    }

    void deleteUnfinished(Predicate<String> ids) {
        new Backups(target)
                .list()
                .filter(folder -> ids.test(folder.id()) && folder.isIncomplete() && isOwn(folder))
                .forEach(this::delete);
    }

    void deleteExpired(HybridTime now, Duration keep) {
        List<Backups.Folder> all = new Backups(target).list().toList();
        Optional<Manifest> anchor =
                all.reversed().stream()
                        .flatMap(folder -> folder.manifest().stream())
                        .filter(backup -> backup.time().millis() < now.millis() - keep.toMillis())
                        .filter(backup -> backup.hasAllTables() && isUsable(backup))
                        .findFirst();
        if (anchor.isEmpty()) return;
        List<Backups.Folder> others = all.stream().filter(folder -> !isOwn(folder)).toList();
        for (Backups.Folder folder : all)
            if (folder.id().compareTo(anchor.get().id()) < 0
                    && !others.contains(folder)
                    && others.stream().noneMatch(other -> mayUse(other, folder.id(), now)))
                delete(folder);
        String firstKept = Backups.Series.SUPPLEMENT.newId(anchor.get().time(), 0);
        var supplements = new Backups(target, Backups.Series.SUPPLEMENT);
        for (String id : supplements.idsAmong(target.folders()))
            if (id.compareTo(firstKept) < 0) delete(supplements.open(id));
        new ChangeLog(target).deleteBefore(anchor.get().time().plusMillis(-LOG_MARGIN_MILLIS));
    }

    private static boolean mayUse(Backups.Folder user, String id, HybridTime now) {
        if (user.manifest().isPresent()) return user.manifest().get().needs().contains(id);
        return user.id().compareTo(id) > 0
                && (!user.isIncomplete()
                        || user.id().compareTo(Backups.newId(now.plusMillis(-MAX_BACKUP_MILLIS), 0))
                                > 0);
    }

    private boolean isOwn(Backups.Folder folder) {
        return target.exists(BackupPlan.fileName(folder.id()));
    }

    /// After a crash at any point the folder is still known as the schedule's, and as unusable.
    private void delete(Backups.Folder folder) {
        String plan = BackupPlan.fileName(folder.id());
        Backups.manifestNames(folder.id()).forEach(target::delete);
        target.files(folder.id()).stream()
                .filter(name -> !name.equals(plan))
                .forEach(target::delete);
        target.delete(plan);
    }
}
