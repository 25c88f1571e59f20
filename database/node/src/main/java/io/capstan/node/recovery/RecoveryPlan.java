package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.ReplicaReplacer;
import io.capstan.node.control.epoch.EpochRows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The recovered cluster, as a function of the survivors' inventories alone. So every machine that
/// has the same inventories makes the same plan.
///
/// Invariants
/// 1. Every shard with a log has one voter, under a new id, so no old replica can vote with it.
/// 2. Every known node that is no survivor is removed.
/// 3. Counters and the catalog's version are far beyond those that the lost nodes may have used.
final class RecoveryPlan {
    private static final long SKIPPED_IDS = 100_000;
    private static final long SKIPPED_CATALOG_VERSIONS = 1_000_000_000;

    /// By node id.
    final List<Inventory> survivors;

    /// The newest catalog that has survived, without its unfinished online copies.
    final Catalog old;

    final Catalog catalog = new Catalog();
    final SortedMap<NodeId, NodeEntry> lost = new TreeMap<>();
    final SortedMap<TableId, List<RecoveredShard>> tables = new TreeMap<>();
    final SortedMap<Attempt, HybridTime> commits = new TreeMap<>();
    final List<ShardCopy> copies;

    /// The latest time in any survivor's log.
    final HybridTime latest;

    /// When the old cluster had stopped at the latest, by the survivors' clocks.
    final HybridTime time;

    RecoveryPlan(Collection<Inventory> inventories) {
        survivors = inventories.stream().sorted(Comparator.comparing(Inventory::node)).toList();
        copies = survivors.stream().flatMap(each -> each.copies().stream()).toList();
        latest = copies.stream().map(ShardCopy::stamp).reduce(HybridTime.ZERO, HybridTime::max);
        time = survivors.stream().map(Inventory::time).reduce(latest, HybridTime::max).next();
        survivors.forEach(each -> commits.putAll(each.commits()));
        Inventory newest = withNewestCatalog();
        old = CatalogRewrite.withoutCopies(newest.catalog().open());
        findLostNodes();
        refuseIfNeedless();

        CatalogRewrite rewrite = new CatalogRewrite(old);
        lost.values().forEach(rewrite::remove);
        rewrite.endJobs(latest);
        rewrite.setRecoveryTime(time);
        for (Bytes key : List.of(CatalogKeys.NEXT_TABLE, CatalogKeys.NEXT_JOB))
            rewrite.setCounter(key, rewrite.counter(key) + SKIPPED_IDS);
        Map<NodeId, SortedMap<ShardId, List<KeyRange>>> damage = new TreeMap<>();
        survivors.forEach(each -> damage.put(each.node(), each.damaged()));
        var choice =
                new ShardChoice(
                        old,
                        nodes(),
                        damage,
                        copies,
                        rewrite.counter(CatalogKeys.NEXT_SHARD) + SKIPPED_IDS);
        rewrite.setSystemShard(choice.systemShard(newest.node()));
        for (TableEntry table : old.tables())
            if (!table.id().equals(TableId.SYSTEM)) recover(table, choice, rewrite);
        rewrite.setCounter(CatalogKeys.NEXT_SHARD, choice.nextShard());
        catalog.replaceAll(rewrite.rows(), old.version() + SKIPPED_CATALOG_VERSIONS);
    }

    List<NodeId> nodes() {
        return survivors.stream().map(Inventory::node).toList();
    }

    Stream<RecoveredShard> shards() {
        return tables.values().stream().flatMap(List::stream);
    }

    /// The policy that the table had, or was about to get.
    TablePolicy wantedPolicy(TableEntry table) {
        return old.policyChange(table.id()).map(PolicyChange::to).orElse(table.policy());
    }

