package io.capstan.placement.balance;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.ClusterSetting;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Partitioning;
import io.capstan.placement.ShardRanges;
import io.capstan.placement.balance.BalanceOptions.Heat;
import io.capstan.placement.balance.ShardView.Usage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Chooses the shards that split and merge. Only shards with a log do.
///
/// | step | when |
/// | --- | --- |
/// | split at the middle of the bytes | the shard is larger than `split.size` |
/// | split at the middle of the load | it has been hot for a while, its leader is busy, and there is a second node |
/// | merge | two neighbours have long been cold, are small together, and the right one is almost empty |
///
/// Invariants
/// 1. Neither undoes the other: a merged shard must grow fourfold to split, and the halves of a
///    split must shrink to a quarter to merge.
/// 2. A boundary stays if a user asked for it, if the table was created with it, or if it is an
///    edge of a partition with an entry in the table's directory.
final class Resizing {
    /// The most notes about shards in a plan; the largest shards come first.
    private static final int MAX_NOTES = 8;

    /// The rows of the right shard travel in one log entry of the left one, which may hold four
    /// times as much; sizes are only estimates. Larger shards stay.
    private static final long MAX_ABSORBED_BYTES = 1L << 20;

    /// A node whose turns take this share of its time is busy: it serves its sockets between them.
    private static final double BUSY_SHARE = 0.5;

    private static final long DEFAULT_SPLIT_LOAD =
            Long.parseLong(ClusterSetting.SPLIT_LOAD.defaultValue());

    private final Nodes nodes;
    private final BalanceOptions options;
    private final List<PlannedShard> oversized = new ArrayList<>();
    private final List<Neighbours> undersized = new ArrayList<>();
    private final SortedMap<TableId, Integer> shardCounts = new TreeMap<>();
    private @Nullable PlannedShard previous;

    private record Neighbours(PlannedShard left, PlannedShard right) {}

    Resizing(Nodes nodes, BalanceOptions options) {
        this.nodes = nodes;
        this.options = options;
    }

    void add(PlannedShard shard) {
        if (!shard.view.has(Trait.SPLITS)) return;
        shardCounts.merge(shard.view.table().id(), 1, Integer::sum);
        if (isLarge(shard.view.usage()) || isHot(shard.view.usage())) oversized.add(shard);
        if (previous != null && mayMerge(previous, shard))
            undersized.add(new Neighbours(previous, shard));
        previous = shard;
    }

    /// Adds at most `limit` steps, splits first.
    void plan(int limit, List<Step> steps, List<String> notes) {
        int end = steps.size() + limit;
        int notesEnd = notes.size() + MAX_NOTES;
        oversized.sort(Comparator.comparingLong(shard -> -shard.view.usage().bytes()));
        for (PlannedShard shard : oversized) {
            if (steps.size() >= end) return;
            if (shard.busy) continue;
            Optional<String> obstacle = splitObstacle(shard);
            if (obstacle.isEmpty()) steps.add(split(shard));
            else if (notes.size() < notesEnd)
                notes.add(
                        String.format(
                                Locale.ROOT,
                                "%s is not split, although %s: %s",
                                shard.view.label(),
                                splitCause(shard.view.usage()),
                                obstacle.get()));
        }
        for (Neighbours pair : undersized)
            if (steps.size() < end && !pair.left.busy && !pair.right.busy && hasSurplus(pair.left))
                steps.add(merge(pair.left, pair.right));
    }

    private boolean isLarge(Usage usage) {
        return usage.bytes() > options.splitBytes();
    }

    private boolean isHot(Usage usage) {
        return options.heatOf(usage.load()) == Heat.HOT
                && usage.steadyFor().compareTo(options.hotTime()) >= 0;
    }

    private boolean splitsByLoad(Usage usage) {
        return isHot(usage) && usage.middleByLoad().isPresent() && nodes.size() > 1;
    }

    private Optional<Bytes> splitKey(Usage usage) {
        if (splitsByLoad(usage)) return usage.middleByLoad();
        return isLarge(usage) ? usage.middleBySize() : Optional.empty();
    }

