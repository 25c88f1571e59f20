package io.capstan.operatorsim.operation;

import io.capstan.backup.cluster.SavedSettings;
import io.capstan.backup.cluster.SavedUsers;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.UndoPoint;
import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.DataFile;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.ManualBackup;
import io.capstan.backup.job.NontransactionalRows;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.job.Undo;
import io.capstan.backup.log.LogRecorder;
import io.capstan.backup.log.Moment;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.HybridTime;
import io.capstan.node.Protocols;
import io.capstan.operatorsim.application.Kind;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.operatorsim.cluster.Refusal;
import io.capstan.operatorsim.cluster.Threads;
import io.capstan.operatorsim.law.Clients;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.world.SimNode;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import io.capstan.sqlsim.program.SimulatedRestoreNodes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Runs the product's jobs for backups and restores. Each action returns whether it has taken
/// effect.
public final class BackupActions {
    /// Each key has a state in it that it had between the two times.
    private record Backup(Moment source, long fromMillis, long toMillis) {
        Manifest manifest() {
            return source.manifest();
        }
    }

    private static final long CLOCK_MARGIN_MILLIS = 1_000;

    /// A setting without effect, which must reach the new cluster.
    private static final long SPLIT_LOAD = 4_321;

    private final Subject subject;
    private final Cluster cluster;
    private final Threads threads;
    private final Clients clients;
    private final Runnable forgetReplicas;
    private final ContinuousBackup continuous;
    private final Randomness ofNodes;
    private final BackupLocation files = new MemoryLocation();
    private Optional<Manifest> latest = Optional.empty();

    /// The notice that backups lack the application's keys.
    private Optional<String> omission = Optional.empty();

    /// Those that were taken since the history was last broken.
    private final List<Backup> restorable = new ArrayList<>();

    public BackupActions(Subject subject, Runnable forgetReplicas) {
        this.subject = subject;
        this.forgetReplicas = forgetReplicas;
        cluster = subject.cluster;
        threads = subject.threads;
        clients = subject.clients;
        continuous = new ContinuousBackup(subject);
        ofNodes = subject.random.stream("restores at the nodes");
    }

    /// From now on a new cluster may get the last moment instead of the last backup.
    public void startContinuous() {
        continuous.start();
    }

    public boolean backUp() {
        return hasRows(save());
    }

    private boolean hasRows(Backup backup) {
        if (omission.isPresent()) throw new Refusal(omission.get());
        return backup.manifest().rows() > 0;
    }

    private void noticed(String notice) {
        threads.trace(notice);
        if (isOmission(notice)) omission = Optional.of(notice);
    }

    private boolean isOmission(String notice) {
        return notice.contains("without its keys")
                && subject.application.uses(notice.substring(0, notice.indexOf(' ')));
    }

    public boolean backUpWithNodeDown() {
        SimNode node = subject.anyHolder();
        subject.awaitMajoritiesWithout(node);
        node.switchOff();

        Backup backup = save();
        node.switchOn();
        return hasRows(backup);
    }

    /// Half of the backups are incremental. One that reports a gap may lack writes that only one
    /// replica had.
    private Backup save() {
        Optional<Manifest> since = latest.filter(_ -> subject.random.nextBoolean());
        long from = threads.nowMillis();
        Set<String> earlier = new TreeSet<>(files.folders());
        if (since.isEmpty()) subject.perhapsCrashWithin(100);
        Backup backup =
                threads.get(
                        "a backup",
                        () -> {
                            Manifest manifest =
                                    cluster.call(process -> saveOrResume(process, since, earlier));
                            threads.trace(
                                    "has saved " + manifest.rows() + " rows " + manifest.gaps());
                            Failure.unless(
                                    manifest.gaps().stream().noneMatch(Gap::isLeftOut),
                                    manifest.gaps()::toString);
                            boolean mayLack =
                                    subject.kind.promise() == Kind.Promise.KEPT
                                            && manifest.gaps().stream()
                                                    .map(Gap::table)
                                                    .anyMatch(subject.application::uses);
                            return new Backup(
                                    sourceOf(manifest), mayLack ? 0 : from, threads.nowMillis());
                        });
        latest = Optional.of(backup.manifest());
        restorable.add(backup);
        return backup;
    }

