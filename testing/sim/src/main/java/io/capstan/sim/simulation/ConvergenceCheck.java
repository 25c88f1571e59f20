package io.capstan.sim.simulation;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.log.FetchResult;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import io.capstan.sim.clock.SimClock;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks one shard without a leader: whether all replicas hold the same mutations, and whether
/// they then have the same rows. Deleted and expired versions do not count, since each replica
/// removes them at its own time: one that has not yet done so keeps them beside a later sibling.
final class ConvergenceCheck {
    private final World world;
    private final ShardDescriptor shard;

    ConvergenceCheck(World world, ShardDescriptor shard) {
        this.world = world;
        this.shard = newest(world, shard);
    }

    /// The newest descriptor that a replica has, if it is newer than the catalog that was read.
    private static ShardDescriptor newest(World world, ShardDescriptor shard) {
        ShardDescriptor newest = shard;
        for (SimNode node : world.nodes())
            for (ReplicaStatus each : node.status().map(NodeStatus::replicas).orElse(List.of()))
                if (each.address().shard().equals(shard.shard())
                        && each.descriptor().epoch() > newest.epoch()) newest = each.descriptor();
        return newest;
    }

    /// What keeps the members from holding the same mutations; empty if nothing does.
    Optional<String> whatIsMissing(List<ReplicaStatus> replicas) {
        if (shard.configuration().isJoint())
            return Optional.of(shard.shard() + " is changing its members: " + shard);
        for (Member member : shard.holders()) {
            Optional<ReplicaStatus> status =
                    replicas.stream()
                            .filter(each -> each.address().replica().equals(member.replica()))
                            .findFirst();
            if (status.isEmpty())
                return Optional.of(shard.shard() + ": " + member + " is not running");
            if (status.get().status().repair() == ActorStatus.Repair.COMPARING)
                return Optional.of(
                        shard.shard() + ": " + member + " is still comparing rows: " + status);
            if (status.get().status().applied() != status.get().status().last())
                return Optional.of(
                        shard.shard()
                                + ": "
                                + member
                                + " has not applied its whole log: "
                                + status);
        }
        Optional<String> kept = undeliveredHints(replicas);
        if (kept.isPresent()) return kept;
        Map<Member, ShardStore> stores = stores();
        ShardStore first = null;
        for (Map.Entry<Member, ShardStore> each : stores.entrySet()) {
            if (first == null) first = each.getValue();
            if (!first.rows().held().equals(each.getValue().rows().held()))
                return Optional.of(
                        shard.shard()
                                + ": "
                                + each.getKey()
                                + " holds "
                                + each.getValue().rows().held()
                                + ", "
                                + first.replica()
                                + " holds "
                                + first.rows().held());
        }
        return Optional.empty();
    }

    /// The hints that a spare has not delivered yet, if any.
    private Optional<String> undeliveredHints(List<ReplicaStatus> replicas) {
        for (Member spare : shard.spares())
            for (ReplicaStatus each : replicas)
                if (each.address().replica().equals(spare.replica())
                        && each.status().applied() != each.status().last())
                    return Optional.of(
                            shard.shard()
                                    + ": spare "
                                    + spare
                                    + " has undelivered hints: "
                                    + each.status());
        return Optional.empty();
    }

    /// The difference between two members that hold the same mutations but different rows, if any.
    Optional<String> difference() {
        Map<Member, ShardStore> stores = stores();
        ShardStore first = null;
        for (Map.Entry<Member, ShardStore> each : stores.entrySet()) {
            if (first == null) first = each.getValue();
            List<VersionedRow> ours = rows(first);
            List<VersionedRow> theirs = rows(each.getValue());
            if (!ours.equals(theirs))
                return Optional.of(
                        each.getKey()
                                + " of "
                                + shard.shard()
                                + " holds the same mutations as "
                                + first.replica()
                                + " but different rows:\n"
                                + theirs
                                + "\n"
                                + ours);
        }
        return Optional.empty();
    }

    private List<VersionedRow> rows(ShardStore store) {
        HybridTime now =
                HybridTime.ofMillis(SimClock.WALL_AT_ZERO_MILLIS + world.now() / 1_000_000);
        List<VersionedRow> rows = new ArrayList<>();
        Bytes after = Bytes.EMPTY;
        do {
            Query page = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, after);
            FetchResult.Rows found = store.rows().versions(page);
            for (VersionedRow row : found.rows()) {
                List<RowVersion> live = row.versions().stream().filter(v -> v.isLive(now)).toList();
                if (!live.isEmpty()) rows.add(new VersionedRow(row.key(), live));
            }
            after = found.continuation();
        } while (!after.isEmpty());
        return rows;
    }

    /// Rows of cells are compared as they are read, with the deletions of their heads applied.
    private ShardStore withRule(ShardStore store, SimNode node) {
        node.host()
                .knowledge()
                .catalog()
                .table(shard.table())
                .flatMap(table -> table.policy().quorum())
                .ifPresent(policy -> store.useConflictRule(policy.conflict()));
        return store;
    }

    private Map<Member, ShardStore> stores() {
        Map<Member, ShardStore> stores = new TreeMap<>();
        for (SimNode node : world.nodes()) {
            if (node.status().isEmpty()) continue;
            for (Member member : shard.holders())
                if (member.node().equals(node.id()))
                    ShardStore.open(
                                    node.devices().store(),
                                    shard.shard(),
                                    member.replica(),
                                    new RowCache(0))
                            .ifPresent(store -> stores.put(member, withRule(store, node)));
        }
        return stores;
    }
}
