package io.capstan.sim.workload;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.random.Randomness;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.WorkloadOptions;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;

/// The clients of one run and their bursts of operations.
///
/// Each client has one pending operation at a time. In a burst all clients use the same few keys,
/// so that operations overlap; between bursts they are idle.
public final class Workload implements ClientLoad {
    private static final long MILLI = 1_000_000;
    private static final long MICRO = 1_000;

    /// The share of reads below linearizable on tables that lack that level, or beside such.
    private static final double WEAK_READS_ON_WEAK_TABLES = 0.6;

    /// The share of writes that come in twos, of one row, the second before the first is answered.
    private static final double WRITES_AT_ONCE = 0.2;

    /// A table that clients use, with the guarantees that it really has.
    private record WorkloadTable(TableId id, Guarantees guarantees) {
        boolean has(Trait trait) {
            return guarantees.policy().has(trait);
        }

        boolean linearizable() {
            return has(Trait.LINEARIZABLE);
        }

        boolean replicatedByLog() {
            return has(Trait.ONE_ORDER);
        }
    }

    private final World world;
    private final WorkloadOptions options;
    private final Randomness random;
    private final OperationRunner operations;
    private final SessionMigration migration;
    private final ReplicaCountGenerator replicaCounts;
    private boolean namesReplicaCounts = true;
    private IntFunction<String> keyName = number -> "k" + number;
    private final Map<String, WorkloadTable> tables = new TreeMap<>();
    private final List<String> tableNames = new ArrayList<>();
    private final int[] remaining;
    private final List<List<String>> hotKeys = new ArrayList<>();
    private final boolean[] rereading;
    private List<String> latestHotKeys = List.of();
    private long startNanos;
    private long durationNanos = 1;
    private long started;
    private long finished;
    private boolean stopped;

    public Workload(
            World world,
            WorkloadOptions options,
            Randomness random,
            List<SimClient> clients,
            List<SimClient> readers,
            List<OperationObserver> watches) {
        this.world = world;
        this.options = options;
        this.random = random;
        Duration deadline = Duration.ofMillis(options.deadlineMillis());
        ReadAfterWrite readAfterWrite =
                new ReadAfterWrite(clients.size(), readers.size(), random, this::readAfterWrite);
        List<SimClient> everybody = new ArrayList<>(clients);
        everybody.addAll(readers);
        List<OperationObserver> everyWatch = new ArrayList<>(watches);
        everyWatch.add(readAfterWrite);
        this.operations =
                new OperationRunner(
                        world, everybody, everyWatch, deadline, options.valueBytes(), random);
        this.migration = new SessionMigration(world, clients, options.migrating(), random);
        this.replicaCounts = new ReplicaCountGenerator(random);
        this.remaining = new int[clients.size()];
        this.rereading = new boolean[clients.size()];
        for (int i = 0; i < remaining.length; i++) hotKeys.add(List.of());
    }

    /// What a named number guarantees depends on the policy, so runs that alter tables name none.
    public void useOnlyTableQuorums() {
        namesReplicaCounts = false;
    }

    /// Puts the keys into partitions of a directory table, two in each.
    public void usePartitionedKeys() {
        keyName = number -> "p" + number / 2 + "/k" + number;
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        operations.tableAdded(table.name(), promised);
        WorkloadTable served = new WorkloadTable(id, table.guarantees());
        if (tables.put(table.name(), served) == null) tableNames.add(table.name());
    }