    /// `earlier` are the folders from before the first attempt.
    private Manifest saveOrResume(
            SqlProcess process, Optional<Manifest> since, Set<String> earlier) {
        var progress = new Progress(0, this::noticed);
        if (since.isPresent())
            return new BackupJob(process.client(), files, progress)
                    .run(TableSelection.ALL, since, Optional.empty());
        var full =
                new ManualBackup(
                        process.client(),
                        files,
                        progress,
                        work -> process.startThread(0, work, () -> {}));
        for (String id : files.folders())
            if (files.exists(BackupPlan.fileName(id, true)) && earlier.add(id)) {
                threads.trace("resumes backup " + id);
                return full.resume(id);
            }
        return full.create(TableSelection.ALL, Optional.empty());
    }

    private Moment sourceOf(Manifest backup) {
        return new Moment(backup, files, List.of(), false);
    }

    /// Takes the application back to one of the backups, or to the moment that the schedule shows.
    /// `change` comes between that and the restore.
    public boolean restore(Runnable change) {
        if (restorable.isEmpty()) save();
        Backup backup =
                continuous.isOn() && subject.random.chance(0.4)
                        ? shownMoment()
                        : subject.random.pick(restorable);
        moveOn();
        change.run();
        restoreInPlace(backup);
        if (subject.hasChangedReplicas) subject.declareReplicas(subject.kind.replicas());
        resumeFrom(backup, "after a restore");
        return true;
    }

    /// A table without isolation stays as it is, or goes back to an earlier backup.
    private Backup shownMoment() {
        clients.write(2);
        long from = threads.nowMillis();
        continuous.awaitRestorable(from);
        boolean isLogged = hasTransactions();
        Moment moment = continuous.lastMoment();
        // Retention goes on meanwhile.
        var copy = new MemoryLocation();
        for (DataFile file : moment.manifest().files())
            copy.write(
                    file.name(), moment.files().read(file.name(), file.sizeBytes()).orElseThrow());
        return new Backup(
                new Moment(moment.manifest(), copy, List.of(), moment.isFromLog()),
                isLogged ? from : 0,
                isLogged ? threads.nowMillis() : Long.MAX_VALUE);
    }

    private boolean hasTransactions() {
        return subject.tables().stream().allMatch(table -> table.policy().has(Trait.TRANSACTIONS));
    }

    /// Takes the application back by a few seconds, from the old versions of its rows.
    public boolean undo() {
        threads.sleep(CLOCK_MARGIN_MILLIS);
        long at = threads.nowMillis();
        threads.sleep(CLOCK_MARGIN_MILLIS);
        moveOn();
        List<String> notices = new ArrayList<>();
        var selection =
                new TableSelection(
                        groupsIn(
                                subject.tables().stream()
                                        .map(table ->
                                                SavedTable.empty(table.name(), table.policy()))
                                        .toList()));
        Manifest past = savePast(selection, Instant.ofEpochMilli(at), notices::add);
        for (String notice : notices)
            if (notice.contains("as it is now") || isOmission(notice)) throw new Refusal(notice);
        var backup = new Backup(sourceOf(past), at - CLOCK_MARGIN_MILLIS, at + CLOCK_MARGIN_MILLIS);
        restoreInPlace(backup);
        resumeFrom(backup, "after going back in time");
        return true;
    }

    /// The names by which a user selects the application's tables.
    private List<String> groupsIn(List<SavedTable> saved) {
        return saved.stream()
                .filter(table -> subject.application.uses(table.name()))
                .map(SavedTable::groupName)
                .map(TableSelection::nameFor)
                .distinct()
                .toList();
    }

