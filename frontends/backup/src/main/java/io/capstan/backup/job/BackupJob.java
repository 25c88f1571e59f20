package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.ClosableTable;
import io.capstan.backup.cluster.PartialCatalog;
import io.capstan.backup.cluster.SavedSettings;
import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.cluster.SavedUsers;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.UnreadableTableException;
import io.capstan.backup.format.BackupEnd;
import io.capstan.backup.format.BackupWriter;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.DamagedFileException;
import io.capstan.backup.format.DataFile;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.gateway.RestoreMark;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.HeldVersions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.StoredTableNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Creates one backup. A pass compares a snapshot with what is saved so far, and saves the
/// differences as a new layer. A full backup starts from nothing, an incremental one from an
/// earlier backup. So deletions are found however old they are.
///
/// Invariant: a backup is committed only after a pass that read one consistent snapshot. If a pass
/// outlives its snapshot, the next one has little left to write, and is throttled only for that.
///
/// A backup of all tables leaves out those that no replica serves, and names them in a [Gap].
public final class BackupJob {
    /// The backup fails after so many inconsistent passes.
    private static final int MAX_PASSES = 4;

    /// A table with so many layers is saved in full again. This bounds the memory of readers.
    private static final int MAX_LAYERS = 32;

    private final CapstanClient client;
    private final BackupLocation target;
    private final Progress progress;
    private final Duration maxHold;
    private final Map<String, SavedTable> saved = new TreeMap<>();
    private final Map<String, Gap> leftOut = new TreeMap<>();
    private final List<CatalogAmendment> amendments = new ArrayList<>();

    /// The databases that have vanished during this pass.
    private final Map<String, Gap> dropped = new TreeMap<>();

    private boolean isOfAll;
    private int pass;
    private boolean isForUndo;
    private Map<String, SortedMap<Bytes, Optional<Bytes>>> statesOfClosed = Map.of();
    private @Nullable SharedBackup shared;

    public BackupJob(CapstanClient client, BackupLocation target, Progress progress) {
        this(client, target, progress, VersionHold.MAX_AGE);
    }

    /// A pass holds the old versions that it reads for at most `maxHold`.
    public BackupJob(
            CapstanClient client, BackupLocation target, Progress progress, Duration maxHold) {
        this.maxHold = maxHold;
        this.client = client;
        this.target = target;
        this.progress = progress;
    }

    /// Takes a scheduled backup of all tables. The nodes share its first pass.
    public Manifest run(SharedBackup work) {
        return run(work, TableSelection.ALL, Optional.empty());
    }

    Manifest run(SharedBackup work, TableSelection selection, Optional<Instant> at) {
        shared = work;
        Manifest backup = run(selection, Optional.empty(), at);
        work.reportSetbacks();
        work.deleteUnusedFiles(backup);
        return backup;
    }

    /// Saves what a restore is about to overwrite. `closed` has the last states of the tables that
    /// it has closed.
    Manifest runForUndo(
            TableSelection selection,
            Optional<Manifest> since,
            Map<String, SortedMap<Bytes, Optional<Bytes>>> closed) {
        isForUndo = true;
        statesOfClosed = closed;
        return run(selection, since, Optional.empty());
    }

    private RowCursor rowsOf(TableEntry table, Snapshot snapshot) {
        RowCursor rows = snapshot.read(table);
        return statesOfClosed.containsKey(table.name())
                ? ClosableTable.reopened(rows, statesOfClosed.get(table.name()))
                : rows;
    }