    @Override
    public void start(long forNanos) {
        startNanos = world.now();
        durationNanos = forNanos;
        world.setClientsWaiting(() -> started > finished);
        world.scheduler().at(world.now() + MILLI, this::scheduledBurst);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isDone() {
        return (stopped || started >= options.operations()) && started == finished;
    }

    /// A regular burst. It is left out if other bursts have already used up the operations planned
    /// for this time.
    private void scheduledBurst() {
        if (stopped || started >= options.operations()) return;
        long due = options.operations() * (world.now() - startNanos) / durationNanos;
        if (started <= due) burst();
        long gap = options.burstGapMillis() * MILLI;
        world.scheduler()
                .at(world.now() + gap / 4 + random.below(gap * 3 / 2), this::scheduledBurst);
    }

    /// Every third burst leaves some clients out, because a client without requests does not learn
    /// of changes either.
    @Override
    public void burst() {
        if (stopped || tableNames.isEmpty() || started >= options.operations()) return;
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < options.hotKeys(); i++)
            keys.add(random.pick(tableNames) + "/" + keyName.apply(random.below(options.keys())));
        latestHotKeys = keys;
        double busy = random.chance(0.3) ? 0.5 : 1;
        for (int client = 0; client < remaining.length; client++) {
            if (!random.chance(busy)) continue;
            hotKeys.set(client, keys);
            rereading[client] = false;
            boolean idle = remaining[client] == 0;
            remaining[client] = 1 + random.below(options.maxOperationsPerBurst());
            if (idle) scheduleNext(client);
        }
    }

    @Override
    public Optional<HotKey> hotKey(Randomness choice) {
        if (latestHotKeys.isEmpty()) return Optional.empty();
        String place = choice.pick(latestHotKeys);
        return Optional.of(
                new HotKey(
                        tableOf(place).id(), Bytes.utf8(place.substring(place.indexOf('/') + 1))));
    }

    @Override
    public void rereadHotKeys() {
        if (stopped || latestHotKeys.isEmpty()) return;
        for (int client = 0; client < remaining.length; client++) {
            if (remaining[client] > 0 || !random.chance(0.5)) continue;
            hotKeys.set(client, latestHotKeys);
            rereading[client] = true;
            remaining[client] = 1;
            scheduleNext(client);
        }
    }

    /// Sends the read of a reader that follows a write; `done` runs after its result. Returns false
    /// if no more operations are accepted.
    private boolean readAfterWrite(int reader, ClientOperation written, Runnable done) {
        if (stopped || started >= options.operations()) return false;
        started++;
        submit(
                reader,
                ClientOperation.Kind.GET,
                written.tableAndKey(),
                levelAfterWrite(written.tableAndKey()),
                ReplicaCount.AS_TABLE,
                () -> {
                    finished++;
                    done.run();
                });
        return true;
    }

    private void scheduleNext(int client) {
        long soon = random.below(3_000) * MICRO;
        world.scheduler().at(world.now() + soon, () -> submitNext(client));
    }

    private void submitNext(int client) {
        if (stopped || started >= options.operations()) return;
        String place = random.pick(hotKeys.get(client));
        ClientOperation.Kind drawn =
                rereading[client] ? ClientOperation.Kind.GET : kind(random.nextDouble());
        boolean conditional = tableOf(place).guarantees().policy().supportsConditions();
        ClientOperation.Kind kind =
                drawn == ClientOperation.Kind.CAS && !conditional
                        ? ClientOperation.Kind.PUT
                        : drawn;
        started++;
        migration.operationStarted(client);
        if (kind == ClientOperation.Kind.PUT && random.chance(WRITES_AT_ONCE)) {
            submitTwoWrites(client, place);
            return;
        }
        submit(
                client,
                kind,
                place,
                level(kind, place),
                replicaCount(kind, place),
                () -> operationFinished(client, place));
    }

    /// As programs do that write many rows without waiting for each.
    private void submitTwoWrites(int client, String place) {
        int slash = place.indexOf('/');
        String table = place.substring(0, slash);
        operations.submitTwoWrites(
                client,
                table,
                tableOf(place).id(),
                place.substring(slash + 1),
                strongestLevel(place),
                replicaCount(ClientOperation.Kind.PUT, place),
                () -> operationFinished(client, place));
    }

    private void submit(
            int client,
            ClientOperation.Kind kind,
            String place,
            Consistency level,
            ReplicaCount replies,
            Runnable done) {
        int slash = place.indexOf('/');
        String table = place.substring(0, slash);
        TableId id = tableOf(place).id();
        operations.submit(
                client, kind, table, id, place.substring(slash + 1), level, replies, done);
    }