    private Manifest savePast(TableSelection selection, Instant at, Consumer<String> notices) {
        return threads.get(
                "a backup of the past",
                () ->
                        cluster.call(process ->
                                new BackupJob(process.client(), files, new Progress(0, notices))
                                        .run(selection, Optional.empty(), Optional.of(at))));
    }

    /// Restores, undoes that as the restore says, and undoes the undo.
    ///
    /// Laws: a moment takes no row from a table without isolation, and each undo brings back
    /// exactly the rows from before.
    private void restoreInPlace(Backup backup) {
        List<SavedTable> saved = backup.manifest().tables();
        List<String> groups = groupsIn(saved);
        boolean isCompared = subject.kind.promise() != Kind.Promise.NONE;
        SortedMap<Integer, Long> before = settledRows();
        boolean keepsRows =
                backup.source().isFromLog()
                        && backup.toMillis() == Long.MAX_VALUE
                        && !hasTransactions()
                        && Subject.endingJobs(cluster.catalog()).stream()
                                .noneMatch(job -> job.kind().equals(TableCopy.JOB_KIND));
        subject.perhapsCrashWithin(1_000);
        Runnable endSideWrites = clients.startSideWrites();
        List<Undo> undos =
                restore(
                        backup.source().files(),
                        saved.stream()
                                .filter(table ->
                                        groups.contains(TableSelection.nameFor(table.groupName())))
                                .toList(),
                        true,
                        NontransactionalRows.defaultFor(backup.source()),
                        backup.manifest().time());
        endSideWrites.run();
        SortedMap<Integer, Long> after = settledRows();
        threads.require(
                !isCompared || !keepsRows || after.entrySet().containsAll(before.entrySet()),
                ViolationCollector.LOST_WRITE,
                () -> "a moment has replaced " + before + " by older rows: " + after);
        List<Undo> redos = runAll(undos);
        if (isCompared) requireRows(before, "after the printed undo");
        runAll(redos);
        if (isCompared) requireRows(after, "after the undo of that undo");
    }

    private SortedMap<Integer, Long> settledRows() {
        if (subject.kind.promise() != Kind.Promise.READ) threads.sleep(Recoveries.SPREAD_MILLIS);
        return threads.get("reading the table", clients::uncheckedRows);
    }

    private void requireRows(SortedMap<Integer, Long> expected, String when) {
        threads.eventually(
                ViolationCollector.LOST_WRITE,
                "comparing the rows " + when,
                () -> {
                    SortedMap<Integer, Long> found = clients.uncheckedRows();
                    Failure.unless(found.equals(expected), () -> found + " instead of " + expected);
                });
    }

    /// Does what the printed commands do, and returns what those print. A second backup has the
    /// same tables as the first, so its restore must be undone first.
    private List<Undo> runAll(List<Undo> undos) {
        List<Undo> printed = new ArrayList<>();
        int backups = 0;
        for (Undo undo : undos) {
            threads.trace("runs the undo " + undo.getClass().getSimpleName());
            if (undo instanceof Undo.FromBackup) backups++;
            printed.addAll(
                    backups > 1 ? 0 : printed.size(),
                    switch (undo) {
                        case Undo.FromBackup(Manifest backup) ->
                                restore(files, backup.tables(), true, NontransactionalRows.REPLACE);
                        case Undo.FromVersions(UndoPoint point) ->
                                restore(
                                        files,
                                        savePast(
                                                        new TableSelection(point.tables()),
                                                        point.time(),
                                                        threads::trace)
                                                .tables(),
                                        true,
                                        NontransactionalRows.KEEP);
                    });
        }
        return printed;
    }

    /// Takes a backup. Running the result restores all its tables.
    Runnable saveForRecovery() {
        Backup backup = save();
        return () -> {
            restore(files, withoutUsers(backup), true, NontransactionalRows.REPLACE);
            resumeFrom(backup, "after a recovery and a restore");
        };
    }

