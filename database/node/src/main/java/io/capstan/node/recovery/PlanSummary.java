package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;

/// What people need to know of a recovery before they confirm it.
///
/// - `id`: equal wherever the plan is made from the same survivors.
/// - `catalogMayLack`: changes of tables, users and settings may be lost.
/// - `committed`: the prepared transactions that a survivor knows to be committed.
/// - `undecided`: the other prepared ones.
public record PlanSummary(
        String id,
        List<String> survivors,
        List<String> lost,
        boolean catalogMayLack,
        List<Table> tables,
        long committed,
        long undecided) {
    /// - `replicas`: how many it had.
    /// - `formerOptions`: the other options that the recovery changes, with their values before.
    /// - `protocol`: the one that it has afterwards.
    /// - `behind`: the shards that may lack their latest writes.
    /// - `lastWrite`: the earliest of their last writes; empty if earlier ones may be lost too.
    /// - `empty`: the key ranges that no survivor has.
    /// - `damaged`: the key ranges whose rows may be missing, outdated, or back after their
    ///   deletion.
    public record Table(
            String name,
            boolean leaderless,
            int replicas,
            SortedMap<String, String> formerOptions,
            String protocol,
            int shards,
            long behind,
            Optional<HybridTime> lastWrite,
            List<KeyRange> empty,
            List<KeyRange> damaged) {}

    static PlanSummary of(RecoveryPlan plan) {
        Bytes all =
                plan.survivors.stream()
                        .map(each -> each.withoutTime().encode())
                        .reduce(Bytes.EMPTY, Bytes::concat);
        List<Attempt> prepared =
                plan.shards()
                        .flatMap(shard -> shard.source().stream())
                        .flatMap(copy -> copy.prepared().stream())
                        .distinct()
                        .toList();
        long committed = prepared.stream().filter(plan.commits::containsKey).count();
        List<NodeId> witnesses =
                plan.copies.stream()
                        .filter(copy -> copy.shard().equals(ShardId.SYSTEM) && copy.intact())
                        .map(copy -> copy.member().node())
                        .toList();
        return new PlanSummary(
                String.format(Locale.ROOT, "%08x", Inventory.checksum(all)),
                plan.nodes().stream().map(plan.old::nameOf).sorted().toList(),
                plan.lost.values().stream().map(NodeEntry::name).sorted().toList(),
                plan.old
                        .shard(ShardId.SYSTEM)
                        .orElseThrow()
                        .hasMajority(node -> !witnesses.contains(node)),
                plan.old.tables().stream()
                        .filter(table -> plan.tables.containsKey(table.id()))
                        .map(table -> of(plan, table))
                        .toList(),
                committed,
                prepared.size() - committed);
    }

    private static Table of(RecoveryPlan plan, TableEntry table) {
        List<RecoveredShard> shards = plan.tables.getOrDefault(table.id(), List.of());
        List<RecoveredShard> behind =
                shards.stream()
                        .filter(shard -> shard.loss() == RecoveredShard.Loss.LATEST_WRITES)
                        .toList();
        TablePolicy recovered = plan.catalog.table(table.id()).orElseThrow().policy();
        SortedMap<String, String> former = PolicyOptions.toOptions(table.policy());
        former.entrySet().removeAll(PolicyOptions.toOptions(recovered).entrySet());
        former.remove("replicas");
        // A replica that lagged behind an online copy lacks rows of any age.
        HybridTime copiedAt =
                plan.old
                        .copies()
                        .into(table.id())
                        .map(TableCopy::completeAt)
                        .orElse(HybridTime.ZERO);
        return new Table(
                table.name(),
                !TableProtocol.of(table.policy()).has(Trait.ONE_ORDER),
                plan.wantedPolicy(table).replicas(),
                former,
                recovered.replication(),
                shards.size(),
                behind.size(),
                behind.stream()
                        .flatMap(shard -> shard.source().stream())
                        .filter(copy -> plan.old.keepsWritesInNewestLog(copy.descriptor()))
                        .map(ShardCopy::stamp)
                        .reduce(HybridTime::min)
                        .filter(last -> !copiedAt.isAfter(last)),
                shards.stream()
                        .filter(shard -> shard.loss() == RecoveredShard.Loss.ALL_ROWS)
                        .map(shard -> shard.row().range())
                        .toList(),
                shards.stream().flatMap(shard -> shard.unreliable().stream()).distinct().toList());
    }
}
