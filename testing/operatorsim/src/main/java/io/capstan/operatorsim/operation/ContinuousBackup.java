package io.capstan.operatorsim.operation;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.format.Segment;
import io.capstan.backup.log.LatestMoment;
import io.capstan.backup.log.Moment;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.schedule.ScheduledBackups;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.ForwardingLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.BackupState;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.operatorsim.cluster.Threads;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sqlsim.program.MemoryLocation;
import io.capstan.sqlsim.sink.SimulatedJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Runs a continuous backup beside all other actions. Now and then it reads all tables as of some
/// time, and later compares them with what the backup's files give for that time.
final class ContinuousBackup {
    private static final String NAME = "main";
    private static final Duration KEEP = Duration.ofSeconds(40);
    private static final long CLOCK_MARGIN_MILLIS = 1_000;

    /// While `shape` stays the same, no table is created or dropped, or loses its history.
    private record Witness(
            HybridTime time,
            Map<TableEntry, List<SavedRow>> rows,
            List<Object> shape,
            boolean isRecovered) {}

    private final Cluster cluster;
    private final Threads threads;
    private final Randomness random;
    private final Randomness ofTarget;
    private final MemoryLocation files;
    private BackupSchedule schedule =
            new BackupSchedule(
                    "/backups",
                    Duration.ofSeconds(30),
                    Duration.ZERO,
                    KEEP,
                    true,
                    Duration.ofHours(1),
                    false,
                    0,
                    0);
    private boolean isOn;

    ContinuousBackup(Subject subject) {
        cluster = subject.cluster;
        threads = subject.threads;
        random = subject.random.stream("continuous backup");
        ofTarget = subject.random.stream("backup target");
        files = new MemoryLocation(ofTarget.pick(List.of(MemoryLocation.Kind.values())));
    }

    boolean isOn() {
        return isOn;
    }

    void start() {
        // As in a real node, all runners of a process share one.
        Map<SimulatedJobs, StandingWork> works = new LinkedHashMap<>();
        cluster.runJobsOf((node, jobs) -> works.computeIfAbsent(jobs, _ -> work(node, jobs)));
        threads.retry(
                "creating a schedule",
                () -> {
                    if (job().isEmpty()) call(JobCall.Action.CREATE);
                });
        awaitRestorable(threads.nowMillis());
        isOn = true;
        threads.start(this::watch);
        threads.start(this::watchShownMoment);
        threads.start(this::afflictFiles);
    }

    /// The laws must hold although any file of a backup resists deletion, and those that no kept
    /// moment needs cannot be read.
    private void afflictFiles() {
        List<Manifest> seen = new ArrayList<>();
        for (; isOn; threads.sleep(3_000 + ofTarget.below(10_000))) {
            var backups = new Backups(files);
            List<String> ids = backups.idsAmong(files.folders());
            if (ids.isEmpty()) continue;
            backups.open(ids.getLast())
                    .manifest()
                    .filter(Manifest::hasAllTables)
                    .ifPresent(seen::add);
            String id = ofTarget.pick(ids);
            long keptFromMillis = threads.nowMillis() - KEEP.toMillis() - CLOCK_MARGIN_MILLIS;
            boolean isNeeded =
                    seen.stream()
                            .noneMatch(later ->
                                    later.id().compareTo(id) > 0
                                            && later.time().millis() < keptFromMillis);
            MemoryLocation.Fault fault =
                    isNeeded
                            ? MemoryLocation.Fault.HELD
                            : ofTarget.pick(List.of(MemoryLocation.Fault.values()));
            for (String name : files.files(id))
                if (ofTarget.chance(0.3)) files.afflict(name, fault);
        }
    }

    /// The simulator adds the number of a service to its node's name. Now and then a write is slow,
    /// and another runner starts meanwhile.
    private StandingWork work(JobNode node, SimulatedJobs jobs) {
        BackupLocation target =
                new ForwardingLocation(files) {
                    @Override
                    public void write(String name, byte[] content) {
                        if (cluster.isShared() && random.chance(0.02))
                            throw new BackupException("the target is down");
                        if (cluster.isShared() && random.chance(0.02)) {
                            jobs.displaceRunners();
                            node.client().runtime().sleep(Duration.ofMillis(random.below(6_000)));
                        }
                        threads.require(
                                !exists(name),
                                ViolationCollector.LOST_WRITE,
                                () -> "the schedule overwrites " + name);
                        super.write(name, content);
                    }
                };
        return new ScheduledBackups(
                new JobNode(
                        node.name().replaceFirst("/.*", ""),
                        node.client(),
                        node.threads(),
                        node.permissions(),
                        node.keys()),
                (_, _) -> target);
    }