    /// Takes a supplement: these tables without isolation, and the schemas that say what their rows
    /// are. Empty if the tables have changed meanwhile.
    public Optional<Manifest> supplement(Set<TableId> wanted) {
        List<String> groups =
                client.tables().stream()
                        .filter(table -> wanted.contains(table.id()))
                        .map(TableSelection::nameFor)
                        .distinct()
                        .toList();
        if (groups.isEmpty()) return Optional.empty();
        var snapshot = new Snapshot(client, new TableSelection(groups), Optional.empty());
        try (BackupWriter writer = writer(Backups.Series.SUPPLEMENT, snapshot)) {
            Map<String, TableId> ids = new TreeMap<>();
            for (TableEntry table : snapshot.tables()) {
                ids.put(table.name(), table.id());
                boolean isCatalog = SavedSqlCatalog.isIn(table.name());
                if (isCatalog
                        || wanted.contains(table.id())
                        || table.name().equals(RestoreMark.TABLE))
                    saved.put(
                            table.name(),
                            save(
                                    snapshot.describe(table),
                                    snapshot.read(
                                            table,
                                            isCatalog ? SavedSqlCatalog.RANGE : KeyRange.ALL),
                                    writer));
            }
            if (snapshot.inconsistency().or(() -> compareCatalogs(snapshot)).isPresent())
                return Optional.empty();
            amendments.forEach(each -> each.applyCounters(saved, writer));
            new BackupEnd(target, writer.id()).write(Snapshot.clusterTime(client));
            return Optional.of(
                    writer.commit(
                            new Manifest(
                                    writer.id(),
                                    snapshot.time(),
                                    List.copyOf(saved.values()),
                                    snapshot.gaps(),
                                    Map.of(),
                                    Optional.of(ids))));
        }
    }

    /// Saves the tables as of `at`, or else as of now.
    public Manifest run(TableSelection selection, Optional<Manifest> since, Optional<Instant> at) {
        for (SavedTable table : since.map(Manifest::tables).orElse(List.of()))
            if (table.layers().size() < MAX_LAYERS) saved.put(table.name(), table);
        isOfAll = selection.equals(TableSelection.ALL);
        Snapshot snapshot =
                Optional.ofNullable(shared)
                        .flatMap(work -> work.resumedSnapshot(at.isPresent()))
                        .orElseGet(() -> snapshot(selection, at));
        reportExceptions(snapshot, at.isPresent());
        try (BackupWriter writer = begin(snapshot)) {
            for (pass = 1; ; pass++) {
                Optional<String> problem;
                try {
                    problem = runPass(snapshot, writer);
                } catch (UnreadableTableException e) {
                    leaveOut(e, selection);
                    // This pass does not count: the next has fewer tables.
                    pass--;
                    snapshot = snapshot(selection, at);
                    continue;
                }
                if (problem.isEmpty()) break;
                if (pass == MAX_PASSES)
                    throw new BackupException(
                            "no consistent backup after %d passes: %s; raise --rate or version_age,"
                                    + " or save fewer tables at a time",
                            pass, problem.get());
                progress.notice(problem.get() + "; catching up to a newer snapshot");
                snapshot = snapshot(selection, at);
            }
            saved.keySet().retainAll(snapshot.tables().stream().map(TableEntry::name).toList());
            leaveOutUnusable(snapshot, selection, at);

            if (isOfAll) saveUsers(writer);
            List<Gap> gaps = new ArrayList<>(leftOut.values());
            gaps.addAll(dropped.values());
            gaps.addAll(new LinkedHashSet<>(snapshot.gaps()));
            amendments.forEach(each -> gaps.addAll(each.apply(saved, writer)));
            if (at.isPresent()) gaps.addAll(takenAsOfNow(snapshot));
            var backup =
                    new Manifest(
                            writer.id(),
                            snapshot.time(),
                            List.copyOf(saved.values()),
                            gaps,
                            isOfAll
                                    ? SavedSettings.of(client, progress::notice).values()
                                    : Map.of());
            Manifest written =
                    writer.commit(shared == null ? backup : shared.complete(backup, snapshot));
            requireFound(written, writer);
            return written;
        }
    }

    /// Returns why another pass is needed.
    private Optional<String> runPass(Snapshot snapshot, BackupWriter writer) {
        dropped.clear();
        try (HeldVersions held = snapshot.holdVersions(maxHold)) {
            if (shared != null && !shared.isScheduled()) held.useLease(ManualBackup.TIME_TO_RESUME);
            try {
                return saveAll(snapshot, writer).or(() -> compareCatalogs(snapshot));
            } catch (RuntimeException failure) {
                if (shared != null && shared.staysAfterFailure()) held.leave();
                throw failure;
            }
        }
    }

