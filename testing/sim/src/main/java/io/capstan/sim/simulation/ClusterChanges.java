package io.capstan.sim.simulation;

import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sim.byzantine.Liars;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.world.World;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Changes of members, leaders and tables while faults occur.
final class ClusterChanges {
    /// The most tables created while faults occur.
    private static final int MAX_TABLES = 2;

    private final World world;
    private final ClusterAdmin admin;
    private final ClientLoad workload;
    private final DataLossFaults dataLoss;
    private final BooleanSupplier stopped;
    private final Liars liars;
    private final TableSpec template;
    private int tables;

    ClusterChanges(
            World world,
            ClusterAdmin admin,
            ClientLoad workload,
            DataLossFaults dataLoss,
            Liars liars,
            TableSpec template,
            BooleanSupplier stopped) {
        this.world = world;
        this.admin = admin;
        this.workload = workload;
        this.dataLoss = dataLoss;
        this.liars = liars;
        this.template = template;
        this.stopped = stopped;
    }

    /// Moves a replica, adds learners, or removes the learners that there are.
    void changeMembers(Fault fault) {
        withShard(
                fault,
                shard -> {
                    // Reading the catalog takes time, and the node may have been lost meanwhile.
                    NodeId target = world.node(fault.target()).id();
                    boolean learners =
                            fault.parameter() % 3 == 0
                                    && admin.catalog()
                                            .has(shard.table(), Trait.LEADER_CHANGES_MEMBERS);
                    if (!shard.configuration().learners().isEmpty()) admin.removeLearners(shard);
                    else if (learners) admin.addLearners(shard, readyNodes());
                    else if (admin.catalog().containsNode(target) && !dataLoss.isDamaged(target))
                        admin.moveReplica(shard, target, fault.parameter());
                });
    }

    /// The nodes that can take a replica, according to the catalog.
    List<NodeId> readyNodes() {
        return world.nodes().stream()
                .map(node -> node.id())
                .filter(id -> admin.catalog().containsNode(id) && !dataLoss.isDamaged(id))
                .toList();
    }

    void transferLeadership(Fault fault) {
        NodeId target = world.node(fault.target()).id();
        withShard(
                fault,
                shard -> {
                    List<NodeId> members = shard.members().stream().map(Member::node).toList();
                    NodeId one = members.get((int) (fault.parameter() % members.size()));
                    admin.transferLeadership(shard, members.contains(target) ? target : one);
                });
    }

    private void withShard(Fault fault, Consumer<ShardDescriptor> change) {
        admin.readCatalog(read -> {
            List<ShardDescriptor> shards = admin.catalog().shards();
            if (stopped.getAsBoolean() || !read || shards.isEmpty()) return;
            ShardDescriptor shard = shards.get((int) (fault.parameter() % shards.size()));
            world.logEvent(0, "requests " + fault.kind().word() + " of " + shard.shard());
            change.accept(shard);
            world.countFault(fault.kind());
        });
    }

    /// A lost node stays in the catalog for a while, and a new table could be placed on it.
    void createTable() {
        if (tables >= MAX_TABLES || dataLoss.hasLostNodes()) return;
        TableSpec table = template.smallCopy("x" + ++tables);
        admin.createTable(
                table,
                id -> {
                    workload.addTable(table, id, table.guarantees());
                    liars.addTable(id, table.policy());
                    world.countFault(FaultKind.CREATE_TABLE);
                    world.logEvent(0, "table " + table.name() + " is " + id);
                });
    }
}
