package io.capstan.backup.log;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.ClosableTable;
import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.format.BackupEnd;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.DamagedFileException;
import io.capstan.backup.format.LoggedTable;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.format.Segment;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.StoredCatalog;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Finds the rows that some tables had at one time: a backup, and the changes since.
///
/// It goes forward to a segment by which the tables have reached that time, and then back along the
/// chain, so it meets every file that it needs or fails.
final class LogReplay implements MomentRows {
    /// The changes of a table from `first` on go on top of `base`. Segments that end by `floor`
    /// have none of them.
    private record Source(SavedTable base, HybridTime first, HybridTime floor) {}

    private final ChangeLog log;
    private final BackupLocation files;
    private final Manifest backup;
    private final HybridTime time;
    private final SortedChanges sorted;
    private final boolean avoidsLaterRows;
    private final Set<TableId> withLaterRows = new TreeSet<>();
    private final UsersAndSettings system = new UsersAndSettings();
    private final Map<TableId, SavedTable> wanted = new TreeMap<>();
    private final Map<TableId, Source> sources = new TreeMap<>();
    private final Map<TableId, HybridTime> reachedBefore = new TreeMap<>();
    private final Map<TableId, String> problems = new TreeMap<>();

    /// The later states of merged rows that the log met before it had reached the time. Each may
    /// hide the state of that time.
    private final Map<TableId, Long> overwritten = new TreeMap<>();

    /// `files` are those of the target and of `sorted`. With `avoidsLaterRows`, an available table
    /// builds on what came before the backup if that has read it too late.
    LogReplay(
            BackupLocation files,
            Manifest backup,
            HybridTime time,
            SortedChanges sorted,
            boolean avoidsLaterRows) {
        this.avoidsLaterRows = avoidsLaterRows;
        this.files = files;
        log = new ChangeLog(files);
        this.backup = backup;
        this.time = time;
        this.sorted = sorted;
    }

    /// `first` is the segment of the time, and `later` are the names of those after it.
    void run(List<LoggedTable> tables, Segment first, Iterator<String> later) {
        for (LoggedTable each : tables)
            if (each.history().isPresent()) wanted.put(each.id(), each.asOf(time));
        Segment segment = first;
        while (lags(segment) && later.hasNext()) segment = log.read(later.next());
        if (lags(segment)) segment = log.read(log.newest().orElseThrow());
        for (replay(segment); needsEarlier(segment); replay(segment)) {
            if (segment.previous().isEmpty())
                throw new BackupException(
                        "the log begins anew at %s, and lacks changes before that; name another time, or restore backup %s",
                        Moment.text(segment.from()), backup.id());
            segment = log.read(segment.previous());
        }
    }

    private boolean lags(Segment segment) {
        return segment.tables().stream()
                .filter(table -> wanted.containsKey(table.id()) && !table.isDropped())
                .flatMap(table -> table.history().stream())
                .anyMatch(its -> !its.since().isAfter(time) && time.isAfter(its.reached()));
    }

    private boolean needsEarlier(Segment segment) {
        return !time.isAfter(segment.from())
                || segment.from().isAfter(backup.time())
                || sources.values().stream()
                        .anyMatch(source -> segment.from().isAfter(source.floor));
    }

    /// Segments come newest first, so those after the first one that has reached the time are
    /// forgotten.
    private void countOverwritten(Segment segment) {
        for (LoggedTable table : segment.tables())
            if (table.isMerged() && table.history().orElseThrow().covers(time))
                overwritten.put(table.id(), 0L);
        for (Segment.Change change : segment.changes())
            if (change.time().isAfter(time))
                overwritten.computeIfPresent(change.table(), (_, count) -> count + 1);
    }

    private void replay(Segment segment) {
        if (!time.isAfter(segment.until())) countOverwritten(segment);
        for (LoggedTable table : segment.tables()) {
            if (table.isMerged() && !segment.until().isAfter(time))
                reachedBefore.putIfAbsent(table.id(), table.history().orElseThrow().reached());
            SavedTable empty = wanted.get(table.id());
            if (empty != null && !sources.containsKey(table.id()))
                table.history().ifPresent(history -> findSource(table, history, empty));
        }
        for (Segment.Change change : segment.changes().reversed()) {
            if (change.time().isAfter(time)) continue;
            if (change.table().equals(TableId.SYSTEM) && change.time().isAfter(backup.time()))
                system.addEarlier(change);
            Source source = sources.get(change.table());
            if (source != null && !source.first.isAfter(change.time()))
                sorted.addEarlier(source.base, change);
        }
    }

    private void findSource(LoggedTable table, LoggedTable.History history, SavedTable empty) {
        Optional<SavedTable> saved =
                backup.table(table.id()).filter(_ -> !history.since().isAfter(backup.time()));
        if (!history.covers(time)) problems.putIfAbsent(table.id(), whyNot(table, history));
        else if (table.isMerged())
            sources.put(table.id(), mergedSource(table.id(), history, empty));
        else if (saved.isPresent())
            sources.put(
                    table.id(),
                    new Source(
                            empty.withLayers(saved.get().layersWithoutAmendments()),
                            backup.time().next(),
                            backup.time()));
        else if (history.isScanned())
            sources.put(table.id(), new Source(empty, history.since(), history.since()));
        else problems.put(table.id(), "no backup has the rows from which its log starts");
    }

