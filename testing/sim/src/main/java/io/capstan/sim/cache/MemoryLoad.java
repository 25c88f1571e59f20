package io.capstan.sim.cache;

import io.capstan.client.ClientOptions;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.replica.MemoryUsage;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Clients put, delete and read the rows of memory tables. Besides the run's faults, single nodes,
/// majorities and all nodes restart.
///
/// Laws
/// 1. A read finds no value that was overwritten or deleted before it, as far as its level says.
/// 2. With `eviction=none`, an acknowledged row is there unless the card allows its loss
///    ([LossWatch]).
/// 3. Rows and old versions stay within their part of `max_bytes`.
/// 4. After the faults, every table takes writes and answers reads.
final class MemoryLoad implements ClientLoad {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final long MILLI = 1_000_000;
    private static final int CLIENTS = 3;
    private static final int OPERATIONS_PER_BURST = 6;

    /// About a dozen such rows fill the evicting table.
    private static final String PADDING = " ".repeat(600);

    private static final List<Consistency> LEVELS =
            List.of(
                    Consistency.LINEARIZABLE,
                    Consistency.LINEARIZABLE,
                    Consistency.CAUSAL,
                    new Consistency.Bounded(Duration.ofSeconds(2)));

    private final ExternalWorkload.Run run;
    private final World world;
    private final Randomness random;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<NumberedKey> keys = new ArrayList<>();
    private final Map<TableId, LossWatch> watches = new TreeMap<>();
    private int pending;
    private boolean stopped;
    private long endNanos;

    MemoryLoad(ExternalWorkload.Run run) {
        this.run = run;
        world = run.world();
        random = new Randomness(run.config().seed()).stream(MemoryPlan.NAME);
        List<NodeId> nodes = world.contacts();
        for (int i = 0; i < Math.min(CLIENTS, run.config().workload().clients()); i++)
            clients.add(
                    new SimClient(
                            world,
                            nodes.size() + 1 + i,
                            i + 1L,
                            nodes,
                            random.stream("client" + i),
                            ClientOptions.DEFAULT));
    }

    @Override
    public void addTable(TableSpec spec, TableId id, Guarantees promised) {
        boolean evicts = MemoryOptions.of(spec.policy()).eviction() != MemoryOptions.Eviction.NONE;
        watches.put(id, new LossWatch(world, id));
        for (int i = 0; i < (evicts ? 30 : 10); i++)
            keys.add(new NumberedKey(id, Bytes.utf8("k" + i), i % clients.size(), evicts));
    }

    @Override
    public void start(long forNanos) {
        endNanos = world.now() + forNanos;
        for (int i = 0; i < run.config().workload().operations(); i += OPERATIONS_PER_BURST)
            after(random.below(forNanos), this::burst);
        boolean majorities = random.nextBoolean();
        for (long at = 0; at < forNanos; at += 10_000 * MILLI)
            after(
                    at + random.below(10_000 * MILLI),
                    () -> restart(majorities && random.chance(0.3)));
        watch();
    }

    private void after(long nanos, Runnable action) {
        world.scheduler().at(world.now() + nanos, action);
    }

    private void restart(boolean majority) {
        if (stopped) return;
        burst();
        List<SimNode> nodes = new ArrayList<>(world.nodes());
        int count = majority ? nodes.size() - random.below(2) : 1;
        for (int i = 0; i < count; i++)
            nodes.remove(random.below(nodes.size()))
                    .crash(FaultKind.CRASH, random.below(30), random.between(MILLI, 500 * MILLI));
    }

    private void watch() {
        SortedMap<Integer, NodeStatus> running = new TreeMap<>();
        for (SimNode node : world.nodes()) {
            node.status().ifPresent(status -> running.put(node.place(), status));
            MemoryUsage used = node.memoryUsage();
            if (used.evictedRows() > 0) run.marks().accept(MemoryPlan.Mark.ROW_EVICTED);
            if (used.rows() + used.oldVersions() > used.reserved() / 8 * 7)
                run.violations()
                        .report(
                                ViolationCollector.REPLICA_INVARIANT,
                                node.name() + " exceeds max_bytes: " + used);
        }
        watches.values().forEach(watch -> watch.look(running));
        after(world.options().replication().electionTimeout().toNanos() / 4, this::watch);
    }

    @Override
    public void burst() {
        for (int i = 0; i < OPERATIONS_PER_BURST / 2 && !stopped; i++) {
            NumberedKey key = random.pick(keys);
            write(key, () -> {});
            read(random.chance(0.5) ? key : random.pick(keys), random.pick(LEVELS));
        }
    }

    @Override
    public void rereadHotKeys() {
        if (!stopped) read(random.pick(keys), Consistency.LINEARIZABLE);
    }