    /// Finds the backup as a restore does. A wrong endpoint can send a listing elsewhere than the
    /// files, and a login may be allowed to write what it may not read.
    private void requireFound(Manifest backup, BackupWriter writer) {
        String problem;
        if (target.folders().contains(backup.id())) {
            Backups.Folder found = new Backups(target).open(backup.id());
            if (found.manifest().isPresent()) return;
            problem =
                    "no restore could read it: "
                            + (found.isIncomplete()
                                    ? "its manifest is missing"
                                    : found.damage().getFirst());
        } else {
            problem =
                    target
                            + " does not list it, so no restore would find it; check AWS_ENDPOINT_URL and any proxy";
        }
        writer.withdraw();
        throw new BackupException("backup %s was written, but %s", backup.id(), problem);
    }

    private BackupWriter begin(Snapshot snapshot) {
        if (shared != null) return shared.begin(snapshot, leftOut.isEmpty());
        return writer(isForUndo ? Backups.Series.UNDO : Backups.Series.ORDINARY, snapshot);
    }

    private BackupWriter writer(Backups.Series series, Snapshot snapshot) {
        String id =
                new Backups(target, series).nextId(snapshot.time(), client.runtime().randomLong());
        return new BackupWriter(target, id, 0);
    }

    private Snapshot snapshot(TableSelection selection, Optional<Instant> at) {
        while (true) {
            try {
                return new Snapshot(client, selection, at, leftOut.keySet());
            } catch (UnreadableTableException e) {
                leaveOut(e, selection);
            }
        }
    }

    private void leaveOut(UnreadableTableException failure, TableSelection selection) {
        Gap gap =
                failure.gap()
                        .filter(_ -> selection.equals(TableSelection.ALL))
                        .orElseThrow(() -> failure);
        leftOut.put(gap.table(), gap);
    }

    private void reportExceptions(Snapshot snapshot, boolean isTimeChosen) {
        for (TableEntry table : snapshot.tables()) {
            if (snapshot.isPointInTime(table)) continue;
            if (Snapshot.omitsRows(table))
                progress.notice(
                        table.name()
                                + " is saved without its keys: a memory table cannot be read as of one time");
            else if (table.policy().has(Trait.TRANSACTIONS))
                progress.notice(
                        table.name()
                                + " is not saved as of one time: that needs cluster version 4");
            else if (isTimeChosen)
                progress.notice(
                        table.name()
                                + " is taken as it is now: "
                                + (table.policy().has(Trait.IN_MEMORY)
                                        ? "memory"
                                        : table.policy().replication())
                                + " tables keep no old versions");
        }
    }

    /// Every restore of a backup of the past repeats these before it acts.
    private List<Gap> takenAsOfNow(Snapshot snapshot) {
        Map<String, String> sqlNames = new TreeMap<>();
        for (SavedTable table : saved.values())
            if (SavedSqlCatalog.isIn(table.name()))
                sqlNames.putAll(
                        StoredTableNames.of(
                                KeyspaceNames.databaseOf(table.name()).orElseThrow(),
                                SavedSqlCatalog.read(table.read(target), table.name()).catalog()));
        return snapshot.tables().stream()
                .filter(table ->
                        saved.containsKey(table.name())
                                && !snapshot.isPointInTime(table)
                                && !Snapshot.omitsRows(table))
                .map(table ->
                        new Gap(
                                TableSelection.nameFor(table),
                                false,
                                sqlNames.getOrDefault(table.name(), table.name())
                                        + " keeps no old versions, and does not go back: it has its rows of "
                                        + Instant.ofEpochMilli(client.runtime().wallMillis())))
                .toList();
    }

