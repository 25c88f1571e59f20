package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.BackupEnd;
import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.BackupWriter;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.DataFile;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.ClientRuntime;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Shares the first pass of a [BackupJob]: each shard is a part. Those of a manual backup are saved
/// by several threads of the command, those of a scheduled one by the nodes of their replicas. The
/// coordinator saves its own parts, and then the others' from the last one backwards. So it needs
/// to know of no failure, and a slow node delays nothing.
///
/// What a part lacks after a failure is left to the job, which knows of gaps and further passes.
///
/// Another coordinator can [resume][#resume] the backup, although the first may still live. Either
/// may write the manifest, so once a backup is resumed, nobody deletes its data files.
public final class SharedBackup {
    /// The other nodes have so long to learn of the plan before their parts are taken.
    private static final Duration HEAD_START = Duration.ofSeconds(3);

    /// A manual backup that fails with less in its folder is not worth resuming, and is deleted.
    private static final long MIN_KEPT_BYTES = 1 << 20;

    private static final String RESUMED = "/resumed-";
    private static final String ENDING = "/ending-";

    /// A part, and what is saved of it.
    record Piece(BackupPlan.Part part, BackupPlan.Receipt saved) {}

    private final PartWriter writer;
    private final BackupLocation target;
    private final ClientRuntime runtime;
    private final Consumer<String> announce;
    private final Bytes origin;

    /// Null for a scheduled backup.
    private final @Nullable CommandThreads threads;

    private final Map<Integer, BackupPlan.Receipt> receipts = new ConcurrentSkipListMap<>();
    private final Set<TableId> failed = new ConcurrentSkipListSet<>();
    private final Set<String> setbacks = new ConcurrentSkipListSet<>();
    private @Nullable BackupPlan plan;
    private boolean isResumed;
    private List<String> allSeries = List.of(BackupPlan.OWN, BackupPlan.TAKEN);
    private String takenSeries = BackupPlan.TAKEN;
    private boolean hasSaved;

    /// For a scheduled backup that cannot be resumed.
    public SharedBackup(PartWriter writer, Consumer<String> announce) {
        this(writer, announce, Bytes.EMPTY);
    }

    /// `announce` tells the other nodes the id of the backup. See [BackupPlan] for `origin`.
    public SharedBackup(PartWriter writer, Consumer<String> announce, Bytes origin) {
        this(writer, announce, origin, null);
    }

    /// With `threads` the backup is a manual one.
    SharedBackup(
            PartWriter writer,
            Consumer<String> announce,
            Bytes origin,
            @Nullable CommandThreads threads) {
        this.writer = writer;
        this.announce = announce;
        this.origin = origin;
        this.threads = threads;
        target = writer.target();
        runtime = writer.client().runtime();
    }

    boolean isScheduled() {
        return threads == null;
    }

    /// How many nodes have saved parts.
    public int writers() {
        return (int)
                Math.max(
                        1,
                        receipts.values().stream()
                                .map(BackupPlan.Receipt::node)
                                .distinct()
                                .count());
    }

    /// Makes the job go on with this interrupted backup, or returns why it cannot.
    public Optional<String> resume(BackupPlan interrupted) {
        if (origin.isEmpty() || !origin.equals(interrupted.origin()))
            return Optional.of("it was begun with other options");
        List<String> earlier = seriesOf(interrupted);
        Optional<String> obstacle = obstacleTo(interrupted, earlier);
        if (obstacle.isPresent()) return obstacle;
        String token = Long.toHexString(runtime.randomLong());
        target.write(interrupted.id() + RESUMED + token, new byte[1]);
        // The first coordinator ends the backup before it looks for that file.
        if (endersOf(interrupted) > 0
                || interrupted.hasEnded(target)
                || target.exists(new BackupEnd(target, interrupted.id()).fileName()))
            return Optional.of("it has ended meanwhile");
        plan = interrupted;
        isResumed = true;
        takenSeries = seriesOfCoordinator(token);
        allSeries = Stream.concat(earlier.stream(), Stream.of(takenSeries)).toList();
        return Optional.empty();
    }

    /// Those of the parts' nodes, and of all coordinators so far.
    private List<String> seriesOf(BackupPlan interrupted) {
        String prefix = interrupted.id() + RESUMED;
        return Stream.concat(
                        allSeries.stream(),
                        target.files(interrupted.id()).stream()
                                .filter(name -> name.startsWith(prefix))
                                .map(name -> seriesOfCoordinator(name.substring(prefix.length()))))
                .toList();
    }

    private static String seriesOfCoordinator(String token) {
        return BackupPlan.TAKEN + "-" + token;
    }