    private void call(JobCall.Action action) {
        cluster.callJobs(action, BackupSchedule.KIND, NAME, BackupSchedule.CODEC.encode(schedule));
    }

    private Optional<StandingJob> job() {
        return cluster.catalog()
                .row(StandingJob.key(BackupSchedule.KIND, NAME))
                .map(StandingJob.CODEC::decode);
    }

    private void watch() {
        List<Witness> last = new ArrayList<>();
        HybridTime shapeSince = HybridTime.ZERO;
        while (isOn) {
            threads.sleep(1_000 + random.below(3_000));
            if (!last.isEmpty() && !hasChangesUpTo(last.getLast().time)) continue;
            if (!threads.attempt(() -> last.add(cluster.call(process -> read(process.client()))))
                    || last.size() < 3
                    || !isOn) continue;
            if (!last.get(1).shape.equals(last.getFirst().shape)) shapeSince = last.get(1).time;
            compare(
                    last.get(1),
                    last.stream().map(Witness::shape).distinct().count() == 1,
                    shapeSince);
            last.removeFirst();
        }
    }

    /// Law: the moment that the schedule shows is restored without options, also by its time.
    private void watchShownMoment() {
        for (; isOn; threads.sleep(2_000 + random.below(6_000)))
            threads.attempt(() -> {
                Optional<Row> row =
                        cluster.call(process ->
                                process.client()
                                        .systemTable()
                                        .get(StandingJob.key(BackupSchedule.KIND, NAME)));
                if (isOn) row.ifPresent(its -> restoreShown(StandingJob.CODEC.decode(its.value())));
            });
    }

    private Moment restoreShown(StandingJob job) {
        HybridTime shown = job.checkpoint().reached();
        Moment latest =
                new LatestMoment(files, new MemoryLocation(), TableSelection.ALL)
                        .open(false, threads::trace);
        if (shown.equals(HybridTime.ZERO)) return latest;
        // A stalled or recovered schedule may show a moment that a later backup has replaced.
        boolean isKept =
                threads.nowMillis() - shown.millis() < KEEP.toMillis() - CLOCK_MARGIN_MILLIS;
        for (Moment each :
                isKept
                        ? List.of(latest, open(Moment.of(Instant.ofEpochMilli(shown.millis()))))
                        : List.of(latest))
            threads.require(
                    each.manifest().hasAllTables() && !shown.isAfter(each.manifest().time()),
                    ViolationCollector.LOST_WRITE,
                    () ->
                            "the schedule shows "
                                    + Moment.text(shown)
                                    + ", and a restore gets "
                                    + each.manifest().id()
                                    + " with "
                                    + each.manifest().gaps());
        return latest;
    }

    /// It leaves out drafts, which no restore gives back: their database is not yet created, or
    /// already dropped.
    private static Witness read(CapstanClient client) {
        var snapshot =
                new Snapshot(
                        client,
                        TableSelection.ALL,
                        Optional.of(
                                Instant.ofEpochMilli(Snapshot.clusterTime(client).millis() - 1)));
        // Such a snapshot reads later rows.
        Failure.unless(
                snapshot.inconsistency().isEmpty(), () -> "no witness: a table has just changed");
        Map<TableEntry, List<SavedRow>> rows =
                new TreeMap<>(Comparator.comparing(TableEntry::name));
        for (TableEntry table : snapshot.tables())
            if (snapshot.isPointInTime(table)
                    && !table.gateway().equals(Optional.of("cql"))
                    && KeyspaceNames.draftedAtMicros(table.name()).isEmpty()
                    && hadItsName(client, table, snapshot.time()))
                rows.put(table, lasting(snapshot.read(table), snapshot.time()));
        Optional<Bytes> recovery = client.systemTable().get(CatalogKeys.RECOVERED).map(Row::value);
        return new Witness(
                snapshot.time(),
                rows,
                List.of(
                        snapshot.tables().stream().map(TableEntry::id).sorted().toList(),
                        client.systemTable().get(CatalogKeys.NEXT_TABLE).map(Row::value),
                        recovery),
                recovery.isPresent());
    }