    /// Returns why another pass is needed.
    private Optional<String> saveAll(Snapshot snapshot, BackupWriter writer) {
        Map<String, List<SharedBackup.Piece>> pieces =
                shared == null ? Map.of() : shared.saveOnce(snapshot);
        List<TableEntry> tables = snapshot.tables();
        Set<String> done = new TreeSet<>();
        // If a later table ends the pass, the next one builds on these.
        for (TableEntry table : tables) {
            List<SharedBackup.Piece> its = pieces.get(table.name());
            if (its == null || !its.stream().allMatch(each -> each.saved().isComplete())) continue;
            saved.put(table.name(), join(table, its, snapshot, writer));
            done.add(table.name());
        }
        for (int i = 0; i < tables.size(); i++) {
            TableEntry table = tables.get(i);
            if (dropped.containsKey(TableSelection.nameFor(table))) continue;
            progress.begin(
                    "saving " + table.name() + ", table " + (i + 1) + " of " + tables.size(),
                    "rows");
            try {
                if (!statesOfClosed.containsKey(table.name())) snapshot.requireWhole(table);
                if (done.contains(table.name())) continue;
                List<SharedBackup.Piece> its = pieces.get(table.name());
                saved.put(
                        table.name(),
                        its != null
                                ? join(table, its, snapshot, writer)
                                : save(
                                        base(snapshot.describe(table)),
                                        rowsOf(table, snapshot),
                                        writer));
            } catch (DamagedFileException e) {
                throw new BackupException(
                        "%s; create a full backup, without --since", e.getMessage());
            } catch (CapstanException e) {
                var _ = writer.endLayer();
                String problem = requireDropped(table, e);
                if (!goesOnWithout(table, snapshot)) return Optional.of(problem);
            }
        }
        return snapshot.inconsistency();
    }

    /// Makes one layer of the table's parts, and saves what they lack.
    private SavedTable join(
            TableEntry table,
            List<SharedBackup.Piece> pieces,
            Snapshot snapshot,
            BackupWriter writer) {
        SavedTable empty = snapshot.describe(table);
        List<DataFile> layer = new ArrayList<>();
        long rows = 0;
        for (SharedBackup.Piece piece : pieces) {
            layer.addAll(piece.saved().files());
            rows += piece.saved().rows();
            if (piece.saved().isComplete()) continue;
            var rest =
                    new KeyRange(piece.saved().next().orElseThrow(), piece.part().range().until());
            SavedTable added = save(empty, snapshot.read(table, rest), writer);
            layer.addAll(added.files());
            rows += added.rows();
        }
        return empty.withChanges(layer, rows);
    }

    /// Call it after the rows are read. Returns why another pass is needed; that would give a
    /// chosen time the same catalog.
    private Optional<String> compareCatalogs(Snapshot snapshot) {
        amendments.clear();
        for (TableEntry table : snapshot.tables()) {
            try {
                if (!dropped.containsKey(TableSelection.nameFor(table)))
                    CatalogAmendment.of(table, saved, target, snapshot).ifPresent(amendments::add);
            } catch (CapstanException e) {
                String problem = requireDropped(table, e);
                if (!goesOnWithout(table, snapshot)) return Optional.of(problem);
            }
        }
        if (snapshot.isTimeChosen()) return Optional.empty();
        return amendments.stream()
                .flatMap(each -> each.inconsistency(saved.keySet()).stream())
                .findFirst();
    }

    /// Where tenants leave all the time, no pass would end. No transaction spans two databases, so
    /// the others are still consistent. But a schedule's log must not build on this one.
    private boolean goesOnWithout(TableEntry table, Snapshot snapshot) {
        if (pass < 2 || !isOfAll || !snapshot.omitIfDatabaseIsDropped(table)) return false;
        String name = TableSelection.nameFor(table);
        dropped.put(
                name,
                new Gap(
                        name,
                        shared != null && shared.isScheduled(),
                        name + " is left out, because it was dropped during the backup"));
        return true;
    }

    private static String requireDropped(TableEntry table, CapstanException failure) {
        if (!failure.is(ErrorCode.UNKNOWN_TABLE))
            throw new UnreadableTableException(table, failure);
        return "table " + table.name() + " was dropped or replaced";
    }

