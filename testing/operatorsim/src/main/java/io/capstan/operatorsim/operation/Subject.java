package io.capstan.operatorsim.operation;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.node.host.NodeStatus;
import io.capstan.operatorsim.application.Application;
import io.capstan.operatorsim.application.Kind;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.operatorsim.cluster.Machines;
import io.capstan.operatorsim.cluster.Refusal;
import io.capstan.operatorsim.cluster.Threads;
import io.capstan.operatorsim.law.Clients;
import io.capstan.operatorsim.law.DeclaredReplicas;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.world.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// What the actions of one run work on: a cluster with one application and its clients.
public final class Subject {
    private static final int ATTEMPTS_IN_TOUR = 4;

    public final Cluster cluster;
    public final Clients clients;
    public final boolean isTour;
    final Threads threads;
    final Randomness random;
    public final Kind kind;
    final Application application;

    /// Whether a backup may have another number of replicas than the usual one.
    boolean hasChangedReplicas;

    private final ExternalWorkload.Run run;

    public Subject(ExternalWorkload.Run run, Kind kind, boolean isTour) {
        this.isTour = isTour;
        this.run = run;
        this.kind = kind;
        cluster = new Cluster(run, kind.workload().equals("sql"));
        threads = cluster.threads;
        random = cluster.random;
        application = kind.factory().apply(cluster, "orders");
        clients = new Clients(cluster, application, kind.promise());
    }

    /// Fills the action's cell if `steps` says that it has taken effect, or is refused.
    public void perform(Action action, BooleanSupplier steps) {
        threads.trace("begins: " + action.title());
        try {
            if (takesEffect(steps)) record(action, Optional.empty());
        } catch (Refusal refusal) {
            record(action, Optional.of(refusal.reason()));
        }
        for (SimNode node : cluster.machines.running())
            threads.require(
                    node.host().appliedPeaks().areWithinLimit(),
                    ViolationCollector.REPLICA_INVARIANT,
                    () ->
                            "a turn of "
                                    + node.name()
                                    + " has applied too much: "
                                    + node.host().appliedPeaks());
    }

    /// A tour must fill every cell, also if an action first meets the end of the one before.
    private boolean takesEffect(BooleanSupplier steps) {
        for (int attempt = 1; !steps.getAsBoolean(); attempt++) {
            if (!isTour || attempt == ATTEMPTS_IN_TOUR) return false;
            threads.sleep(2_000);
        }
        return true;
    }

    void record(Action action, Optional<String> refusal) {
        threads.trace(
                "ends: "
                        + action.title()
                        + refusal.map(reason -> ", refused: " + reason).orElse(""));
        run.marks().accept(new Cell(kind.name(), action, refusal));
    }

    /// Scheduled faults occur only beside the workload; this brings crashes to the other actions.
    void perhapsCrashWithin(int millis) {
        if (!run.config().faultKinds().contains(FaultKind.CRASH) || random.nextBoolean()) return;
        SimNode node = random.pick(cluster.machines.all());
        threads.after(
                Duration.ofMillis(random.below(millis)),
                () ->
                        node.crash(
                                FaultKind.CRASH,
                                random.below(12),
                                Duration.ofMillis(random.between(10, 1_500)).toNanos()));
    }

    List<TableEntry> tables(Catalog catalog) {
        return Cluster.tablesIn(catalog).stream()
                .filter(table -> application.uses(table.name()))
                .sorted(Comparator.comparing(TableEntry::name))
                .toList();
    }

    List<TableEntry> tables() {
        return tables(cluster.catalog());
    }

    /// The table for an action: its main one, or in some seeds any other that its front end keeps.
    TableEntry target() {
        Catalog catalog = cluster.catalog();
        if (isTour || random.chance(0.6)) return tables(catalog).getFirst();
        return random.pick(
                Cluster.tablesIn(catalog).stream()
                        .filter(table ->
                                application.uses(table.name())
                                        || table.gateway().isPresent()
                                        || List.of("sql.shop", "sql.capstan")
                                                .contains(table.name()))
                        .toList());
    }

    List<ShardDescriptor> shards(Catalog catalog) {
        return tables(catalog).stream()
                .flatMap(table -> catalog.shardsOf(table.id()).values().stream())
                .toList();
    }

    boolean hasRowsOn(Catalog catalog, SimNode node) {
        return shards(catalog).stream().anyMatch(shard -> shard.holdsRowsOn(node.id()));
    }

    /// A node with some of its rows, in the region that has a node to spare.
    SimNode anyHolder() {
        Catalog catalog = cluster.catalog();
        return random.pick(
                cluster.machines.all().stream()
                        .filter(node ->
                                node.place() != Machines.PLACE_IN_US && hasRowsOn(catalog, node))
                        .toList());
    }

    /// A node that was off during a split lacks its replica of the new shard for some seconds.
    /// Until then, that shard cannot spare another node.
    void awaitMajoritiesWithout(SimNode spared) {
        threads.retry(
                "waiting until " + spared.name() + " may stop",
                () -> {
                    List<SimNode> others = new ArrayList<>(cluster.machines.all());
                    others.remove(spared);
                    for (var replica : replicasOn(spared)) {
                        ShardDescriptor shard = replica.descriptor();
                        List<NodeId> lacking =
                                others.stream()
                                        .filter(other -> lacksReplica(other, shard))
                                        .map(SimNode::id)
                                        .toList();
                        Failure.unless(
                                !shard.hasMajority(node -> !node.equals(spared.id()))
                                        || shard.hasMajority(node ->
                                                !node.equals(spared.id())
                                                        && !lacking.contains(node)),
                                () -> lacking + " lack a replica of " + shard.shard());
                    }
                });
    }

    /// False for a node that is down.
    private static boolean lacksReplica(SimNode node, ShardDescriptor shard) {
        return node.status().isPresent()
                && replicasOn(node).stream()
                        .noneMatch(replica -> replica.address().shard().equals(shard.shard()));
    }

    private static List<NodeStatus.ReplicaStatus> replicasOn(SimNode node) {
        return node.status().map(NodeStatus::replicas).orElse(List.of());
    }

    /// A gateway may replace the table of an index meanwhile.
    void alter(String table, Map<String, String> options) {
        threads.retry(
                "altering " + table + " to " + options,
                () -> {
                    if (cluster.catalog().table(table).isPresent())
                        cluster.run(client -> client.alterTable(table, options));
                });
    }

    void declareReplicas(int total) {
        if (!threads.get("declaring replicas", () -> application.declareReplicas(total)))
            for (TableEntry table : tables())
                alter(table.name(), Map.of("replicas", Integer.toString(total)));
    }

    void awaitReplicas(int declared) {
        new DeclaredReplicas(cluster, application).await(declared);
    }

    public void awaitReplicas() {
        awaitReplicas(kind.replicas());
    }

    static List<Job> endingJobs(Catalog catalog) {
        return Jobs.unfinished(catalog).stream()
                .filter(job -> !LeasedKind.isStanding(job))
                .toList();
    }

    public void addSink() {
        clients.addSink(run.marks());
    }

    public void awaitJobs() {
        threads.retry(
                "ending all jobs",
                () -> {
                    Catalog catalog = cluster.catalog();
                    List<Object> open = new ArrayList<>(endingJobs(catalog));
                    open.addAll(catalog.runningPolicyChanges());
                    open.addAll(catalog.intents());
                    Failure.unless(open.isEmpty(), open::toString);
                });
    }
}
