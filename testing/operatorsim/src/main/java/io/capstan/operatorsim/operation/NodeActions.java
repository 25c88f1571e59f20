package io.capstan.operatorsim.operation;

import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.request.AdminOperation;
import io.capstan.node.catalog.Catalog;
import io.capstan.operatorsim.application.Kind;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.operatorsim.cluster.Refusal;
import io.capstan.operatorsim.cluster.Threads;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.world.SimNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Adds, drains, heals and replaces nodes. Each action returns whether it has taken effect.
public final class NodeActions {
    /// Beside other actions a drain or a healing may have to wait for long; then it is given up.
    private static final long PATIENCE_MILLIS = 25_000;

    private final Subject subject;
    private final Cluster cluster;
    private final Threads threads;

    public NodeActions(Subject subject) {
        this.subject = subject;
        cluster = subject.cluster;
        threads = subject.threads;
    }

    /// Starts the first node, with the automation of a real cluster and without its delays.
    public void found() {
        cluster.machines.startFounder();
        cluster.set("balancing=on,healing=on,balance.delay=1s,balance.max_moves=4");
    }

    void addNodes(int lastPlace) {
        cluster.machines.fill(lastPlace);
        threads.retry(
                "adding nodes",
                () -> {
                    Catalog catalog = cluster.catalog();
                    Localities known = Localities.in(catalog.rows());
                    Failure.unless(
                            cluster.machines.all().stream()
                                    .noneMatch(node -> known.of(node.id()).isNone()),
                            () -> "not all have joined");
                });
    }

    /// New nodes get votes, and tables their replicas, after ten minutes or once a table has three
    /// replicas. This saves the wait.
    void hastenGrowth() {
        threads.retry(
                "creating a table of three replicas",
                () -> {
                    Optional<TableEntry> table = cluster.catalog().table("three");
                    if (table.isEmpty())
                        cluster.run(client ->
                                client.createTable(
                                        "three",
                                        CampaignOverrides.parseOptions("replicas=3,shards=1")));
                    else if (table.get().policy().replicas() < 3)
                        cluster.run(client -> client.alterTable("three", Map.of("replicas", "3")));
                });
    }

    /// Creates the application on one node if it can be, and adds as many nodes as it has replicas.
    public boolean grow() {
        try {
            create();
        } catch (Refusal refusal) {
            addNodes(subject.kind.replicas());
            create();
            throw refusal;
        }
        subject.perhapsCrashWithin(3_000);
        addNodes(subject.kind.replicas());
        hastenGrowth();
        subject.awaitReplicas();
        return true;
    }

    private void create() {
        threads.retry("creating the table", subject.application::create);
        subject.clients.write(6);
        subject.clients.start();
    }

    /// The balancer gets some time to move replicas to where they must not be.
    public boolean addRegion() {
        subject.perhapsCrashWithin(3_000);
        addNodes(cluster.machines.places());
        subject.threads.retry("using the new region", subject.application::regionAdded);
        threads.sleep(3_000);
        subject.awaitReplicas();
        return true;
    }

    public boolean drain() {
        SimNode node = subject.anyHolder();
        try {
            return threads.attempt(() ->
                    cluster.run(client ->
                            new ClusterJobs(client).start(new AdminOperation.DrainNode(node.id()))))
                    && awaitEmpty(node);
        } finally {
            undrain(node);
        }
    }

    private void undrain(SimNode node) {
        threads.retry(
                "ending a drain",
                () -> cluster.run(client -> new ClusterJobs(client).undrain(node.id())));
    }

    /// Only the workload has clients that ask for fewer replicas than their table.
    public boolean heal() {
        SimNode node = subject.anyHolder();
        cluster.set(
                "node.replace_after=1s,healing.trust_write_quorum="
                        + (cluster.isShared() ? "off" : "on"));
        node.switchOff();
        try {
            return awaitEmpty(node);
        } finally {
            node.switchOn();
            cluster.set("node.replace_after=10m");
        }
    }

    private boolean awaitEmpty(SimNode node) {
        for (long end = threads.nowMillis() + PATIENCE_MILLIS; threads.nowMillis() < end; ) {
            threads.sleep(500);
            Catalog catalog = cluster.catalog();
            if (!subject.hasRowsOn(catalog, node)) return true;
            List<Job> jobs = Subject.endingJobs(catalog);
            if (jobs.size() == 1 && jobs.getFirst().needsDecision())
                throw new Refusal(jobs.getFirst().detail());
        }
        return false;
    }

    /// A node is lost with its disk; a new one joins, and the lost one is removed. In some seeds it
    /// is removed while it runs.
    public boolean replace(Runnable beginJob) {
        prepareLoss();
        SimNode lost = subject.anyHolder();
        beginJob.run();
        if (!subject.isTour
                && ((subject.random.chance(0.3) && !hasTableOnAllNodes()) || hasOnlyCopy(lost)))
            remove(lost);
        wipeAndReplace(lost);
        subject.awaitReplicas();
        return true;
    }

    /// The application's laws allow no lost write. Call it while there are no faults.
    public void prepareLoss() {
        if (subject.kind.promise() == Kind.Promise.KEPT) {
            subject.clients.stop();
            threads.sleep(Recoveries.SPREAD_MILLIS);
        }
        subject.awaitJobs();
    }

    /// The node is cut off first, so that it takes some of the workload's writes with it.
    public void loseBesideWorkload() {
        threads.sleep(subject.random.below(6_000));
        SimNode lost = subject.anyHolder();
        if (hasOnlyCopy(lost)) return;
        Runnable endPartition =
                cluster.world.beginOnNetwork(
                        new Fault(
                                cluster.world.now(),
                                FaultKind.PARTITION,
                                List.of(lost.place()),
                                0,
                                0));
        threads.sleep(subject.random.below(3_000));
        endPartition.run();
        wipeAndReplace(lost);
    }

    private void wipeAndReplace(SimNode lost) {
        lost.wipe();
        addNodes(cluster.machines.places());
        subject.clients.start();
        remove(lost);
    }

    /// Just after a recovery, other tables may not have grown back yet.
    private boolean hasOnlyCopy(SimNode node) {
        return cluster.catalog().shardsOn(node.id()).values().stream()
                .anyMatch(shard -> shard.configuration().voters().size() == 1);
    }

    /// Then a node can be removed only after another has joined.
    private boolean hasTableOnAllNodes() {
        int nodes = cluster.machines.all().size();
        return cluster.catalog().shards().stream()
                .filter(shard -> !shard.table().equals(TableId.SYSTEM))
                .anyMatch(shard -> shard.configuration().voters().size() >= nodes);
    }

    private void remove(SimNode lost) {
        lost.expectRemoval();
        threads.retry(
                "removing " + lost.name(),
                () -> {
                    Catalog catalog = cluster.catalog();
                    if (catalog.isRemoved(lost.id())) return;
                    cluster.run(client -> client.removeNode(lost.id()));
                    throw new Failure("the job runs: " + catalog.jobOn(lost.id()));
                });
    }
}
