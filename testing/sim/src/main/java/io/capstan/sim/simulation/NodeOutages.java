package io.capstan.sim.simulation;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.Job;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.DrainJob;
import io.capstan.node.control.job.HealJob;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.job.NodeStates;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.HealingPlan.Mark;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.List;
import java.util.Optional;

/// An operator of a cluster that heals after a second. During the faults it cuts nodes off, drains
/// them, moves replicas, and pauses and cancels jobs at random. Afterwards it cuts one more node
/// off until the cluster has healed it or asks for a decision, or else the run violates `liveness`.
///
/// Laws: no two unfinished jobs name one shard, and in the end each shard has as many voters as its
/// table's policy says, and no other member.
final class NodeOutages {
    private static final long SECOND = 1_000 * FaultActions.MILLI;

    private enum Phase {
        FAULTS,
        SETTLING,
        LAST_OUTAGE,
        RETURNING,
        DONE
    }

    private final ExternalWorkload.Run run;
    private final World world;
    private final ClusterAdmin admin;
    private final HealingLoad load;
    private final FaultActions actions;
    private final boolean writesAtOne;
    private final Randomness random;
    private Phase phase = Phase.FAULTS;
    private long outageEndNanos;
    private Runnable endOutage = () -> {};
    private long lastJobBeforeOutage;

    /// `writesAtOne`: whether a node that is cut off may come to hold the only copy of a write.
    NodeOutages(
            ExternalWorkload.Run run,
            ClusterAdmin admin,
            HealingLoad load,
            boolean writesAtOne,
            Randomness random) {
        this.run = run;
        world = run.world();
        this.admin = admin;
        this.load = load;
        actions = new FaultActions(world, load, () -> false);
        this.writesAtOne = writesAtOne;
        this.random = random;
    }

