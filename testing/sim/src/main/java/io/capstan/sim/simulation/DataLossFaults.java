package io.capstan.sim.simulation;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.replica.StateFetches;
import io.capstan.sim.disk.BadBlock;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.swarm.WorkloadPlan;
import io.capstan.sim.world.FolderCopy;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Faults that lose or corrupt data, and the replacement of the affected replicas and nodes.
///
/// Such a fault is injected only if the cluster claims to tolerate it: at one place at a time,
/// until every affected replica has been replaced. So no shard ever loses the logs of a majority.
/// It may lose their states, if it can fetch them from another replica.
final class DataLossFaults {
    /// How long a node is down while its data folder is copied or restored.
    private static final long COPY_NANOS = 100_000_000L;

    /// A node that has exited runs again after this time.
    private static final long RESTART_NANOS = 400_000_000L;

    private static final long CUT_BEFORE_WIPE_NANOS = 2_000_000_000L;

    private final World world;
    private final SimulationPlan plan;
    private final ClusterAdmin admin;
    private final ReplacementTracker replacements;
    private final BooleanSupplier stopped;
    private final TreeSet<ActorAddress> corruptReplicas = new TreeSet<>(DataLossFaults::compare);
    private final TreeSet<NodeId> wipedNodes = new TreeSet<>();

    /// The place of each node that was lost.
    private final TreeMap<NodeId, Integer> lostNodePlaces = new TreeMap<>();

    private int damagedPlace;
    private int secondDamagedPlace;
    private boolean isStoreDamaged;
    private int repairs;
    private int replacementNodes;
    private int failedSyncs;

    DataLossFaults(World world, SimulationPlan plan, ClusterAdmin admin, BooleanSupplier stopped) {
        this.world = world;
        this.plan = plan;
        this.admin = admin;
        replacements = new ReplacementTracker(world, admin);
        this.stopped = stopped;
    }

    private static int compare(ActorAddress one, ActorAddress other) {
        int byNode = one.node().compareTo(other.node());
        int byShard = byNode != 0 ? byNode : one.shard().compareTo(other.shard());
        return byShard != 0 ? byShard : one.replica().compareTo(other.replica());
    }

    /// Whether a lost replica or node is still being replaced.
    boolean isRepairing() {
        return repairs > 0 || isAdminBusy();
    }

    private boolean isAdminBusy() {
        return admin.isBusy() || replacements.isBusy();
    }

    /// Whether the catalog contains a node that is or was lost; such nodes stay in it for a while.
    boolean hasLostNodes() {
        return damagedPlace != 0 || replacementNodes > 0;
    }

    /// A damaged node gets no new replicas before it is repaired.
    boolean isDamaged(NodeId node) {
        return world.nodeOf(node).map(SimNode::place).filter(this::isDamagedPlace).isPresent();
    }

    /// Expects that this node's data path may stop permanently.
    void expectStop(SimNode node) {
        failedSyncs |= 1 << node.place();
    }

    private boolean isForbidden(SimNode node) {
        return !plan.withoutToleranceCheck()
                && (damagedPlace != 0
                        || repairs > 0
                        || isAdminBusy()
                        || !node.isUp()
                        || isLastFounder(node));
    }

    /// A new node finds the cluster through the nodes that held the system group first, so one of
    /// them must remain.
    private boolean isLastFounder(SimNode node) {
        List<NodeId> first = world.initialCluster().systemNodes();
        return world.nodes().stream()
                .filter(other -> other.place() != node.place())
                .noneMatch(other -> first.contains(other.id()));
    }

    /// Runs `loss` on the node if, according to the latest catalog, every shard there tolerates it.
    private void applyIfTolerated(SimNode node, Consumer<SimNode> loss) {
        if (isForbidden(node)) return;
        admin.readCatalog(read -> {
            if (stopped.getAsBoolean() || isForbidden(node)) return;
            boolean tolerated =
                    plan.withoutToleranceCheck()
                            || (admin.catalog().toleratesLossOf(node.id(), mayLoseWrites())
                                    && !sharesShardWithLostNode(node));
            if (read && tolerated) loss.accept(node);
        });
    }

    private boolean mayLoseWrites() {
        return plan.overrides()
                .transactions()
                .filter(WorkloadPlan::toleratesLostWrites)
                .isPresent();
    }

    /// A table that a workload creates can get a replica on a node that is already lost.
    private boolean sharesShardWithLostNode(SimNode node) {
        return admin.catalog().shardsOn(node.id()).stream()
                .anyMatch(shard -> lostNodePlaces.keySet().stream().anyMatch(shard::holdsRowsOn));
    }

    void wipe(Fault fault) {
        applyIfTolerated(
                world.node(fault.target()),
                node -> {
                    damagedPlace = node.place();
                    repairs++;
                    if (mayLoseWrites()) wipeAfterCut(node, fault);
                    else wipeNow(node, fault);
                });
    }