    /// A backup of 12:00 may read the table at 12:20, and so have a mistake of 12:10. Changes of
    /// any time count, since one may have arrived long after its write.
    private Source mergedSource(TableId id, LoggedTable.History history, SavedTable empty) {
        Predicate<Manifest> isContinued =
                its -> its.table(id).isPresent() && !history.since().isAfter(its.time());
        Optional<Manifest> base = Optional.of(backup).filter(isContinued);
        if (base.isPresent() && !new BackupEnd(files, backup.id()).isBefore(time)) {
            withLaterRows.add(id);
            if (avoidsLaterRows) {
                base =
                        new MomentBases(files)
                                .refresh()
                                .backup(backup.time().previous(), _ -> true)
                                .filter(isContinued);
                base.flatMap(its -> its.table(id)).ifPresent(this::requireIntact);
            }
        }
        return new Source(
                base.map(its -> empty.withLayers(its.table(id).orElseThrow().layers()))
                        .orElse(empty),
                history.since(),
                base.map(Manifest::time).orElse(history.since()));
    }

    private void requireIntact(SavedTable table) {
        var _ = table.read(files).filter(_ -> false).next();
    }

    boolean hasLookedBeforeBackup() {
        return avoidsLaterRows && !withLaterRows.isEmpty();
    }

    private String whyNot(LoggedTable table, LoggedTable.History history) {
        if (table.isMerged() && history.start().isAfter(time))
            return "it has no transactions, and the log has all its rows only from "
                    + Moment.text(history.start());
        if (history.since().isAfter(time))
            return "a copy, a recovery or a long interruption took its history, and its log begins anew at "
                    + Moment.text(history.since());
        return (table.isDropped() ? "it was dropped or replaced about then, and " : "")
                + (history.reached().equals(HybridTime.ZERO)
                        ? "the log lacks its first rows"
                        : "its log ends at " + Moment.text(Moment.lastUpTo(history.reached())));
    }

    @Override
    public Optional<SavedTable> table(TableId id) {
        return Optional.ofNullable(sources.get(id))
                .map(source -> counted(source.base.withChanges(sorted.layer(id), 0)))
                .map(table ->
                        !avoidsLaterRows
                                        && !withLaterRows.isEmpty()
                                        && SavedSqlCatalog.isIn(table.name())
                                ? withCountersOf(backup, id, table)
                                : table);
    }

    private SavedTable counted(SavedTable table) {
        long rows = 0;
        try {
            for (RowCursor cursor = table.read(files); cursor.next() != null; ) rows++;
        } catch (DamagedFileException _) {
            // As in any backup, the verification names all such files, and the user may skip them.
            rows++;
        }
        return table.withChanges(List.of(), rows);
    }

    @Override
    public String mergedStates(TableId id) {
        Source source = Objects.requireNonNull(sources.get(id));
        HybridTime bound =
                HybridTime.max(source.first, reachedBefore.getOrDefault(id, source.floor));
        long doubtful = overwritten.getOrDefault(id, 0L);
        return "each row is as some replica had it at "
                + Moment.text(bound)
                + " or later"
                + (doubtful > 0
                        ? "; up to "
                                + doubtful
                                + " of its rows can be older or MISSING, because they changed after the moment before the log had read them"
                        : "")
                + (!avoidsLaterRows && withLaterRows.contains(id)
                        ? "; backup "
                                + backup.id()
                                + " was still reading at the moment, so rows can have LATER writes"
                        : "");
    }

    @Override
    public StoredCatalog catalog(TableId id, SavedTable table) {
        return SavedSqlCatalog.read(table.read(files), table.name());
    }

    @Override
    public boolean hasLaterRows(Manifest save) {
        return new BackupEnd(files, save.id()).isAfter(time);
    }

    @Override
    public SavedTable withCountersOf(Manifest save, TableId id, SavedTable main) {
        StoredCatalog exact = catalog(id, main);
        return save.table(id)
                .map(its -> exact.withFurtherCountersOf(catalog(id, its)))
                .map(further -> SavedSqlCatalog.amend(main, exact, further, sorted.writer()))
                .orElse(main);
    }

    @Override
    public boolean isClosed(TableId id, SavedTable table) {
        try {
            return ClosableTable.isClosedIn(table.read(files));
        } catch (DamagedFileException _) {
            return false;
        }
    }

    Optional<SavedTable> users() {
        return system.users(backup, sorted);
    }

    Map<String, String> settings() {
        return system.settings(backup);
    }

    @Override
    public String problem(TableId id) {
        return problems.getOrDefault(id, "the log does not have it");
    }
}