    /// A snapshot has the present names, whatever its time.
    private static boolean hadItsName(CapstanClient client, TableEntry table, HybridTime time) {
        return client.systemTable()
                .get(CatalogKeys.table(table.name()))
                .filter(row -> !row.version().isAfter(time))
                .isPresent();
    }

    private static List<SavedRow> lasting(RowCursor cursor, HybridTime time) {
        List<SavedRow> rows = new ArrayList<>();
        for (SavedRow row = cursor.next(); row != null; row = cursor.next()) {
            HybridTime expiry = row.values().getFirst().expiry();
            if (expiry.equals(HybridTime.ZERO) || expiry.isAfter(time)) rows.add(row);
        }
        return rows;
    }

    /// A table may be refused only around a change of the shape, and is never wrong.
    private void compare(Witness witness, boolean isCalm, HybridTime shapeSince) {
        if (threads.nowMillis() - witness.time.millis() > KEEP.toMillis() / 2) return;
        Moment moment = open(witness.time);
        List<Gap> lost = lostGaps(moment);
        threads.require(
                !isCalm
                        || lost.stream()
                                .allMatch(gap -> isEarlierDrop(gap, witness.time, shapeSince)),
                ViolationCollector.LOST_WRITE,
                () -> "the log refuses " + witness.time + " without a reason: " + lost);
        witness.rows.forEach((entry, rows) -> {
            String name = entry.name();
            if (isExcused(entry, moment.manifest(), witness.isRecovered)) return;
            List<SavedRow> found = rowsOf(name, moment, witness.time);
            threads.require(
                    found.equals(rows)
                            || hasOnlyFurtherCounters(moment, name, rows, found)
                            || hasUnderLaterName(moment, name, rows),
                    ViolationCollector.LOST_WRITE,
                    () ->
                            "as of "
                                    + witness.time
                                    + " only table "
                                    + name
                                    + " has "
                                    + someOnlyIn(rows, found)
                                    + ", and only its backup "
                                    + someOnlyIn(found, rows));
        });
        threads.trace("has compared the log at " + witness.time + " " + lost);
    }

    /// The log knows the time of a drop only by its segment, which a slow target makes long.
    private boolean isEarlierDrop(Gap gap, HybridTime time, HybridTime shapeSince) {
        var log = new ChangeLog(files);
        return gap.text().contains("dropped or replaced")
                && shapeSince.isAfter(log.read(log.from(time).next()).from());
    }

    private static List<SavedRow> rowsOf(String name, Moment moment, HybridTime time) {
        return moment.manifest()
                .table(name)
                .map(table -> lasting(table.read(moment.files()), time))
                .orElse(List.of());
    }

    /// If a moment warns of later rows, its ids and sequences must get past those too.
    private static boolean hasOnlyFurtherCounters(
            Moment moment, String name, List<SavedRow> rows, List<SavedRow> found) {
        if (!SavedSqlCatalog.isIn(name)
                || moment.manifest().gaps().stream()
                        .noneMatch(gap ->
                                gap.table().equals(name) && gap.text().contains("LATER writes")))
            return false;
        StoredCatalog exact = catalogIn(rows, name);
        StoredCatalog further = exact.withFurtherCountersOf(catalogIn(found, name));
        Predicate<SavedRow> isUnmoved =
                row -> Objects.equals(exact.row(row.routingKey()), further.row(row.routingKey()));
        return rows.stream()
                .filter(isUnmoved)
                .toList()
                .equals(found.stream().filter(isUnmoved).toList());
    }

    private static StoredCatalog catalogIn(List<SavedRow> rows, String name) {
        return SavedSqlCatalog.read(new ArrayDeque<>(rows)::poll, name);
    }