    private WorkloadTable tableOf(String place) {
        String table = place.substring(0, place.indexOf('/'));
        return Objects.requireNonNull(tables.get(table), "unknown table");
    }

    /// Only some tables let requests name a number of replicas, and runs with a fixed level are
    /// only about that level.
    private ReplicaCount replicaCount(ClientOperation.Kind kind, String place) {
        boolean fixed = !tableOf(place).has(Trait.REQUEST_QUORUMS) || options.level().isPresent();
        return fixed || !namesReplicaCounts
                ? ReplicaCount.AS_TABLE
                : replicaCounts.generate(kind == ClientOperation.Kind.GET);
    }

    /// The strongest level that the table supports.
    private Consistency strongestLevel(String place) {
        return tableOf(place).linearizable() ? Consistency.LINEARIZABLE : Consistency.EVENTUAL;
    }

    /// The level of a read that follows a write.
    private Consistency levelAfterWrite(String place) {
        return options.level().orElseGet(() -> strongestLevel(place));
    }

    private ClientOperation.Kind kind(double draw) {
        if (draw < options.reads()) return ClientOperation.Kind.GET;
        if (draw < options.reads() + options.cas()) return ClientOperation.Kind.CAS;
        if (draw < options.reads() + options.cas() + options.deletes())
            return ClientOperation.Kind.DELETE;
        return ClientOperation.Kind.PUT;
    }

    private void operationFinished(int client, String place) {
        finished++;
        if (migration.migrateIfDue(client) && !stopped) {
            readAfterMigration(client, place);
            return;
        }
        if (--remaining[client] > 0) scheduleNext(client);
    }

    /// Reads the same key again through the client's new node.
    private void readAfterMigration(int client, String place) {
        started++;
        submit(
                client,
                ClientOperation.Kind.GET,
                place,
                options.level().orElseGet(migration::level),
                ReplicaCount.AS_TABLE,
                () -> operationFinished(client, place));
    }

    private Consistency level(ClientOperation.Kind kind, String place) {
        if (kind == ClientOperation.Kind.GET && options.level().isPresent())
            return options.level().get();
        boolean ordered = tableOf(place).linearizable();
        double weak = ordered && !isMixed() ? options.weakReads() : WEAK_READS_ON_WEAK_TABLES;
        if (kind != ClientOperation.Kind.GET || !random.chance(weak)) return strongestLevel(place);
        Consistency level = weakLevel();
        return tableOf(place).guarantees().supports(level) ? level : strongestLevel(place);
    }

    private Consistency weakLevel() {
        return switch (random.below(5)) {
            case 0 -> Consistency.EVENTUAL;
            case 1 -> Consistency.READ_YOUR_WRITES;
            case 2 -> Consistency.MONOTONIC_READS;
            case 3 -> Consistency.CAUSAL;
            default -> new Consistency.Bounded(Duration.ofMillis(random.between(500, 4_000)));
        };
    }

    /// Whether there are both tables with a log and tables that merge writes.
    private boolean isMixed() {
        long logged = tables.values().stream().filter(WorkloadTable::replicatedByLog).count();
        return logged > 0 && logged < tables.size();
    }

    @Override
    public void readAllKeys(Runnable done) {
        operations.replicasConverged();
        List<String> places = new ArrayList<>(operations.keys());
        started += places.size();
        readNext(places, 0, done);
    }

    private void readNext(List<String> places, int at, Runnable done) {
        if (at == places.size()) {
            done.run();
            return;
        }
        submit(
                at % remaining.length,
                ClientOperation.Kind.GET,
                places.get(at),
                strongestLevel(places.get(at)),
                tableOf(places.get(at)).linearizable()
                                || !tableOf(places.get(at)).has(Trait.REQUEST_QUORUMS)
                        ? ReplicaCount.AS_TABLE
                        : ReplicaCount.ALL,
                () -> {
                    finished++;
                    readNext(places, at + 1, done);
                });
    }
}