    private static List<SavedTable> withoutUsers(Backup saved) {
        return saved.manifest().tables().stream()
                .filter(table -> !table.name().equals(SavedUsers.TABLE.name()))
                .toList();
    }

    void forgetBackups() {
        restorable.clear();
    }

    /// The follower gets ahead of the backup, so that its position belongs to a history that will
    /// be lost.
    private void moveOn() {
        clients.write(4);
        clients.audit("before a restore");
    }

    /// Returns the undos of the first attempt that may have changed something.
    private List<Undo> restore(
            BackupLocation source,
            List<SavedTable> tables,
            boolean replaces,
            NontransactionalRows rule) {
        return restore(source, tables, replaces, rule, HybridTime.ZERO);
    }

    private List<Undo> restore(
            BackupLocation source,
            List<SavedTable> tables,
            boolean replaces,
            NontransactionalRows rule,
            HybridTime moment) {
        // A small memory table cannot have more shards.
        boolean setsShards =
                subject.random.nextBoolean()
                        && tables.stream()
                                .noneMatch(table -> table.options().containsKey("max_bytes"));
        var options =
                new RestoreOptions(
                        Map.of(),
                        Optional.empty(),
                        Optional.of(1 + subject.random.below(3)).filter(_ -> setsShards),
                        replaces,
                        false,
                        Protocols.REGISTRY,
                        rule,
                        moment);
        List<Undo> undos = new ArrayList<>();
        List<RestoreJob> attempts = new ArrayList<>();
        List<SqlProcess> helping = ofNodes.chance(0.4) ? cluster.allProcesses() : List.of();
        threads.retry(
                "a restore",
                () ->
                        cluster.call(process -> {
                            CapstanClient client = process.client();
                            boolean isFirst =
                                    undos.isEmpty()
                                            || attempts.stream()
                                                    .noneMatch(RestoreJob::mayHaveChangedRows);
                            if (isFirst) undos.clear();
                            RestoreJob job =
                                    RestoreJob.prepare(
                                            client,
                                            source,
                                            tables,
                                            options,
                                            new Progress(0, threads::trace));
                            attempts.add(job);
                            job.useThreads(work -> process.startThread(0, work, () -> {}));
                            if (!helping.isEmpty())
                                new SimulatedRestoreNodes(
                                                process,
                                                () -> helping,
                                                _ -> source,
                                                0.01,
                                                this::delayOfTask)
                                        .serve(job);
                            threads.trace(
                                    "restores, and keeps "
                                            + job.keptTables()
                                            + " "
                                            + job.warnings());
                            // A cache would keep the keys of the history that is given up.
                            boolean emptiesCache =
                                    tables.stream()
                                            .anyMatch(table ->
                                                    table.omitsRows()
                                                            && subject.application.uses(
                                                                    table.name()));
                            return job.run(
                                    emptiesCache ? Optional.empty() : Optional.of(() -> files),
                                    isFirst ? undos::add : _ -> {});
                        }));
        if (attempts.stream()
                .flatMap(job -> job.warnings().stream())
                .anyMatch(text -> text.contains("created anew"))) clients.mirror().tableIsNew();
        return undos;
    }

    /// Some of these tasks begin after their blocks have expired.
    private int delayOfTask() {
        return ofNodes.chance(0.15) ? 1 + ofNodes.below(20_000) : 0;
    }

    /// The writes come first, so that they would use the follower's position again.
    private void resumeFrom(Backup backup, String when) {
        // Such a table is read from any replica, which may still lack the restore's writes.
        if (subject.kind.promise() == Kind.Promise.NONE) threads.sleep(Recoveries.SPREAD_MILLIS);
        clients.rewind(backup.fromMillis(), Math.min(backup.toMillis(), threads.nowMillis()));
        forgetBackups();
        clients.writeThroughEachNode();
        clients.audit(when);
        subject.awaitReplicas();
    }