    private static boolean hasUnderLaterName(Moment moment, String name, List<SavedRow> rows) {
        return name.startsWith("sql.")
                && !rows.isEmpty()
                && laterNames(moment.manifest())
                        .anyMatch(later ->
                                rowsOf(later, moment, moment.manifest().time()).equals(rows));
    }

    /// A database that was created and renamed within one segment has only its later name.
    private static Stream<String> laterNames(Manifest moment) {
        return moment.gaps().stream()
                .filter(gap -> gap.text().startsWith("a new database was named"))
                .map(Gap::table);
    }

    /// Whether the moment need not have the table's rows.
    private static boolean isExcused(TableEntry table, Manifest moment, boolean isRecovered) {
        List<String> refused =
                moment.gaps().stream().filter(Gap::isLeftOut).map(Gap::table).toList();
        boolean lacksUnseenTable = refused.contains("");
        Optional<SavedTable> saved = moment.table(table.name());
        // In the place of an unseen copy may stand its source, which had another policy.
        if (saved.isPresent())
            return lacksUnseenTable
                    && !SavedTable.empty(table.name(), table.policy())
                            .options()
                            .equals(saved.get().options());
        boolean mayBeUnusedKeyspace = !TableSelection.nameFor(table.name()).equals(table.name());
        boolean mayHaveLaterName =
                table.name().startsWith("sql.copy") && laterNames(moment).findAny().isPresent();
        // A database that a recovery has emptied is like a new one.
        boolean isBeingCreated =
                (table.name().startsWith("sql.copy") || isRecovered)
                        && moment.gaps().stream()
                                .anyMatch(gap ->
                                        gap.table().equals(table.name())
                                                && gap.text().contains("still creating"));
        return isBeingCreated
                || mayHaveLaterName
                || mayBeUnusedKeyspace
                || lacksUnseenTable
                || refused.contains(TableSelection.nameFor(table));
    }

    private static List<Gap> lostGaps(Moment moment) {
        return moment.manifest().gaps().stream()
                .filter(gap ->
                        gap.isLeftOut()
                                && !gap.text().contains("no transactions")
                                && !gap.text().contains("middle of a restore"))
                .toList();
    }

    private static List<SavedRow> someOnlyIn(List<SavedRow> rows, List<SavedRow> others) {
        return rows.stream().filter(row -> !others.contains(row)).limit(3).toList();
    }

    private Moment open(HybridTime time) {
        return Moment.open(files, new MemoryLocation(), time, TableSelection.ALL, Optional.empty());
    }

    private boolean hasChangesUpTo(HybridTime time) {
        var log = new ChangeLog(files);
        Segment last = log.read(log.newest().orElseThrow());
        return !time.isAfter(last.until())
                && last.tables().stream()
                        .filter(table -> !table.isDropped())
                        .flatMap(table -> table.history().stream())
                        .noneMatch(history -> time.isAfter(history.reached()));
    }

    private boolean reaches(long millis) {
        return Moment.latest(files).isPresent()
                && job().orElseThrow().checkpoint().reached().millis() >= millis;
    }

    /// Waits until the files have all that was acknowledged by this true time.
    void awaitRestorable(long millis) {
        threads.retry(
                "continuous backup",
                () ->
                        Failure.unless(
                                reaches(millis + CLOCK_MARGIN_MILLIS),
                                () -> "the log is behind: " + job().orElseThrow().problem()));
    }

    /// Has the nodes take a full backup, for the tables without isolation.
    void backUp() {
        schedule = schedule.withRequest();
        threads.retry("asking for a backup", () -> call(JobCall.Action.ALTER));
        threads.retry(
                "a scheduled backup",
                () -> {
                    StandingJob job = job().orElseThrow();
                    Failure.unless(
                            BackupState.of(job).requests() == schedule.requests(),
                            () -> "not done " + job.problem());
                    threads.trace(
                            "has a scheduled backup by "
                                    + BackupState.of(job).writers()
                                    + " nodes");
                });
    }

    void stop() {
        isOn = false;
    }

    /// What is left if the cluster is lost now.
    Moment lastMoment() {
        Moment moment = restoreShown(job().orElseThrow());
        threads.trace("restores the last moment, " + moment.manifest().id());
        return moment;
    }
}