    private Optional<String> obstacleTo(BackupPlan interrupted, List<String> series) {
        Map<TableId, String> present = new TreeMap<>();
        writer.client().tables().forEach(table -> present.put(table.id(), table.name()));
        var snapshot = new Snapshot(writer.client(), interrupted.time());
        for (BackupPlan.Part part : interrupted.parts()) {
            TableEntry table = part.table();
            if (!table.name().equals(present.get(table.id())))
                return Optional.of("table " + table.name() + " was dropped, renamed or replaced");
            if (snapshot.isPointInTime(table)
                    && !snapshot.hasVersions(table, part.range().from())
                    && !writer.savedOf(interrupted, part, series).isComplete())
                return Optional.of(
                        "table " + table.name() + " no longer has the versions of its time");
        }
        return Optional.empty();
    }

    /// That of the backup that it resumes.
    Optional<Snapshot> resumedSnapshot(boolean isTimeChosen) {
        return Optional.ofNullable(plan)
                .map(its -> new Snapshot(writer.client(), its.tables(), its.time(), isTimeChosen));
    }

    /// The plan has no place for what the snapshot lacks, so only a whole one can be resumed.
    BackupWriter begin(Snapshot snapshot, boolean hasAllTables) {
        if (plan != null) return new BackupWriter(target, plan.id(), runtime.randomLong() >>> 4);
        plan =
                new BackupPlan(
                        new Backups(target).nextId(snapshot.time(), runtime.randomLong()),
                        snapshot.time(),
                        writer.self(),
                        divide(snapshot.tables()),
                        !isScheduled(),
                        hasAllTables && snapshot.inconsistency().isEmpty() ? origin : Bytes.EMPTY);
        plan.write(target);
        return new BackupWriter(target, plan.id(), 0);
    }

    private BackupPlan plan() {
        return Objects.requireNonNull(plan);
    }

    /// Only the starts of shards count, so the parts cover all keys once, whatever splits
    /// meanwhile.
    private List<BackupPlan.Part> divide(List<TableEntry> tables) {
        List<ShardDescriptor> shards = writer.client().shards();
        Map<NodeId, Integer> load = new TreeMap<>();
        List<BackupPlan.Part> parts = new ArrayList<>();
        for (TableEntry table : tables) {
            var starts = new TreeMap<Bytes, NodeId>(Map.of(Bytes.EMPTY, writer.self()));
            for (ShardDescriptor shard : shards) {
                if (!shard.table().equals(table.id())) continue;
                NodeId node =
                        shard.holders().stream()
                                .map(Member::node)
                                .min(Comparator.comparing(each -> load.getOrDefault(each, 0)))
                                .orElse(writer.self());
                load.merge(node, 1, Integer::sum);
                starts.put(shard.range().from(), node);
            }
            starts.forEach((from, node) ->
                    parts.add(
                            new BackupPlan.Part(
                                    parts.size(),
                                    table,
                                    new KeyRange(
                                            from,
                                            Objects.requireNonNullElse(
                                                    starts.higherKey(from), Bytes.EMPTY)),
                                    node)));
        }
        return parts;
    }

    /// The parts of each table by its name, in their order; none in a later pass.
    Map<String, List<Piece>> saveOnce(Snapshot snapshot) {
        Map<String, List<Piece>> pieces = new TreeMap<>();
        if (hasSaved) return pieces;
        hasSaved = true;
        announce.accept(plan().id());
        writer.progress().begin(step(), "rows");
        if (threads == null) saveAsCoordinator(snapshot);
        else saveOnThreads(threads, snapshot);
        requireUnfinished();
        for (BackupPlan.Part part : plan().parts()) {
            BackupPlan.Receipt saved = receipts.get(part.number());
            pieces.computeIfAbsent(part.table().name(), _ -> new ArrayList<>())
                    .add(
                            new Piece(
                                    part,
                                    saved != null
                                            ? saved
                                            : writer.savedOf(plan(), part, allSeries)));
        }
        return pieces;
    }

    /// Nobody else saves the parts of the first coordinator.
    private void saveAsCoordinator(Snapshot snapshot) {
        long startNanos = runtime.monotonicNanos();
        List<BackupPlan.Part> parts = plan().parts();
        for (BackupPlan.Part part : parts)
            if (part.node().equals(plan().coordinator())) save(part, snapshot, startNanos);
        long headStartNanos = startNanos + HEAD_START.toNanos() - runtime.monotonicNanos();
        if (receipts.size() < parts.size())
            runtime.sleep(Duration.ofNanos(Math.max(0, headStartNanos)));
        parts.reversed().forEach(part -> save(part, snapshot, startNanos));
    }

    private void saveOnThreads(CommandThreads given, Snapshot snapshot) {
        long startNanos = runtime.monotonicNanos();
        new ParallelWork(given, runtime)
                .run(
                        plan().parts(),
                        given.partsAtOnce(1),
                        part -> save(part, snapshot, startNanos));
    }

