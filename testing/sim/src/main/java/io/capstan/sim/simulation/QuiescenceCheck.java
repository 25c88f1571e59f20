package io.capstan.sim.simulation;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks whether the cluster is quiescent after all faults have ended: running nodes consider each
/// other alive, every shard has one leader, and every member has applied all committed entries. If
/// a shard has no leader, all members hold the same mutations. It then also checks that all members
/// have the same state.
final class QuiescenceCheck {
    /// The time between two checks, since the status of all nodes costs more than many events.
    private static final long POLL_NANOS = 100_000_000L;

    private final World world;
    private final ClusterAdmin admin;
    private long nextPollNanos;
    private boolean readsCatalog;
    private String missing = "not checked yet";

    QuiescenceCheck(World world, ClusterAdmin admin) {
        this.world = world;
        this.admin = admin;
    }

    boolean isReached() {
        if (world.now() < nextPollNanos) return false;
        nextPollNanos = world.now() + POLL_NANOS;
        Optional<String> why = whatIsMissing();
        missing = why.orElse("");
        return why.isEmpty();
    }

    /// What was missing in the latest check.
    String missing() {
        return missing;
    }

    private Optional<String> whatIsMissing() {
        Optional<String> doubt = pendingSuspicion();
        if (doubt.isPresent()) return doubt;
        Map<ShardId, List<ReplicaStatus>> replicas = replicasByShard();
        for (ShardDescriptor shard : admin.catalog().shards()) {
            List<ReplicaStatus> there = replicas.getOrDefault(shard.shard(), List.of());
            if (there.isEmpty()) readCatalogAgain();
            boolean leaderless = admin.catalog().isLeaderless(shard.table());
            Optional<String> why =
                    leaderless
                            ? new ConvergenceCheck(world, shard).whatIsMissing(there)
                            : missingInLedShard(shard.shard(), there);
            if (why.isPresent()) return why;
        }
        return Optional.empty();
    }

    /// A request whose outcome stayed unknown may have started a merge since the last reading.
    private void readCatalogAgain() {
        if (readsCatalog) return;
        readsCatalog = true;
        admin.readCatalog(_ -> readsCatalog = false);
    }

    /// A running node that another running node still suspects.
    private Optional<String> pendingSuspicion() {
        List<NodeStatus> running =
                world.nodes().stream()
                        .flatMap(node -> node.status().stream())
                        .filter(status -> status.stopped().isEmpty())
                        .toList();
        SortedSet<NodeId> there = new TreeSet<>(running.stream().map(NodeStatus::id).toList());
        for (NodeStatus status : running)
            for (NodeStatus.PeerStatus peer : status.peers())
                if (there.contains(peer.id()) && peer.suspicion().isPresent())
                    return Optional.of(
                            status.id() + " suspects " + peer.id() + ": " + peer.suspicion().get());
        return Optional.empty();
    }

    private Map<ShardId, List<ReplicaStatus>> replicasByShard() {
        Map<ShardId, List<ReplicaStatus>> replicas = new TreeMap<>();
        for (SimNode node : world.nodes()) {
            node.status().stream()
                    .flatMap(status -> status.replicas().stream())
                    .filter(replica -> replica.failure().isEmpty())
                    .forEach(replica ->
                            replicas.computeIfAbsent(
                                            replica.address().shard(), s -> new ArrayList<>())
                                    .add(replica));
        }
        return replicas;
    }

    private static Optional<String> missingInLedShard(ShardId shard, List<ReplicaStatus> replicas) {
        Optional<ReplicaStatus> leader =
                replicas.stream()
                        .filter(r -> r.status().isLeader())
                        .max((a, b) -> Long.compare(a.status().term(), b.status().term()));
        if (leader.isEmpty()) return Optional.of(shard + " has no leader");
        long commit = leader.get().status().commit();
        if (commit != leader.get().status().last())
            return Optional.of(shard + " has uncommitted entries: " + leader.get().status());
        if (leader.get().descriptor().configuration().isJoint())
            return Optional.of(shard + " is in a joint configuration");
        for (Member member : leader.get().descriptor().members()) {
            boolean there =
                    replicas.stream()
                            .anyMatch(r ->
                                    r.address().replica().equals(member.replica())
                                            && r.status().applied() == commit);
            if (!there)
                return Optional.of(
                        shard
                                + ": "
                                + member
                                + " has not applied up to "
                                + commit
                                + " of "
                                + leader.get().status());
        }
        return Optional.empty();
    }

    /// The state of every node and replica, one line each.
    static String describeNodes(World world) {
        StringBuilder lines = new StringBuilder();
        for (SimNode node : world.nodes()) {
            lines.append("place ").append(node.place()).append(' ').append(node.id());
            if (node.status().isEmpty()) lines.append(" is down");
            node.status()
                    .ifPresent(s ->
                            lines.append(" catalog version ")
                                    .append(s.catalogVersion())
                                    .append(' ')
                                    .append(s.stopped()));
            lines.append('\n');
            node.status().stream()
                    .flatMap(s -> s.replicas().stream())
                    .forEach(r ->
                            lines.append("  ")
                                    .append(r.address())
                                    .append(' ')
                                    .append(r.status())
                                    .append(' ')
                                    .append(r.failure())
                                    .append('\n'));
        }
        return lines.toString();
    }

    /// The difference between the states of two members of a shard, if any.
    Optional<String> findDivergence() {
        for (ShardDescriptor shard : admin.catalog().shards()) {
            if (!admin.catalog().isLeaderless(shard.table())) continue;
            Optional<String> why = new ConvergenceCheck(world, shard).difference();
            if (why.isPresent()) return why;
        }
        Map<ShardId, ShardStore> first = new TreeMap<>();
        for (SimNode node : world.nodes()) {
            if (node.status().isEmpty()) continue;
            for (ReplicaStatus replica : node.status().get().replicas()) {
                Optional<ShardStore> held =
                        ShardStore.open(
                                node.devices().store(),
                                replica.address().shard(),
                                replica.address().replica(),
                                new RowCache(0));
                if (held.isEmpty() || !replica.failure().isEmpty()) continue;
                // A replica that a shard meant to add but did not has no state to compare.
                if (held.get().isUninitialized()) continue;
                if (admin.catalog().isLeaderless(held.get().descriptor().table())) continue;
                ShardStore other = first.putIfAbsent(held.get().shard(), held.get());
                if (other == null || other.appliedIndex() != held.get().appliedIndex()) continue;
                if (other.history() != held.get().history()
                        || other.digest() != held.get().digest())
                    return Optional.of(
                            replica.address()
                                    + " has a different state than replica "
                                    + other.replica()
                                    + " at index "
                                    + other.appliedIndex());
            }
        }
        return Optional.empty();
    }
}