    private String splitCause(Usage usage) {
        if (isLarge(usage) && !splitsByLoad(usage))
            return String.format(
                    Locale.ROOT,
                    "it holds %s, and split.size is %s",
                    Measure.bytes(usage.bytes()),
                    Measure.bytes(options.splitBytes()));
        return String.format(
                Locale.ROOT,
                "it has had more than split.load for %s, now %s",
                Durations.format(options.hotTime()),
                Measure.load(usage.load()));
    }

    private Optional<String> splitObstacle(PlannedShard shard) {
        Usage usage = shard.view.usage();
        if (shard.view.partition().isPresent())
            return Optional.of(
                    "it is one partition, which is never divided; capstan directory list --all names it");
        if (splitKey(usage).filter(key -> isInside(shard.view, key)).isEmpty())
            return Optional.of(whyNoKey(usage));
        if (!isLarge(usage) && !needsRelief(shard))
            return Optional.of("its leader has time left, and commits over two shards cost more");
        if (Arrays.stream(shard.holders)
                .anyMatch(node -> nodes.replicas(node) >= options.maxShardsPerNode()))
            return Optional.of(Obstacle.SHARD_LIMIT.text + "; add nodes, or raise it");
        return Optional.empty();
    }

    /// Whoever has lowered `split.load` wants splits before a node is busy.
    private boolean needsRelief(PlannedShard shard) {
        return options.splitLoad() < DEFAULT_SPLIT_LOAD || nodes.isBusy(shard.leader, BUSY_SHARE);
    }

    private static boolean isInside(ShardView shard, Bytes key) {
        return shard.range().contains(key) && !key.equals(shard.range().from());
    }

    private String whyNoKey(Usage usage) {
        if (isLarge(usage)) return "no key that halves it is known";
        // The key is the users' data, which not everybody who reads a plan may see.
        if (usage.hasHotRow()) return "most requests are for one row, which capstan top shows";
        if (nodes.size() == 1) return "there is no second node to take a half";
        return "no key halves its load, as when rows are appended in the order of their keys";
    }

    private Step split(PlannedShard shard) {
        shard.busy = true;
        for (int node : shard.holders) nodes.addReplica(node, 0);
        Usage usage = shard.view.usage();
        return new Step.Split(
                shard.view,
                splitKey(usage).orElseThrow(),
                "split " + shard.view.label(),
                splitCause(usage));
    }

    private boolean mayMerge(PlannedShard left, PlannedShard right) {
        Bytes boundary = right.view.range().from();
        TablePolicy policy = right.view.table().policy();
        return isLongCold(left)
                && isLongCold(right)
                && left.view.table().id().equals(right.view.table().id())
                && !boundary.isEmpty()
                && boundary.equals(left.view.range().until())
                && left.view.usage().bytes() + right.view.usage().bytes() <= options.mergeBytes()
                && right.view.usage().bytes() <= MAX_ABSORBED_BYTES
                && !right.view.startsAtManualSplit()
                && left.view.ownPlacement().isEmpty()
                && right.view.ownPlacement().isEmpty()
                && left.view.holders().stream().allMatch(left.rule::allows)
                && !((policy.partitioning() == Partitioning.HASH
                                || TableProtocol.of(policy).keepsPrefixes())
                        && ShardRanges.isFirstBoundary(boundary, policy.shards()));
    }

    private boolean isLongCold(PlannedShard shard) {
        Usage usage = shard.view.usage();
        return shard.complete
                && options.heatOf(usage.load()) == Heat.COLD
                && usage.steadyFor().compareTo(options.holdTime()) >= 0;
    }

    /// Whether the table has more shards than it was created with. A user may have merged some of
    /// those.
    private boolean hasSurplus(PlannedShard shard) {
        return shardCounts.getOrDefault(shard.view.table().id(), 0)
                > shard.view.table().policy().shards();
    }

    private Step merge(PlannedShard left, PlannedShard right) {
        left.busy = true;
        right.busy = true;
        shardCounts.merge(left.view.table().id(), -1, Integer::sum);
        long bytes = left.view.usage().bytes() + right.view.usage().bytes();
        return new Step.Merge(
                left.view,
                right.view,
                "merge " + right.view.id() + " into " + left.view.label(),
                String.format(
                        Locale.ROOT,
                        "together they hold %s, and they have had few requests for %s",
                        Measure.bytes(bytes),
                        Durations.format(options.holdTime())));
    }
}
