package io.capstan.backup.schedule;

import io.capstan.backup.UnreadableFileException;
import io.capstan.backup.format.BackupEnd;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// One round of deleting what no kept moment needs. The *anchor* is the newest intact backup that
/// has ended before the kept period, and leaves out only what all later ones leave out too, such as
/// a database whose restore was never finished.
///
/// Invariants
/// 1. The anchor and everything after it stay. So nothing goes while backups fail. For each table
///    that it leaves out, the last backup with that table stays, and the log up to the next one.
/// 2. Only the schedule's own folders go, and none whose files another backup may use.
final class Retention {
    /// The log may have met a table just before the anchor, which lacks it.
    private static final long LOG_MARGIN_MILLIS = 60_000;

    /// An incomplete backup that began earlier counts as interrupted.
    private static final long MAX_BACKUP_MILLIS = 4 * VersionHold.MAX_AGE.toMillis();

    private final BackupLocation target;
    private final HybridTime now;
    private final Deletions deletions;
    private final List<Inventory.Entry> remaining;
    private final Set<String> expired = new TreeSet<>();

    /// The backups by hand whose manifest does not say whether they use an expired backup.
    private final Set<String> unknownUsers = new TreeSet<>();

    Retention(BackupLocation target, List<Inventory.Entry> all, Supplier<HybridTime> clock) {
        this.target = target;
        now = clock.get();
        deletions = new Deletions(target, clock);
        remaining = new ArrayList<>(all);
    }

    /// The backups that still take space, oldest first.
    List<Inventory.Entry> remaining() {
        return List.copyOf(remaining);
    }

    /// Those of them whose log is kept too.
    List<Inventory.Entry> kept() {
        return remaining.stream().filter(entry -> !expired.contains(entry.id())).toList();
    }

    /// What stays in the target although nobody may want it, and why.
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        deletions.firstFailure().ifPresent(why -> problems.add("old backups stay: " + why));
        if (!unknownUsers.isEmpty())
            problems.add(
                    "old backups stay, because %s cannot be read, and may use their files"
                            .formatted(String.join(", ", unknownUsers)));
        List<UnreadableFileException> obstacles =
                kept().stream()
                        .filter(entry -> entry.isOwn() && !entry.folder().needsKey())
                        .flatMap(entry -> entry.folder().obstacle().stream())
                        .toList();
        if (!obstacles.isEmpty())
            problems.add(
                    obstacles.size()
                            + " of its backups cannot be read now, and may stay beyond --keep: "
                            + obstacles.getLast().getMessage());
        if (target.keepsDeletedFiles())
            problems.add(
                    "deleted files still take space, because the bucket has versions; give it a lifecycle rule that expires noncurrent versions, and allow s3:GetLifecycleConfiguration");
        return problems;
    }

    void deleteUnfinished(Predicate<String> ids) {
        for (Inventory.Entry entry : remaining())
            if (entry.isOwn() && entry.folder().isIncomplete() && ids.test(entry.id()))
                delete(entry);
    }

    void deleteExpired(Duration keep, Predicate<Manifest> isIntact) {
        List<Manifest> usable =
                remaining.stream()
                        .flatMap(entry -> entry.whole().stream())
                        .filter(isIntact)
                        .toList();
        int anchor = usable.size() - 1;
        while (anchor >= 0
                && (!hasEndedBy(usable.get(anchor), now.millis() - keep.toMillis())
                        || !lacksNoMoreThanLater(usable, anchor))) anchor--;
        if (anchor < 0) return;
        Set<String> lacking = leftOut(usable.get(anchor));
        Manifest next = usable.get(anchor);
        for (int i = anchor - 1; i >= 0; i--) {
            if (!lacking.retainAll(leftOut(usable.get(i)))) continue;
            deleteBetween(Optional.of(usable.get(i + 1)), next);
            next = usable.get(i);
        }
        deleteBetween(Optional.empty(), next);
    }

    /// A moment within a backup may build on the one before.
    private boolean hasEndedBy(Manifest backup, long millis) {
        try {
            return backup.time().millis() < millis
                    && !new BackupEnd(target, backup.id()).isAfter(HybridTime.ofMillis(millis));
        } catch (UnreadableFileException _) {
            // Only the manifest of an archived backup may be readable, and old ones must still go.
            return true;
        }
    }

    private static boolean lacksNoMoreThanLater(List<Manifest> backups, int index) {
        Set<String> lacking = leftOut(backups.get(index));
        return backups.stream().skip(index).allMatch(later -> leftOut(later).containsAll(lacking));
    }

    private static Set<String> leftOut(Manifest backup) {
        return backup.gaps().stream()
                .filter(Gap::isLeftOut)
                .map(Gap::table)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Both ends stay.
    private void deleteBetween(Optional<Manifest> after, Manifest before) {
        for (Inventory.Entry entry : remaining())
            if (entry.isOwn()
                    && isBetween(after.map(Manifest::id).orElse(""), entry.id(), before.id())) {
                expired.add(entry.id());
                if (!isUsedByOthers(entry.id())) delete(entry);
            }
        HybridTime from = after.map(Manifest::time).orElse(HybridTime.ZERO);
        Backups.Series series = Backups.Series.SUPPLEMENT;
        for (String id : new Backups(target, series).idsAmong(target.folders()))
            if (isBetween(series.newId(from, 0), id, series.newId(before.time(), 0)))
                deletions.deleteBackup(id);
        var log = new ChangeLog(target);
        List<String> hours =
                log.foldersBetween(
                        after.map(backup -> backup.time().plusMillis(LOG_MARGIN_MILLIS)),
                        before.time().plusMillis(-LOG_MARGIN_MILLIS));
        if (!hours.isEmpty()) deletions.attempt(log::deleteHead);
        for (String hour : hours) deletions.deleteAllBut(hour, List.of());
    }

    private static boolean isBetween(String after, String id, String before) {
        return after.compareTo(id) < 0 && id.compareTo(before) < 0;
    }

    private boolean isUsedByOthers(String id) {
        List<Backups.Folder> users =
                remaining.stream()
                        .filter(other -> !other.isOwn() && mayUse(other.folder(), id))
                        .map(Inventory.Entry::folder)
                        .toList();
        for (Backups.Folder user : users)
            if (user.manifest().isEmpty() && !user.isIncomplete()) unknownUsers.add(user.id());
        return !users.isEmpty();
    }

    private boolean mayUse(Backups.Folder user, String id) {
        if (user.manifest().isPresent()) return user.manifest().get().needs().contains(id);
        String oldestRunning = Backups.newId(now.plusMillis(-MAX_BACKUP_MILLIS), 0);
        return user.id().compareTo(id) > 0
                && (!user.isIncomplete() || user.id().compareTo(oldestRunning) > 0);
    }

    private void delete(Inventory.Entry backup) {
        if (deletions.deleteBackup(backup.id()))
            remaining.removeIf(entry -> entry.id().equals(backup.id()));
    }
}
