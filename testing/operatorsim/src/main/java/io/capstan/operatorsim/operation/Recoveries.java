package io.capstan.operatorsim.operation;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.recovery.PlanSummary;
import io.capstan.node.recovery.Recovery;
import io.capstan.node.recovery.StoppedFolder;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Threads;
import io.capstan.operatorsim.law.Clients;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Loses most nodes, often in the middle of a job, and runs the code of `capstan recover` on the
/// others.
public final class Recoveries {
    /// Without faults a write has reached all its replicas by then.
    static final long SPREAD_MILLIS = 4_000;

    /// How long no node runs. Numbers that leap by the clock rely on it being more than clocks
    /// differ.
    static final long DOWNTIME_MILLIS = 3_000;

    private final Subject subject;
    private final Cluster cluster;
    private final Threads threads;
    private final Clients clients;
    private final BackupActions backups;
    private final Runnable forgetReplicas;

    public Recoveries(Subject subject, BackupActions backups, Runnable forgetReplicas) {
        this.subject = subject;
        this.backups = backups;
        this.forgetReplicas = forgetReplicas;
        cluster = subject.cluster;
        threads = subject.threads;
        clients = subject.clients;
    }

    /// Returns false if the seed wants a minority of the nodes with a replica of every shard, and
    /// there is none.
    public boolean recover(Runnable beginJob) {
        cluster.set("balancing=off");
        subject.awaitJobs();
        Catalog before = cluster.catalog();
        Optional<List<SimNode>> survivors = chooseSurvivors(before);
        if (survivors.isPresent()) recoverFrom(survivors.get(), beginJob);
        else cluster.set("balancing=on");
        return survivors.isPresent();
    }

    private void recoverFrom(List<SimNode> survivors, Runnable beginJob) {
        int places = cluster.machines.all().size();
        clients.audit("before a recovery");
        Runnable restore = backups.saveForRecovery();
        long safeMillis = threads.nowMillis();
        threads.sleep(SPREAD_MILLIS);
        beginJob.run();
        loseAllBut(survivors);
        Runnable sessionCheck = subject.application.saveSession();
        PlanSummary plan = rewrite(survivors);

        backups.forgetBackups();
        growAgain(places, plan);
        if (plan.tables().stream().anyMatch(table -> !table.empty().isEmpty())) {
            threads.attempt(clients::insert);
            restore.run();
            return;
        }
        clients.rewind(safeMillis, threads.nowMillis());

        threads.retry("the repair after a recovery", subject.application::repairAfterRecovery);
        clients.writeThroughEachNode();
        clients.audit("after a recovery");
        threads.retry("continuing a session", sessionCheck);
    }

    private Optional<List<SimNode>> chooseSurvivors(Catalog catalog) {
        boolean mayLoseShards = !subject.isTour && subject.random.chance(0.25);
        List<List<SimNode>> choices = new ArrayList<>();
        for (SimNode one : cluster.machines.all())
            for (SimNode other : cluster.machines.all()) {
                List<NodeId> ids = List.of(one.id(), other.id());
                if (catalog.shards().stream()
                                .allMatch(shard ->
                                        mayLoseShards || ids.stream().anyMatch(shard::holdsRowsOn))
                        && !catalog.shard(ShardId.SYSTEM).orElseThrow().hasMajority(ids::contains))
                    choices.add(Stream.of(one, other).distinct().toList());
            }
        return choices.isEmpty() ? Optional.empty() : Optional.of(subject.random.pick(choices));
    }

    /// The survivors are cut off first, so that clients and the follower see writes that will be
    /// lost.
    private void loseAllBut(List<SimNode> survivors) {
        List<Integer> places = survivors.stream().map(SimNode::place).toList();
        Runnable endPartition =
                cluster.world.beginOnNetwork(
                        new Fault(cluster.world.now(), FaultKind.PARTITION, places, 0, 0));
        cluster.avoid(places);
        Runnable lastRequests =
                threads.start(() -> {
                    for (int i = 0; i < 4; i++) threads.attempt(clients::write);
                    threads.attempt(clients.mirror()::advance);
                });
        threads.sleep(subject.random.below(3_000));
        for (SimNode node : cluster.machines.all()) {
            if (survivors.contains(node)) node.switchOff();
            else node.wipe();
        }
        lastRequests.run();
        threads.sleep(DOWNTIME_MILLIS);
        endPartition.run();
        cluster.avoid(List.of());
    }

    private PlanSummary rewrite(List<SimNode> survivors) {
        var recovery =
                new Recovery(
                        survivors.stream()
                                .map(node ->
                                        new Folder(
                                                node.name(),
                                                node.devices().disk(),
                                                node.devices().store(),
                                                cluster.world.shardPrograms(),
                                                HybridTime.ofMillis(node.clock().wallMillis())))
                                .toList(),
                        new TreeMap<>());
        PlanSummary plan = recovery.summary();
        threads.trace("recovers by " + plan);
        recovery.apply();
        forgetReplicas.run();
        for (SimNode node : survivors) {
            node.devices().restore(node.devices().copy());
            node.switchOn();
        }
        return plan;
    }

    /// Tables grow by themselves, unless the recovery has had to change their options.
    private void growAgain(int places, PlanSummary plan) {
        NodeActions nodes = new NodeActions(subject);
        cluster.set("balancing=on");
        nodes.addNodes(places);
        nodes.hastenGrowth();
        for (PlanSummary.Table table : plan.tables()) {
            if (table.formerOptions().isEmpty()) continue;
            SortedMap<String, String> options = new TreeMap<>(table.formerOptions());
            options.put("replicas", Integer.toString(table.replicas()));
            subject.alter(table.name(), options);
        }
        subject.awaitReplicas();
    }

    /// The command does not crash, so all is made durable at its end.
    private record Folder(
            String name, Disk disk, KvStore store, ShardPrograms programs, HybridTime now)
            implements StoppedFolder {
        @Override
        public boolean isCopy() {
            return false;
        }

        @Override
        public void sync(String file) {}

        @Override
        public void flushStore() {}
    }
}
