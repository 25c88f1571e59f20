package io.capstan.operatorsim.operation;

import io.capstan.backup.cluster.SavedSettings;
import io.capstan.backup.cluster.SavedUsers;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.log.Moment;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.consistency.Trait;
import io.capstan.node.Protocols;
import io.capstan.operatorsim.application.Kind;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.operatorsim.cluster.Refusal;
import io.capstan.operatorsim.cluster.Threads;
import io.capstan.operatorsim.law.Clients;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.world.SimNode;
import io.capstan.sqlsim.program.MemoryLocation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the product's jobs for backups and restores. Each action returns whether it has taken
/// effect.
public final class BackupActions {
    /// Each key has a state in it that it had between the two times.
    private record Backup(Manifest manifest, long fromMillis, long toMillis) {}

    private static final Pattern ADVICE_TO_DROP =
            Pattern.compile("table (\\S+) exists, .*; drop it");
    private static final long CLOCK_MARGIN_MILLIS = 1_000;

    /// A setting without effect, which must reach the new cluster.
    private static final long SPLIT_LOAD = 4_321;

    private final Subject subject;
    private final Cluster cluster;
    private final Threads threads;
    private final Clients clients;
    private final Runnable forgetReplicas;
    private final ContinuousBackup continuous;
    private BackupLocation files = new MemoryLocation();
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
        node.switchOff();

        Backup backup = save();
        node.switchOn();
        return hasRows(backup);
    }

    /// Half of the backups are incremental. One that reports a gap may lack writes that only one
    /// replica had.
    private Backup save() {
        Optional<Manifest> since = latest.filter(_ -> subject.random.nextBoolean());
        Backup backup =
                threads.get(
                        "a backup",
                        () -> {
                            long from = threads.nowMillis();

                            Manifest manifest =
                                    cluster.call(process ->
                                            new BackupJob(
                                                            process.client(),
                                                            files,
                                                            new Progress(0, this::noticed))
                                                    .run(
                                                            TableSelection.ALL,
                                                            since,
                                                            Optional.empty()));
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
                            return new Backup(manifest, mayLack ? 0 : from, threads.nowMillis());
                        });
        latest = Optional.of(backup.manifest());
        restorable.add(backup);
        return backup;
    }

    /// Takes the application back to one of the backups.
    public boolean restore(Runnable beginJob) {
        if (restorable.isEmpty()) save();
        Backup backup = subject.random.pick(restorable);
        moveOn();
        beginJob.run();
        restoreInPlace(backup);
        if (subject.hasChangedReplicas) subject.declareReplicas(subject.kind.replicas());
        resumeFrom(backup, "after a restore");
        return true;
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
        Manifest past =
                threads.get(
                        "a backup of the past",
                        () ->
                                cluster.call(process ->
                                        new BackupJob(
                                                        process.client(),
                                                        files,
                                                        new Progress(0, notices::add))
                                                .run(
                                                        selection,
                                                        Optional.empty(),
                                                        Optional.of(Instant.ofEpochMilli(at)))));
        for (String notice : notices)
            if (notice.contains("as it is now") || isOmission(notice)) throw new Refusal(notice);
        var backup = new Backup(past, at - CLOCK_MARGIN_MILLIS, at + CLOCK_MARGIN_MILLIS);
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

    private void restoreInPlace(Backup backup) {
        List<SavedTable> saved = backup.manifest().tables();
        List<String> groups = groupsIn(saved);
        subject.perhapsCrashWithin(1_000);
        restore(
                saved.stream()
                        .filter(table -> groups.contains(TableSelection.nameFor(table.groupName())))
                        .toList(),
                true);
    }

    /// Takes a backup. Running the result restores all its tables.
    Runnable saveForRecovery() {
        Backup backup = save();
        return () -> {
            restore(withoutUsers(backup), true);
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

    private void restore(List<SavedTable> tables, boolean replaces) {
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
                        Protocols.REGISTRY);
        threads.retry(
                "a restore",
                () -> {
                    try {
                        cluster.run(client ->
                                RestoreJob.prepare(
                                                client,
                                                files,
                                                tables,
                                                options,
                                                new Progress(0, threads::trace))
                                        .run());
                    } catch (Failure failure) {
                        dropIfAdvised(failure);
                        throw failure;
                    }
                });
    }

    private void dropIfAdvised(Failure failure) {
        Matcher advice = ADVICE_TO_DROP.matcher(failure.why());
        if (!advice.find()) return;
        clients.mirror().tableIsNew();
        cluster.run(client -> client.dropTable(advice.group(1)));
    }

    /// The writes come first, so that they would use the follower's position again.
    private void resumeFrom(Backup backup, String when) {
        // Such a table is read from any replica, which may still lack the restore's writes.
        if (subject.kind.promise() == Kind.Promise.NONE) threads.sleep(Recoveries.SPREAD_MILLIS);
        clients.rewind(backup.fromMillis(), backup.toMillis());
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
        restore(withoutUsers(backup), false);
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
        continuous.backUp();
        // Such a table must equal rows that were read before, and another backup may be due at any
        // time.
        boolean writes = subject.kind.promise() != Kind.Promise.NONE;
        if (writes) moveOn();
        if (subject.tables().stream().allMatch(table -> table.policy().has(Trait.TRANSACTIONS)))
            from = threads.nowMillis();
        continuous.awaitRestorable(threads.nowMillis());
        if (writes) moveOn();
        Moment moment = continuous.lastMoment();
        files = moment.files();
        return new Backup(moment.manifest(), from, threads.nowMillis());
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