    private void saveUsers(BackupWriter writer) {
        SavedTable empty = SavedTable.empty(SavedUsers.TABLE.name(), SavedUsers.TABLE.policy());
        SavedUsers.of(client, progress::notice)
                .ifPresent(users -> saved.put(empty.name(), save(empty, users.rows(), writer)));
    }

    /// Any earlier table of this name will do, if its rows are in the same order.
    private SavedTable base(SavedTable empty) {
        SavedTable earlier = saved.getOrDefault(empty.name(), empty);
        return earlier.partitioning() == empty.partitioning()
                ? empty.withLayers(earlier.layers())
                : empty;
    }

    private SavedTable save(SavedTable base, RowCursor live, BackupWriter writer) {
        Partitioning partitioning = base.partitioning();
        AtomicLong rows = new AtomicLong();
        base.read(target)
                .compareWith(
                        live,
                        (before, now) -> {
                            boolean changed = !before.equals(now);
                            if (changed) writer.add(now, partitioning);
                            if (changed || pass == 1) progress.throttle();
                            if (!now.isDeleted()) rows.incrementAndGet();
                            progress.advance();
                        });
        return base.withChanges(writer.endLayer(), rows.get());
    }

    /// What a backup of the past lacks, because it was dropped together with its old versions.
    public static List<String> warnings(Manifest backup, BackupLocation target) {
        Set<String> names = new TreeSet<>(backup.tables().stream().map(SavedTable::name).toList());
        return backup.tables().stream()
                .filter(table -> SavedSqlCatalog.isIn(table.name()))
                .map(table -> SavedSqlCatalog.read(table.read(target), table.name()).catalog())
                .flatMap(catalog -> new PartialCatalog(catalog, names).warnings().stream())
                .toList();
    }

    /// A restore would take such a table for an empty one.
    private void leaveOutUnusable(
            Snapshot snapshot, TableSelection selection, Optional<Instant> at) {
        for (SavedTable table : List.copyOf(saved.values())) {
            Optional<String> why =
                    at.flatMap(time -> absence(snapshot, table, time))
                            .or(() -> runningRestore(table));
            if (why.isEmpty() || !saved.containsKey(table.name())) continue;
            if (selection.names().contains(table.name()))
                throw new BackupException("%s", why.get());
            boolean isPartOfDatabase = !TableSelection.nameFor(table.name()).equals(table.name());
            if (!isPartOfDatabase) progress.notice("left out: " + why.get());
            saved.keySet().removeIf(name -> TableSelection.nameFor(name).equals(table.name()));
            saved.remove(table.name());
        }
    }

    /// The table's row in the catalog was written at its creation, or by a later change.
    private Optional<String> absence(Snapshot snapshot, SavedTable table, Instant at) {
        boolean isAsOfNow =
                snapshot.tables().stream()
                        .anyMatch(its ->
                                its.name().equals(table.name()) && !snapshot.isPointInTime(its));
        if (table.rows() > 0 || isAsOfNow) return Optional.empty();
        return client.systemTable()
                .get(CatalogKeys.table(table.name()))
                .map(row -> Instant.ofEpochMilli(row.version().millis()))
                .filter(written -> written.toEpochMilli() > at.toEpochMilli())
                .map(written ->
                        "%s had no rows at %s, and was created or altered at %s; name a later time"
                                .formatted(table.name(), at, written));
    }

    private Optional<String> runningRestore(SavedTable table) {
        if (!SavedSqlCatalog.isIn(table.name())) return Optional.empty();
        StoredCatalog stored = SavedSqlCatalog.read(table.read(target), table.name());
        if (stored.stage() != StoredCatalog.Stage.OVERWRITING) return Optional.empty();
        // No restore of this backup takes it, but the log continues its rows.
        if (shared != null
                && shared.isScheduled()
                && stored.isBeingCreated()
                && Snapshot.clusterVersion(client) >= Feature.BACKUP_SUPPLEMENTS.since())
            return Optional.empty();
        return Optional.of(
                table.name()
                        + " was in the middle of a restore; finish that, or name another time");
    }
}
