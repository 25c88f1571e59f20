package io.capstan.backup.log;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.SavedUsers;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.LoggedTable;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.Segment;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.ForwardingLocation;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tables as of one time, in the form of a backup, so that any restore can use it. Opening it
/// reads and verifies every file of the log that it needs.
///
/// @param manifest its gaps name what the log cannot give
/// @param files those of the target, and the sorted changes
/// @param damage what is wrong with the manifests that it has done without
public record Moment(Manifest manifest, BackupLocation files, List<String> damage) {
    /// Selects no table; every moment has the users and settings.
    public static final TableSelection USERS = new TableSelection(List.of(SavedUsers.TABLE.name()));

    private static final String SCRATCH_FOLDER = "sorted";

    /// People name milliseconds. Each stands for its end.
    public static HybridTime of(Instant time) {
        return HybridTime.ofMillis(Math.max(1, time.toEpochMilli()) + 1).previous();
    }

    static HybridTime lastUpTo(HybridTime time) {
        return HybridTime.ofMillis(time.next().millis()).previous();
    }

    public static String text(HybridTime time) {
        return Instant.ofEpochMilli(time.millis()).toString();
    }

    /// The last moment that has all tables; empty unless the log continues a backup, and goes
    /// beyond the newest one that leaves nothing out.
    public static Optional<HybridTime> latest(BackupLocation target) {
        var log = new ChangeLog(target);
        Optional<Segment> last = log.newest().map(log::read);
        while (last.isPresent() && !continuesBackup(last.get(), target))
            last = log.before(last.get().chainStart()).map(log::read);
        return last.map(Segment::complete)
                .filter(time ->
                        manifests(target)
                                .filter(backup -> backup.isScheduled() && backup.hasAllTables())
                                .limit(1)
                                .noneMatch(backup -> backup.time().isAfter(time)));
    }

    private static boolean continuesBackup(Segment last, BackupLocation target) {
        return manifests(target)
                .anyMatch(backup ->
                        backup.isScheduled()
                                && !last.chainStart().isAfter(backup.time())
                                && !backup.time().isAfter(last.complete()));
    }

    private static Stream<Manifest> manifests(BackupLocation target) {
        return new Backups(target)
                .newestFirst()
                .flatMap(folder ->
                        folder.lacksKey()
                                ? Stream.of(folder.requireManifest())
                                : folder.manifest().stream());
    }

    /// Replays the log on `base`, or else on the last backup before that time.
    public static Moment open(
            BackupLocation target,
            BackupLocation scratch,
            HybridTime time,
            TableSelection selection,
            Optional<Manifest> base) {
        Predicate<String> isWanted =
                name -> selection.names().isEmpty() || selection.names().contains(name);
        Manifest backup = base.orElseGet(() -> lastBackup(target, time, isWanted));
        Moment moment = replay(target, scratch, time, selection, backup);
        if (base.isPresent() || moment.manifest.hasAllTables()) return moment;

        // All backups lack a database whose restore was given up, but have newer rows of others.
        Manifest later = lastBackup(target, time, isWanted.and(name -> !moment.lacksAllOf(name)));
        return later.time().isAfter(backup.time())
                ? replay(target, scratch, time, selection, later).withCausesFrom(moment)
                : moment;
    }

    /// Only a replay that has a database's rows can tell that it was being restored.
    private Moment withCausesFrom(Moment other) {
        Predicate<Gap> isInBoth = gap -> lacksAllOf(gap.table()) && other.lacksAllOf(gap.table());
        List<Gap> gaps =
                Stream.concat(
                                other.manifest.gaps().stream().filter(isInBoth),
                                manifest.gaps().stream().filter(isInBoth.negate()))
                        .toList();
        return new Moment(
                new Manifest(
                        manifest.id(),
                        manifest.time(),
                        manifest.tables(),
                        gaps,
                        manifest.settings()),
                files,
                damage);
    }

    private boolean lacksAllOf(String name) {
        return manifest.table(name).isEmpty()
                && manifest.gaps().stream()
                        .anyMatch(gap -> gap.isLeftOut() && gap.table().equals(name));
    }

    private static Moment replay(
            BackupLocation target,
            BackupLocation scratch,
            HybridTime time,
            TableSelection selection,
            Manifest backup) {
        if (!backup.isScheduled() || backup.time().isAfter(time))
            throw new BackupException(
                    "%s is no scheduled backup from before %s; leave the id out",
                    backup.id(), text(time));
        List<String> damage = new Backups(target).damageSince(backup, time);
        var log = new ChangeLog(target);
        Iterator<String> names = log.from(time);
        if (!names.hasNext() && backup.time().millis() == time.millis())
            return new Moment(backup, target, damage);
        Segment segment = segmentOf(time, log, names, backup);
        BackupLocation files =
                new ForwardingLocation(target) {
                    @Override
                    public Optional<byte[]> read(String name, int maxBytes) {
                        return (name.startsWith(SCRATCH_FOLDER + "/") ? scratch : target)
                                .read(name, maxBytes);
                    }
                };
        List<LoggedTable> tables =
                selection.equals(USERS)
                        ? List.of()
                        : selection.select(
                                withoutDrafts(segment, time),
                                table -> table.asOf(time).groupName(),
                                "the log at " + text(time));
        var replay =
                new LogReplay(
                        log,
                        backup,
                        time,
                        new SortedChanges(
                                scratch, SCRATCH_FOLDER, SortedChanges.MAX_BUFFERED_BYTES));
        replay.run(tables, segment, names);
        return new Moment(
                new MomentTables(backup, time, files, replay).manifest(tables, segment, selection),
                files,
                damage);
    }

    /// The draft of a database is never restored, so no moment lacks one that was dropped.
    private static List<LoggedTable> withoutDrafts(Segment segment, HybridTime time) {
        return segment.tables().stream()
                .filter(table -> KeyspaceNames.draftedAtMicros(table.asOf(time).name()).isEmpty())
                .toList();
    }

    private static Manifest lastBackup(
            BackupLocation target, HybridTime time, Predicate<String> isWanted) {
        Supplier<Stream<Manifest>> earlier =
                () ->
                        manifests(target)
                                .filter(backup ->
                                        backup.isScheduled() && !backup.time().isAfter(time));
        Predicate<Gap> matters = gap -> gap.isLeftOut() && isWanted.test(gap.table());
        return earlier.get()
                .filter(backup -> backup.gaps().stream().noneMatch(matters))
                .findFirst()
                .or(() -> earlier.get().findFirst())
                .orElseThrow(() ->
                        new BackupException(
                                "%s has no scheduled backup from before %s%s; `capstan backup list` shows what it has",
                                target,
                                text(time),
                                new Backups(target)
                                        .list()
                                        .flatMap(folder -> folder.damage().stream())
                                        .map(damage -> "; " + damage)
                                        .collect(Collectors.joining())));
    }

    private static Segment segmentOf(
            HybridTime time, ChangeLog log, Iterator<String> names, Manifest backup) {
        if (!names.hasNext())
            throw new BackupException(
                    "%s cannot be restored: %s restore backup %s",
                    text(time),
                    log.newest()
                            .map(log::read)
                            .map(last ->
                                    "the log ends at "
                                            + text(last.complete())
                                            + "; name an earlier time, or")
                            .orElse(log.target() + " has no continuous backup;"),
                    backup.id());
        Segment segment = log.read(names.next());
        while (!time.isAfter(segment.from()) && !segment.previous().isEmpty())
            segment = log.read(segment.previous());
        return segment;
    }
}