    private void save(BackupPlan.Part part, Snapshot snapshot, long startNanos) {
        if (receipts.containsKey(part.number()) || failed.contains(part.table().id())) return;
        boolean isTaken = isResumed || (isScheduled() && !part.node().equals(writer.self()));
        writer.save(
                        plan(),
                        part,
                        isTaken ? takenSeries : BackupPlan.OWN,
                        allSeries,
                        startNanos,
                        setbacks::add)
                .ifPresentOrElse(
                        receipt -> receipts.put(part.number(), receipt),
                        () -> giveUp(part.table(), snapshot));
        writer.progress().rename(step());
    }

    /// Says why parts had to be saved a second way. A backup that fails has its own reason.
    void reportSetbacks() {
        setbacks.forEach(writer.progress()::notice);
    }

    private String step() {
        return "saving, " + receipts.size() + " of " + plan().parts().size() + " shards done";
    }

    /// Each table that is read from all replicas would wait for the same silent node again.
    private void giveUp(TableEntry table, Snapshot snapshot) {
        failed.add(table.id());
        if (snapshot.isPointInTime(table)) return;
        for (TableEntry other : snapshot.tables())
            if (!snapshot.isPointInTime(other)) failed.add(other.id());
    }

    private void requireUnfinished() {
        if (plan().hasEnded(target)) throw takenOver();
    }

    private BackupException takenOver() {
        return new BackupException(
                "backup %s was completed or deleted by somebody else", plan().id());
    }

    /// A displaced runner may still be writing the backup's last files when its successor comes to
    /// them. So each says that it is ending, and goes on only if nobody else has said so.
    private void claimEnd() {
        if (plan().origin().isEmpty()) return;
        target.write(plan().id() + ENDING + Long.toHexString(runtime.randomLong()), new byte[1]);
        if (endersOf(plan()) > 1) throw takenOver();
    }

    private long endersOf(BackupPlan backup) {
        return target.files(backup.id()).stream().filter(name -> name.contains(ENDING)).count();
    }

    Manifest complete(Manifest backup, Snapshot snapshot) {
        Set<String> present = new TreeSet<>(target.files(backup.id()));
        for (DataFile file : backup.files())
            if (!present.contains(file.name()))
                throw new BackupException("%s has vanished from %s", file.name(), target);
        if (isScheduled()) claimEnd();
        requireUnfinished();
        return isScheduled() ? asScheduled(backup, snapshot) : backup;
    }

    private Manifest asScheduled(Manifest backup, Snapshot snapshot) {
        new BackupEnd(target, backup.id()).write(Snapshot.clusterTime(writer.client()));
        Map<String, TableId> ids = new TreeMap<>();
        Set<Gap> gaps = new LinkedHashSet<>(backup.gaps());
        for (TableEntry table : snapshot.tables()) {
            ids.put(table.name(), table.id());
            String group = TableSelection.nameFor(table);
            if (backup.table(table.name()).isEmpty())
                gaps.add(
                        new Gap(
                                group,
                                true,
                                group + " is left out, because it was in the middle of a restore"));
        }
        return new Manifest(
                backup.id(),
                backup.time(),
                backup.tables(),
                List.copyOf(gaps),
                backup.settings(),
                Optional.of(ids));
    }

    /// The receipts, and the parts that were saved twice.
    void deleteUnusedFiles(Manifest backup) {
        Set<String> used = new TreeSet<>(Backups.manifestNames(backup.id()));
        backup.files().forEach(file -> used.add(file.name()));
        if (isScheduled()) used.add(plan().fileName());
        used.add(new BackupEnd(target, backup.id()).fileName());
        deleteAllBut(used);
    }

    private void deleteAllBut(Set<String> used) {
        try {
            List<String> all = target.files(plan().id());
            boolean wasResumed = all.stream().anyMatch(name -> name.contains(RESUMED));
            for (String name : all)
                if (!used.contains(name)
                        && !(wasResumed && (DataFile.isName(name) || name.contains(RESUMED))))
                    target.delete(name);
        } catch (BackupException _) {
            // No backup depends on it. Retention reports a target that refuses deletions.
        }
    }

    /// Whether the backup, which has just failed, stays for somebody to resume it.
    boolean staysAfterFailure() {
        if (plan == null || plan.origin().isEmpty()) return false;
        try {
            return isScheduled() || isResumed || target.sizeBytes(plan.id()) >= MIN_KEPT_BYTES;
        } catch (BackupException _) {
            return true; // Nothing could be deleted either.
        }
    }

    /// Ends a manual backup that has failed.
    void abandon() {
        if (plan == null) return;
        try {
            if (staysAfterFailure()) {
                writer.progress()
                        .notice(
                                "to keep what is saved, run the command soon with --resume "
                                        + plan.id());
            } else if (!plan.hasEnded(target)) {
                target.delete(plan.fileName());
                deleteAllBut(new TreeSet<>(Backups.manifestNames(plan.id())));
            }
        } catch (BackupException _) {
            // It stays incomplete, and the caller reports the first failure.
        }
    }
}