    /// The cluster is lost, and a new one gets its last backup.
    public boolean moveToNewCluster() {
        if (subject.kind.promise() == Kind.Promise.NONE) {
            clients.stop();
            threads.sleep(Recoveries.SPREAD_MILLIS);
        }
        SortedMap<Integer, Long> rows =
                subject.kind.promise() == Kind.Promise.NONE
                        ? threads.get("reading the table", clients::lastingRows)
                        : new TreeMap<>();
        List<String> workload = threads.get("reading the workload's tables", this::readWorkload);
        cluster.set("split.load=" + SPLIT_LOAD);
        Backup backup =
                continuous.isOn() && subject.random.chance(0.7) ? lastMoment() : lastBackup();
        continuous.stop();
        replaceCluster();
        restoreSettings(backup);
        if (subject.kind.promise() != Kind.Promise.NONE) subject.perhapsCrashWithin(2_000);
        restore(backup.source().files(), withoutUsers(backup), false, NontransactionalRows.REPLACE);
        threads.eventually(
                ViolationCollector.LOST_WRITE,
                "comparing the clusters",
                () -> {
                    if (omitsRows(backup))
                        Failure.unless(
                                clients.lastingRows().isEmpty(),
                                () -> "it has keys that no backup has");
                    else if (!rows.isEmpty()) clients.requireRows(rows);
                    List<String> restored = readWorkload();
                    Failure.unless(
                            restored.equals(workload),
                            () ->
                                    "only the old one has "
                                            + without(workload, restored)
                                            + ", and only the new one "
                                            + without(restored, workload));
                });
        resumeFrom(backup, "in a new cluster");
        clients.awaitExpiries();
        new PlainTables(subject).writeToEach();
        return true;
    }

    private boolean omitsRows(Backup backup) {
        return backup.manifest().tables().stream()
                .anyMatch(table -> table.omitsRows() && subject.application.uses(table.name()));
    }

    private Backup lastBackup() {
        Backup backup = save();
        moveOn();
        return backup;
    }

    private Backup lastMoment() {
        long from = threads.nowMillis();
        // Otherwise the workload's tables could not be compared.
        continuous.backUp();
        // Such a table must equal rows that were read before, and another backup may be due at any
        // time.
        boolean writes = subject.kind.promise() != Kind.Promise.NONE;
        if (writes) moveOn();
        long version = cluster.call(process -> Snapshot.clusterVersion(process.client()));
        if (subject.tables().stream().allMatch(table -> LogRecorder.follows(table, version)))
            from = threads.nowMillis();
        continuous.awaitRestorable(threads.nowMillis());
        if (writes) moveOn();
        Moment moment = continuous.lastMoment();
        return new Backup(moment, from, threads.nowMillis());
    }

    private void restoreSettings(Backup backup) {
        var saved = new SavedSettings(backup.manifest().settings());
        threads.retry(
                "restoring the settings",
                () -> cluster.run(client -> saved.restore(client, false, threads::trace)));
        threads.require(
                ClusterSettings.of(cluster.catalog().rows()).splitLoad() == SPLIT_LOAD,
                ViolationCollector.LOST_WRITE,
                () -> "the new cluster lacks a setting of the old one");
    }

    private static List<String> without(List<String> lines, List<String> others) {
        return lines.stream().filter(line -> !others.contains(line)).toList();
    }

    private List<String> readWorkload() {
        return Stream.concat(
                        subject.application.readWorkload().stream(),
                        new PlainTables(subject).read().stream())
                .toList();
    }

    private void replaceCluster() {
        cluster.machines.all().forEach(SimNode::wipe);
        threads.sleep(Recoveries.DOWNTIME_MILLIS);
        cluster.world.beginNewCluster();
        forgetReplicas.run();
        NodeActions nodes = new NodeActions(subject);
        clients.mirror().tableIsNew();
        nodes.found();
        nodes.addNodes(cluster.machines.places());
    }
}