    private void write(NumberedKey key, Runnable then) {
        long number = ++key.issued;
        long begun = world.now();
        boolean deletes = random.chance(0.1);
        if (deletes) key.lastDeletion = number;
        Operation operation =
                deletes
                        ? Requests.delete(key.key)
                        : Requests.put(key.key, Bytes.utf8(number + PADDING));
        submit(
                key.writer,
                key,
                Consistency.LINEARIZABLE,
                operation,
                _ -> {
                    key.raiseFloor(world.now(), number);
                    key.raiseFloorOf(key.writer, number);
                    key.acknowledged = number;
                    key.acknowledgedBeginNanos = begun;
                    key.startsAtAcknowledgement = starts();
                    then.run();
                });
    }

    private int starts() {
        return world.nodes().stream().mapToInt(SimNode::incarnation).sum();
    }

    private void read(NumberedKey key, Consistency level) {
        int session = random.below(clients.size());
        if (random.chance(0.3)) clients.get(session).switchNode();
        long floor =
                switch (level) {
                    case Consistency.Linearizable _ -> key.floorAt(world.now());
                    case Consistency.Bounded(Duration bound) ->
                            key.floorAt(world.now() - bound.toNanos());
                    default -> key.floorOf(session);
                };
        long acknowledged = key.acknowledged;
        long writeBegun = key.acknowledgedBeginNanos;
        submit(
                session,
                key,
                level,
                Requests.get(key.key),
                done -> {
                    List<Row> rows = ((Result.Rows) done.result()).rows();
                    if (!rows.isEmpty())
                        found(
                                key,
                                level,
                                session,
                                floor,
                                Long.parseLong(rows.getFirst().value().utf8().strip()));
                    else if (level instanceof Consistency.Linearizable)
                        missed(key, floor, acknowledged, writeBegun);
                });
    }

    private void found(NumberedKey key, Consistency level, int session, long floor, long number) {
        boolean linearizable = level instanceof Consistency.Linearizable;
        if (number < floor)
            run.violations()
                    .report(
                            linearizable
                                    ? ViolationCollector.LINEARIZABILITY
                                    : ViolationCollector.LEVELS,
                            "a read of "
                                    + key.key
                                    + " in "
                                    + key.table
                                    + " at "
                                    + level
                                    + " found put "
                                    + number
                                    + ", but all before "
                                    + floor
                                    + " were gone");
        if (linearizable) key.raiseFloor(world.now(), number);
        key.raiseFloorOf(session, number);
        if (number == key.acknowledged && starts() > key.startsAtAcknowledgement)
            run.marks().accept(MemoryPlan.Mark.ROW_SURVIVED_A_RESTART);
    }

    /// What was there before the read has vanished, and must not return.
    private void missed(NumberedKey key, long floor, long acknowledged, long writeBegunNanos) {
        if (acknowledged > 0 && floor == acknowledged) key.raiseFloor(world.now(), floor + 1);
        if (key.isEvictable || key.lastDeletion >= acknowledged) return;
        if (Objects.requireNonNull(watches.get(key.table))
                .allowsLossOfWriteBegunAt(writeBegunNanos))
            run.marks().accept(MemoryPlan.Mark.ROW_LOST_WITH_A_MAJORITY);
        else
            run.violations()
                    .report(
                            ViolationCollector.LOST_WRITE,
                            "put "
                                    + acknowledged
                                    + " of "
                                    + key.key
                                    + " in "
                                    + key.table
                                    + " is gone, although a majority always had the rows");
    }

    private void submit(
            int session,
            NumberedKey key,
            Consistency level,
            Operation operation,
            Consumer<Outcome.Done> then) {
        pending++;
        boolean isLast = stopped;
        clients.get(session)
                .submit(
                        key.table,
                        ShardId.NONE,
                        level,
                        operation,
                        isLast ? TIMEOUT.multipliedBy(8) : TIMEOUT,
                        outcome -> {
                            boolean fenced = outcome.toString().contains("lost its rows");
                            if (fenced)
                                run.marks().accept(MemoryPlan.Mark.WRITE_FENCED_AFTER_A_RESET);
                            if (outcome instanceof Outcome.Done done) then.accept(done);
                            else if (isLast && !fenced)
                                run.violations()
                                        .report(
                                                ViolationCollector.LIVENESS,
                                                "after the faults: " + outcome);
                            run.counts()
                                    .transactionEnded(
                                            operation instanceof Query,
                                            outcome instanceof Outcome.Done
                                                    ? ClientOperation.Result.OK
                                                    : ClientOperation.Result.UNKNOWN,
                                            --pending > 0);
                        });
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isDone() {
        return pending == 0 && (stopped || world.now() >= endNanos);
    }

    @Override
    public void readAllKeys(Runnable done) {
        for (NumberedKey key : keys) read(key, Consistency.LINEARIZABLE);
        whenDone(() -> {
            for (NumberedKey key : List.of(keys.getFirst(), keys.getLast()))
                write(key, () -> read(key, Consistency.LINEARIZABLE));
            whenDone(done);
        });
    }

    private void whenDone(Runnable then) {
        if (isDone()) then.run();
        else after(100 * MILLI, () -> whenDone(then));
    }
}
