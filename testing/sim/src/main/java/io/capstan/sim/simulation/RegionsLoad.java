package io.capstan.sim.simulation;

import io.capstan.client.ClientOptions;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Locality;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Result;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.RegionsPlan.Mark;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One client per region writes each key once at `local_majority`, and reads it through changing
/// nodes of that region. Besides the run's faults, regions are cut off and replicas move.
///
/// Laws
/// 1. A read finds every write that was acknowledged in its region before it began.
/// 2. Its receipt names only nodes of that region.
/// 3. After the faults, each region is cut off from the others. It still answers all reads and
///    writes, unless it has no replica of the shard.
final class RegionsLoad implements ClientLoad {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long SECOND = 1_000 * FaultActions.MILLI;

    /// Each write is read twice.
    private static final int OPERATIONS_PER_WRITE = 3;

    /// A founder's id is the number of its place.
    private record Region(List<NodeId> nodes, SimClient client, List<Write> acknowledged) {
        List<Integer> places() {
            return nodes.stream().map(node -> (int) node.value()).toList();
        }
    }

    private record Write(Bytes key, List<NodeId> holders) {}

    private final ExternalWorkload.Run run;
    private final World world;
    private final ClusterAdmin admin;
    private final FaultActions actions;
    private final Randomness random;
    private final List<Region> regions = new ArrayList<>();
    private TableId table = TableId.SYSTEM;
    private int keys;
    private int pending;
    private boolean stopped;
    private boolean isolated;
    private long endNanos;

    RegionsLoad(ExternalWorkload.Run run, ClusterAdmin admin) {
        this.run = run;
        this.admin = admin;
        world = run.world();
        actions = new FaultActions(world, this, () -> stopped);
        random = new Randomness(run.config().seed()).stream(RegionsPlan.NAME);
        int count = random.chance(0.7) ? 2 : 3;
        world.setLocalities(place -> new Locality("r" + place % count, ""));
        for (int i = 0; i < count; i++) regions.add(region(i, count));
    }

    private Region region(int index, int count) {
        int size = run.config().nodes();
        List<NodeId> nodes =
                IntStream.rangeClosed(1, size)
                        .filter(place -> place % count == index)
                        .mapToObj(NodeId::new)
                        .toList();
        Randomness own = random.stream("client" + index);
        var client =
                new SimClient(
                        world, size + 1 + index, index + 1L, nodes, own, ClientOptions.DEFAULT);
        return new Region(nodes, client, new ArrayList<>());
    }

    @Override
    public void addTable(TableSpec spec, TableId id, Guarantees promised) {
        table = id;
    }

    @Override
    public void start(long forNanos) {
        endNanos = world.now() + forNanos;
        int writes = run.config().workload().operations() / OPERATIONS_PER_WRITE;
        for (int i = 0; i < writes; i += regions.size())
            actions.after(random.below(forNanos), this::burst);
        for (long at = 0; at < forNanos; at += SECOND) actions.after(at, this::disturb);
    }

    private void disturb() {
        if (random.chance(0.1))
            actions.partition(random.pick(regions).places(), random.between(SECOND, 4 * SECOND));
        if (random.chance(0.5)) admin.readCatalog(this::moveReplica);
    }

    private void moveReplica(boolean catalogIsRead) {
        if (stopped || !catalogIsRead) return;
        var shard = random.pick(admin.catalog().shards());
        if (!shard.table().equals(table)) return;
        world.nodes().stream()
                .filter(node -> !shard.holdsRowsOn(node.id()))
                .findFirst()
                .ifPresent(free -> admin.moveReplica(shard, free.id(), random.below(1_000)));
    }

    @Override
    public void burst() {
        if (stopped) return;
        rereadHotKeys();
        for (Region region : regions) write(region, written -> read(region, written));
    }

    @Override
    public void rereadHotKeys() {
        for (Region region : regions) {
            List<Write> all = region.acknowledged;
            if (stopped || all.isEmpty()) continue;
            read(region, all.get(all.size() - 1 - random.below(Math.min(all.size(), 8))));
        }
    }

    private void write(Region region, Consumer<Write> then) {
        Bytes key = Bytes.utf8("k" + ++keys);
        submit(
                region,
                Requests.put(key, key),
                done -> {
                    Write write = new Write(key, done.evidence().answered());
                    region.acknowledged.add(write);
                    then.accept(write);
                });
    }

    private void read(Region region, Write write) {
        if (!isolated && random.chance(0.7)) region.client.switchNode();
        submit(region, Requests.get(write.key), done -> check(region, write, done));
    }

    private void check(Region region, Write write, Outcome.Done read) {
        ReplicaEvidence receipt = read.evidence();
        if (isolated) run.marks().accept(Mark.READ_IN_AN_ISOLATED_REGION);
        if (!write.holders.containsAll(receipt.answered()))
            run.marks().accept(Mark.READ_FROM_OTHER_REPLICAS);
        String what = "a read of " + write.key + " in the region of " + region.nodes;
        if (read.result() instanceof Result.Rows found && found.rows().isEmpty())
            run.violations()
                    .report(
                            ViolationCollector.LEVELS,
                            what
                                    + " missed the write that "
                                    + write.holders
                                    + " had acknowledged there: "
                                    + receipt);
        if (!Stream.concat(receipt.answered().stream(), receipt.silent().stream())
                .allMatch(region.nodes::contains))
            run.violations().report(ViolationCollector.LEVELS, what + " left it: " + receipt);
    }

    private void submit(Region region, Operation operation, Consumer<Outcome.Done> then) {
        pending++;
        region.client.submit(
                table,
                ShardId.NONE,
                Consistency.EVENTUAL,
                operation,
                TIMEOUT,
                outcome -> {
                    if (outcome instanceof Outcome.Done done) then.accept(done);
                    else failed(region, outcome);
                    run.counts()
                            .transactionEnded(
                                    operation instanceof Query,
                                    outcome instanceof Outcome.Done
                                            ? ClientOperation.Result.OK
                                            : ClientOperation.Result.UNKNOWN,
                                    --pending > 0);
                });
    }

    private void failed(Region region, NodeOutcome outcome) {
        if (outcome instanceof Refusal refused && refused.code() == ErrorCode.LEVEL_UNAVAILABLE)
            run.marks().accept(Mark.REGION_WITHOUT_A_REPLICA);
        else if (isolated)
            run.violations()
                    .report(
                            ViolationCollector.LIVENESS,
                            "the region of " + region.nodes + " needs the others: " + outcome);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isDone() {
        return pending == 0 && (stopped || world.now() >= endNanos);
    }

    /// Begins once every node has had time to fetch the catalog.
    @Override
    public void readAllKeys(Runnable done) {
        world.scheduler().at(world.now() + 3 * SECOND, () -> readInIsolation(done));
    }

    private void readInIsolation(Runnable done) {
        isolated = true;
        List<Runnable> cuts = new ArrayList<>();
        for (Region region : regions)
            cuts.add(actions.partitionUntilEnded(region.places(), 1_000 * SECOND));
        for (Region region : regions) {
            List.copyOf(region.acknowledged).forEach(write -> read(region, write));
            write(region, written -> read(region, written));
        }
        whenDone(() -> {
            cuts.forEach(Runnable::run);
            admin.readCatalog(_ -> done.run());
        });
    }

    private void whenDone(Runnable then) {
        if (isDone()) then.run();
        else admin.runLater(() -> whenDone(then));
    }
}