    /// Otherwise the node would hardly ever have a write that the others lack.
    private void wipeAfterCut(SimNode node, Fault fault) {
        Runnable heal =
                world.beginOnNetwork(
                        new Fault(
                                world.now(),
                                FaultKind.PARTITION,
                                fault.targets(),
                                CUT_BEFORE_WIPE_NANOS,
                                0));
        world.scheduler()
                .at(
                        world.now() + CUT_BEFORE_WIPE_NANOS,
                        () -> {
                            wipeNow(node, fault);
                            heal.run();
                        });
    }

    private void wipeNow(SimNode node, Fault fault) {
        NodeId lost = node.id();
        node.wipe();
        world.scheduler()
                .at(
                        world.now() + fault.durationNanos(),
                        () -> replaceNode(node.place(), lost, isReplacedByJob(fault)));
    }

    /// Half of the lost nodes are replaced by the cluster's own job, the others replica by replica.
    /// That leaves the node a member, for which the conversion of an available table would wait.
    private boolean isReplacedByJob(Fault fault) {
        return mayLoseWrites() || fault.durationNanos() / 1_000_000 % 2 == 0;
    }

    /// Puts a new node with a new name and id into the place of the lost one.
    private void replaceNode(int place, NodeId node, boolean byJob) {
        lostNodePlaces.put(node, place);
        SimNode replacement = world.startNode(place, "n" + place + "-" + ++replacementNodes);
        if (byJob) replaceByJob(node, replacement);
        else replaceOneByOne(node, replacement);
    }

    /// A membership change that was pending when a node was lost may have put a replica on it after
    /// the catalog was read. This replaces such replicas too. It leaves later damage as it is.
    void replaceLateReplicas() {
        lostNodePlaces.forEach((node, place) -> {
            repairs++;
            replaceReplicas(node, world.node(place), () -> repairs--);
        });
    }

    private void replaceByJob(NodeId lost, SimNode replacement) {
        admin.readCatalog(read -> {
            if (read && admin.catalog().containsNode(replacement.id()))
                replacements.replaceNode(
                        lost,
                        replacement.id(),
                        () -> nodeReplaced(lost, replacement, " by a job"),
                        () -> replaceOneByOne(lost, replacement));
            else
                world.scheduler()
                        .at(world.now() + 500_000_000, () -> replaceByJob(lost, replacement));
        });
    }

    private void nodeReplaced(NodeId lost, SimNode replacement, String how) {
        isStoreDamaged = false;
        repairs--;
        damagedPlace = 0;
        world.logEvent(replacement.place(), "has replaced " + lost + how);
    }

    private void replaceOneByOne(NodeId lost, SimNode replacement) {
        replaceReplicas(lost, replacement, () -> nodeReplaced(lost, replacement, ""));
    }

    private void replaceReplicas(NodeId lost, SimNode replacement, Runnable then) {
        Runnable again = () -> replaceReplicas(lost, replacement, then);
        admin.readCatalog(read -> {
            boolean joined = read && admin.catalog().containsNode(replacement.id());
            if (!joined) {
                world.scheduler().at(world.now() + 500_000_000, again);
                return;
            }
            List<ShardDescriptor> shards = admin.catalog().shardsOn(lost);
            if (shards.isEmpty()) then.run();
            else replaceReplicaOn(shards.getFirst(), lost, replacement, again);
        });
    }

    private void replaceReplicaOn(
            ShardDescriptor shard, NodeId lost, SimNode replacement, Runnable then) {
        replacements.replace(
                shard.shard(),
                shard.replicaOn(lost).orElseThrow(),
                replacement.id(),
                then,
                () ->
                        world.logEvent(
                                replacement.place(), "accepts no replica of " + shard.shard()));
    }

    void corruptLog(Fault fault) {
        int bytes = 1 + (int) (fault.parameter() % 4);
        applyIfTolerated(
                world.node(fault.target()),
                node -> {
                    if (node.corruptLog(bytes, fault.durationNanos())) damagedPlace = node.place();
                });
    }

    private boolean isDamagedPlace(int place) {
        return place == damagedPlace || place == secondDamagedPlace;
    }

    void shortenLog(Fault fault) {
        applyIfTolerated(
                world.node(fault.target()),
                node -> {
                    if (node.isUp() && node.shortenLog(fault.durationNanos()))
                        damagedPlace = node.place();
                });
    }

    /// A young log rebuilds a state by itself, so only repeated damage reaches the other refills
    /// often.
    private void forgetHealedStores() {
        if (!isStoreDamaged
                || isRepairing()
                || !world.nodes().stream()
                        .allMatch(node ->
                                node.isUp() && node.hasServed() && node.host().isRefilled()))
            return;
        isStoreDamaged = false;
        damagedPlace = 0;
        secondDamagedPlace = 0;
        corruptReplicas.clear();
    }

