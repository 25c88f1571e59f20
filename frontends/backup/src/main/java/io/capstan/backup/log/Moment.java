package io.capstan.backup.log;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.SavedUsers;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.BackupEnd;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.LoggedTable;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.Segment;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.ForwardingLocation;
import io.capstan.core.time.HybridTime;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tables as of one time, in the form of a backup, so that any restore can use it. Opening it
/// reads and verifies every file of the log that it needs.
///
/// @param manifest its gaps name what the log cannot give
/// @param files those of the target, and the sorted changes
/// @param damage what is wrong with the files that it has done without
/// @param isFromLog false if it is a backup alone
public record Moment(
        Manifest manifest, BackupLocation files, List<String> damage, boolean isFromLog) {
    /// Selects no table; every moment has the users and settings.
    public static final TableSelection USERS = new TableSelection(List.of(SavedUsers.TABLE.name()));

    private static final String SCRATCH_FOLDER = "sorted";

    /// A backup's manifest follows its [BackupEnd] within this time.
    private static final long MAX_ENDING_MILLIS = 600_000;

    public static Moment ofBackup(BackupLocation target, Backups.Folder folder) {
        return new Moment(folder.requireManifest(), target, folder.damage(), false);
    }

    /// Why a restore without options refuses it. A partial backup only warns, because it said so
    /// when it was taken.
    public List<String> missing() {
        return manifest.gaps().stream()
                .filter(gap -> isFromLog && gap.isLeftOut())
                .map(Gap::text)
                .toList();
    }

    /// People name milliseconds. Each stands for its end.
    public static HybridTime of(Instant time) {
        return HybridTime.ofMillis(Math.max(1, time.toEpochMilli()) + 1).previous();
    }

    static HybridTime firstFrom(HybridTime time) {
        return of(Instant.ofEpochMilli(time.millis()));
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
        var backups = new Backups(target);
        // Archived backups are old, and must not hide what can be restored.
        return backups.newestFirst()
                .filter(folder -> !folder.isUnreadable() || folder.needsKey())
                .flatMap(folder -> backups.manifestOf(folder).stream());
    }

    /// Replays the log on `base`, or else on the last backup before that time.
    public static Moment open(
            BackupLocation target,
            BackupLocation scratch,
            HybridTime time,
            TableSelection selection,
            Optional<Manifest> base) {
        Predicate<String> isWanted = selection::includes;
        Manifest backup = base.orElseGet(() -> lastBackup(target, time, isWanted));
        Moment moment = replay(target, scratch, time, selection, backup);
        if (base.isPresent() || moment.manifest.hasAllTables()) return moment;
        Optional<Manifest> former = baseWhileRunning(backup, target, time, isWanted);
        Optional<Moment> onFormer =
                former.flatMap(its -> replayWhole(target, scratch, time, selection, its));
        if (onFormer.isPresent()) return onFormer.get();

        // All backups lack a database whose restore was given up, but have newer rows of others.
        Manifest later = lastBackup(target, time, isWanted.and(name -> !moment.lacksAllOf(name)));
        // Each replay replaces the sorted changes of the one before.
        return former.isPresent() || later.time().isAfter(backup.time())
                ? replay(target, scratch, time, selection, later).withCausesFrom(moment)
                : moment;
    }

    /// The backup on which [MomentCheck] has judged the time, if `backup` was not complete then. It
    /// can have storage that `backup` lacks, and that has come back after a recovery.
    private static Optional<Manifest> baseWhileRunning(
            Manifest backup, BackupLocation target, HybridTime time, Predicate<String> isWanted) {
        try {
            return new BackupEnd(target, backup.id()).isBefore(time.plusMillis(-MAX_ENDING_MILLIS))
                    ? Optional.empty()
                    : new MomentBases(target).refresh().backup(backup.time().previous(), isWanted);
        } catch (BackupException _) {
            // An archived backup must not keep the moment's other tables from being restored.
            return Optional.empty();
        }
    }

    private static Optional<Moment> replayWhole(
            BackupLocation target,
            BackupLocation scratch,
            HybridTime time,
            TableSelection selection,
            Manifest backup) {
        try {
            return Optional.of(replay(target, scratch, time, selection, backup))
                    .filter(moment -> moment.manifest.hasAllTables());
        } catch (BackupException _) {
            // The log may have begun anew since that backup.
            return Optional.empty();
        }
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
                damage,
                true);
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
        boolean isOfBackup = backup.time().millis() == time.millis();
        var alone = new Moment(backup, target, damage, false);
        if (isOfBackup && !names.hasNext()) return alone;
        Segment segment = segmentOf(time, log, names, backup);
        if (isOfBackup && segment.chainStart().isAfter(backup.time())) return alone;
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
                                MomentTables.withoutDrafts(segment, time),
                                table -> table.asOf(time).groupName(),
                                "the log at " + text(time));
        Function<Boolean, LogReplay> replays =
                avoidsLaterRows ->
                        new LogReplay(
                                files,
                                backup,
                                time,
                                new SortedChanges(
                                        scratch, SCRATCH_FOLDER, SortedChanges.MAX_BUFFERED_BYTES),
                                avoidsLaterRows);
        LogReplay replay = replays.apply(true);
        try {
            replay.run(tables, segment, names);
        } catch (BackupException failure) {
            // Retention may have deleted that part of the target, or it is damaged.
            if (!replay.hasLookedBeforeBackup()) throw failure;
            replay = replays.apply(false);
            replay.run(tables, segment, log.from(time));
        }
        var found = new MomentTables(new MomentBases(target).refresh(), backup, time, replay);
        found.decide(tables, segment, selection);
        var manifest =
                new Manifest(
                        text(time),
                        time,
                        Stream.concat(found.tables().stream(), replay.users().stream()).toList(),
                        found.gaps(),
                        replay.settings());
        return isOfBackup && backup.hasAllTables() && !manifest.hasAllTables()
                ? alone
                : new Moment(manifest, files, damage, true);
    }

    /// One that lacks files or tables is taken only if there is no other.
    static Optional<Manifest> findBackup(
            BackupLocation target, HybridTime time, Predicate<String> isWanted) {
        return new MomentBases(target)
                .refresh()
                .backup(time, isWanted)
                .or(() ->
                        manifests(target)
                                .filter(backup ->
                                        backup.isScheduled() && !backup.time().isAfter(time))
                                .findFirst());
    }

    private static Manifest lastBackup(
            BackupLocation target, HybridTime time, Predicate<String> isWanted) {
        return findBackup(target, time, isWanted)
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

    static Segment segmentOf(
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