    /// A catalog file has only committed rows; logs are ordered by their terms first.
    private Inventory withNewestCatalog() {
        Comparator<Inventory> byVersion =
                Comparator.comparingLong(each -> each.catalog().version());
        Comparator<Inventory> byTerm = Comparator.comparingLong(each -> each.catalog().term());
        Stream<Inventory> files = survivors.stream().filter(each -> each.catalog().term() == 0);
        return Stream.concat(
                        survivors.stream().max(byTerm.thenComparing(byVersion)).stream(), files)
                .max(byVersion)
                .filter(each -> each.catalog().version() > 0)
                .orElseThrow(() ->
                        new RecoveryException(
                                "no survivor has ever read the catalog, so there is nothing to recover from"));
    }

    private void findLostNodes() {
        for (NodeEntry node : old.nodes()) lost.put(node.id(), node);
        for (Inventory survivor : survivors) {
            if (!survivor.cluster().equals(survivors.getFirst().cluster()))
                throw new RecoveryException(
                        "the survivors belong to two clusters, "
                                + survivors.getFirst().cluster()
                                + " and "
                                + survivor.cluster()
                                + "; name those of one");
            for (NodeEntry node : survivor.nodes()) lost.putIfAbsent(node.id(), node);
        }
        for (ShardCopy copy : copies)
            for (Member member : copy.descriptor().members())
                lost.putIfAbsent(
                        member.node(), new NodeEntry(member.node(), member.node().toString(), ""));
        for (NodeId node : nodes()) {
            if (old.isRemoved(node))
                throw new RecoveryException(
                        "node "
                                + old.nameOf(node)
                                + " was removed from the cluster, so it is no survivor; leave it out");
            lost.remove(node);
        }
        lost.keySet().removeIf(old::isRemoved);
    }

    private void refuseIfNeedless() {
        if (old.shards().stream().allMatch(this::canReplaceLostMembers))
            throw new RecoveryException(
                    "no majority is lost: these nodes can serve every shard. Start them, and give up the others with capstan node remove or node replace");
    }

    private boolean canReplaceLostMembers(ShardDescriptor shard) {
        List<NodeId> nodes = new ArrayList<>();
        for (Inventory each : survivors)
            if (!each.damaged().containsKey(shard.shard())) nodes.add(each.node());
        if (old.lacks(shard, Trait.ONE_ORDER))
            return nodes.stream().anyMatch(shard::holdsRowsOn)
                    && (nodes.size() == survivors.size()
                            || !ReplicaReplacer.mayHoldLastCopy(
                                    shard, old, member -> !nodes.contains(member.node())));
        return EpochRows.canChangeMembers(old, shard, nodes::contains);
    }

    private void recover(TableEntry table, ShardChoice choice, CatalogRewrite rewrite) {
        List<RecoveredShard> shards = choice.of(table);
        tables.put(table.id(), shards);
        if (!TableProtocol.of(table.policy()).has(Trait.IN_MEMORY))
            noteLosses(table, shards, rewrite);
        rewrite.setShards(
                table.id(),
                shards.stream().map(RecoveredShard::row).toList(),
                Stream.concat(
                                old.shardsOf(table.id()).values().stream(),
                                copies.stream()
                                        .map(ShardCopy::descriptor)
                                        .filter(shard -> shard.table().equals(table.id())))
                        .toList());
        if (TableProtocol.of(table.policy()).has(Trait.ONE_ORDER))
            rewrite.setOneReplica(table, wantedPolicy(table).replicas());
    }

    private void noteLosses(TableEntry table, List<RecoveredShard> shards, CatalogRewrite rewrite) {
        SortedMap<ShardId, ShardDescriptor> gone = new TreeMap<>();
        old.shardsOf(table.id()).values().forEach(shard -> gone.put(shard.shard(), shard));
        for (RecoveredShard shard : shards) {
            gone.remove(shard.row().shard());
            if (shard.loss() != RecoveredShard.Loss.NONE || !shard.unreliable().isEmpty())
                shard.source()
                        .ifPresent(copy ->
                                rewrite.setLostAfter(
                                        shard.row(),
                                        shard.unreliable().isEmpty()
                                                ? copy.stamp()
                                                : HybridTime.ZERO));
        }
        gone.values().forEach(shard -> rewrite.setLostAfter(shard, HybridTime.ZERO));
    }
}