    void start() {
        Query all = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, Bytes.EMPTY);
        admin.submit(
                TableId.SYSTEM,
                ShardId.SYSTEM,
                all,
                result -> {
                    if (result.orElse(null) instanceof Result.Rows rows) step(catalogOf(rows));
                    if (phase != Phase.DONE) admin.runLater(this::start);
                });
    }

    void stop() {
        phase = Phase.SETTLING;
    }

    boolean isDone() {
        return phase == Phase.DONE;
    }

    private static Catalog catalogOf(Result.Rows rows) {
        Catalog catalog = new Catalog();
        for (Row row : rows.rows()) catalog.update(row.key(), Optional.of(row.value()), 1);
        return catalog;
    }

    private void step(Catalog catalog) {
        List<ShardId> named =
                Jobs.unfinished(catalog).stream().flatMap(job -> job.shards().stream()).toList();
        if (named.stream().distinct().count() < named.size())
            report("two jobs change one shard: " + Jobs.unfinished(catalog));
        Jobs.all(catalog).forEach(this::mark);
        if (!ClusterSettings.of(catalog.rows()).healing()) {
            request(
                    new AdminOperation.ChangeSettings(
                            CampaignOverrides.parseOptions(
                                    "healing=on,node.replace_after=1s,healing.trust_write_quorum="
                                            + (writesAtOne ? "off" : "on"))));
            return;
        }
        switch (phase) {
            case FAULTS -> disturb(catalog);
            case SETTLING -> {
                if (settle(catalog)) beginLastOutage(catalog);
            }
            case LAST_OUTAGE -> awaitHealing(catalog);
            case RETURNING -> {
                if (settle(catalog)) finish(catalog);
            }
            case DONE -> {}
        }
    }

    private void disturb(Catalog catalog) {
        SimNode node = random.pick(world.nodes());
        if (world.now() >= outageEndNanos && random.chance(0.1)) {
            cutOff(node, random.between(4, 12) * SECOND);
            if (writesAtOne) replaceLeaderlessReplicas(catalog, node.id());
        }
        ShardDescriptor shard = random.pick(List.copyOf(catalog.shards()));
        List<Job> jobs = Jobs.unfinished(catalog);
        if (!jobs.isEmpty() && random.chance(0.3))
            request(
                    new ControlJob(
                            random.pick(jobs).id(),
                            random.pick(List.of(ControlJob.Action.values()))));
        else if (random.chance(0.3))
            request(
                    new AdminOperation.MoveReplica(
                            shard.shard(), random.pick(shard.members()).node(), node.id()));
        else if (random.chance(0.1)) request(new AdminOperation.DrainNode(node.id()));
        else if (random.chance(0.2)) request(new AdminOperation.UndrainNode(node.id()));
    }

    /// Without a job, so that no runner takes the change back before the new replica acts.
    private void replaceLeaderlessReplicas(Catalog catalog, NodeId node) {
        for (ShardDescriptor shard : NodeStates.shardsOn(catalog, node)) {
            List<NodeId> free =
                    NodeStates.takers(catalog).stream()
                            .filter(other -> shard.replicaOn(other).isEmpty())
                            .toList();
            if (!catalog.lacks(shard, Trait.ONE_ORDER)
                    || shard.configuration().isJoint()
                    || free.isEmpty()) continue;
            admin.replaceVoter(shard, shard.replicaOn(node).orElseThrow(), random.pick(free));
        }
    }

    private void cutOff(SimNode node, long nanos) {
        outageEndNanos = world.now() + nanos;
        endOutage = actions.partitionUntilEnded(List.of(node.place()), nanos);
        load.writeThroughEveryNode(world.nodes().size());
    }

    /// Takes back what would keep jobs waiting, and returns whether all have ended.
    private boolean settle(Catalog catalog) {
        List<Job> jobs = Jobs.unfinished(catalog);
        for (Job job : jobs)
            if (job.state() == Job.State.PAUSED)
                request(new ControlJob(job.id(), ControlJob.Action.RESUME));
        NodeStates.drained(catalog).forEach(node -> request(new AdminOperation.UndrainNode(node)));
        return jobs.isEmpty()
                && NodeStates.drained(catalog).isEmpty()
                && catalog.shards().stream().noneMatch(shard -> shard.configuration().isJoint());
    }

    private void beginLastOutage(Catalog catalog) {
        ShardDescriptor shard = List.copyOf(catalog.shards()).getLast();
        lastJobBeforeOutage = Jobs.all(catalog).stream().mapToLong(Job::id).max().orElse(0);
        cutOff(world.nodeOf(random.pick(shard.members()).node()).orElseThrow(), 1_000 * SECOND);
        phase = Phase.LAST_OUTAGE;
    }

    private void awaitHealing(Catalog catalog) {
        boolean mayAsk =
                writesAtOne
                        || shardsOfTables(catalog).stream()
                                .anyMatch(shard -> mayBeIrreplaceable(catalog, shard));
        if (Jobs.ofKind(catalog, HealJob.KIND).stream()
                .filter(job -> job.id() > lastJobBeforeOutage)
                .noneMatch(job -> job.state() == Job.State.DONE || (mayAsk && job.needsDecision())))
            return;
        endOutage.run();
        phase = Phase.RETURNING;
    }

    /// No node is free, or a primary may be the only replica in sync.
    private boolean mayBeIrreplaceable(Catalog catalog, ShardDescriptor shard) {
        return replicas(catalog, shard) == world.nodes().size()
                || (catalog.has(shard, Trait.EPOCHS)
                        && catalog.guarantees(shard.table()).orElseThrow().writeQuorum() == 1);
    }

    private void finish(Catalog catalog) {
        for (ShardDescriptor shard : shardsOfTables(catalog))
            if (shard.members().size() != replicas(catalog, shard)
                    || shard.configuration().voters().size() != replicas(catalog, shard))
                report("the jobs have left " + shard);
        admin.readCatalog(read -> {
            if (read) phase = Phase.DONE;
        });
    }

    private static List<ShardDescriptor> shardsOfTables(Catalog catalog) {
        return catalog.shards().stream()
                .filter(shard -> !shard.shard().equals(ShardId.SYSTEM))
                .toList();
    }

    private static int replicas(Catalog catalog, ShardDescriptor shard) {
        return catalog.table(shard.table()).orElseThrow().policy().replicas();
    }

    private void mark(Job job) {
        boolean done = job.state() == Job.State.DONE;
        boolean isMove = job.kind().equals(MoveJob.KIND);
        if (job.needsDecision()) run.marks().accept(Mark.HEALING_ASKED_FOR_A_DECISION);
        if (done && job.kind().equals(HealJob.KIND)) run.marks().accept(Mark.NODE_HEALED);
        if (done && job.kind().equals(DrainJob.KIND)) run.marks().accept(Mark.NODE_DRAINED);
        if (isMove && job.state() == Job.State.CANCELLED) run.marks().accept(Mark.MOVE_CANCELLED);
        if (isMove && job.state() == Job.State.FAILED) run.marks().accept(Mark.MOVE_FAILED);
    }

    /// Whatever the outcome is, the next step looks at the catalog again.
    private void request(AdminOperation operation) {
        admin.submit(TableId.SYSTEM, ShardId.NONE, operation, _ -> {});
    }

    private void report(String what) {
        run.violations().report(ViolationCollector.CONVERGENCE, what);
    }
}