    void damageStore(Fault fault) {
        forgetHealedStores();
        Randomness random = new Randomness(fault.parameter());
        applyIfTolerated(
                world.node(fault.target()),
                node -> {
                    if (fault.parameter() % 2 == 1 && damagesTwoStates(node, random)) return;
                    damagedPlace = node.place();
                    damage(node, Bytes.EMPTY, fault.durationNanos(), random);
                });
    }

    /// The run must not count as repaired before the node has reported its replicas.
    private void damage(SimNode node, Bytes prefix, long scrubNanos, Randomness random) {
        isStoreDamaged = true;
        BadBlock.draw(node.devices().store(), prefix, random)
                .ifPresent(block -> node.damageStore(block, scrubNanos));
        repairs++;
        world.scheduler().at(world.now() + scrubNanos + RESTART_NANOS, () -> repairs--);
    }

    /// Spares the replica that has applied most, because no log may begin after the state that is
    /// left.
    private boolean damagesTwoStates(SimNode node, Randomness random) {
        Catalog catalog = admin.catalog().whole();
        List<ShardDescriptor> shards =
                admin.catalog().shardsOn(node.id()).stream()
                        .filter(shard ->
                                StateFetches.appliesTo(shard, catalog)
                                        && BoundsVersion.of(shard) == 0)
                        .toList();
        if (shards.isEmpty() || !catalog.intents().isEmpty()) return false;
        ShardDescriptor shard = random.pick(shards);
        List<SimNode> holders =
                world.nodes().stream()
                        .filter(each ->
                                applied(each, shard) > 0
                                        && each.clusterVersion() >= Feature.STATE_FETCHES.since())
                        .sorted(Comparator.comparingLong(each -> applied(each, shard)))
                        .toList();
        if (holders.size() < Math.max(3, shard.members().size())) return false;
        holders.getLast().devices().store().makeDurable();
        damagedPlace = holders.get(0).place();
        secondDamagedPlace = holders.get(1).place();
        for (SimNode victim : holders.subList(0, 2))
            damage(victim, Bytes.ofLong(shard.shard().value()), 0, random);
        return true;
    }

    /// 0 unless its store has the shard with this descriptor.
    private static long applied(SimNode node, ShardDescriptor shard) {
        return shard.replicaOn(node.id())
                .flatMap(replica ->
                        ShardStore.open(
                                node.devices().store(), shard.shard(), replica, new RowCache(0)))
                .filter(state -> state.descriptor().equals(shard))
                .map(ShardStore::appliedIndex)
                .orElse(0L);
    }

    void restoreOldCopy(Fault fault) {
        SimNode copied = world.node(fault.target());
        if (isForbidden(copied) || !copied.hasServed() || !allUseHandshakes()) return;
        copied.crash(FaultKind.CRASH, 0, COPY_NANOS);
        FolderCopy copy = copied.devices().copy();
        Consumer<SimNode> restore =
                node -> {
                    damagedPlace = node.place();
                    node.restore(copy, COPY_NANOS);
                };
        world.scheduler()
                .at(world.now() + fault.durationNanos(), () -> applyIfTolerated(copied, restore));
    }

    private boolean allUseHandshakes() {
        return world.nodes().stream()
                .allMatch(node -> node.clusterVersion() >= Feature.HANDSHAKES.since());
    }

    /// A replica or a node's whole data path has stopped permanently. Returns whether a fault
    /// explains that; if so, replaces what was lost.
    boolean isExpectedFailure(ActorAddress broken) {
        SimNode node = world.nodeOf(broken.node()).orElse(null);
        if (node == null) return false;
        if (broken.shard().isNone() && node.isRemovalExpected()) return true;
        if (broken.shard().isNone() && (failedSyncs & (1 << node.place())) != 0) return true;
        if (!isDamagedPlace(node.place())) return false;
        if (broken.shard().isNone()) loseNode(node);
        else if (corruptReplicas.add(broken)) awaitReplicaReplaced(broken);
        return true;
    }

    private void loseNode(SimNode node) {
        if (node.isWiped() || !wipedNodes.add(node.id())) return;
        repairs++;
        NodeId lost = node.id();
        world.scheduler()
                .at(
                        world.now() + 1_000_000,
                        () -> {
                            node.wipe();
                            replaceNode(node.place(), lost, false);
                        });
    }

    /// The node replaces the replica by itself. If it has lost so much that it cannot tell new
    /// replicas from old ones, the whole node is replaced.
    private void awaitReplicaReplaced(ActorAddress broken) {
        repairs++;
        replacements.awaitSelfReplacement(
                broken,
                () -> replicaReplaced(broken),
                () -> world.nodeOf(broken.node()).ifPresent(this::loseNode));
    }

    private void replicaReplaced(ActorAddress broken) {
        repairs--;
        world.nodeOf(broken.node())
                .ifPresent(node -> world.logEvent(node.place(), "has replaced " + broken));
    }
}
