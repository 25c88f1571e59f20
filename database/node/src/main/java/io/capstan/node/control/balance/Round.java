package io.capstan.node.control.balance;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.statistics.ClusterStatistics;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.statistics.NodeWork;
import io.capstan.placement.balance.BalanceOptions;
import io.capstan.placement.balance.MoveSlots;
import io.capstan.placement.balance.Plan;
import io.capstan.placement.balance.Planner;
import io.capstan.placement.balance.ShardView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Shows the planner all shards, a limited number in each turn.
final class Round {
    /// The most shards of one turn; they take about ten milliseconds. A larger cluster's round
    /// takes several turns, a second apart.
    static final int SHARDS_PER_TURN = 4_000;

    /// If more than one in so many shards were never measured, the nodes' bytes and loads are too
    /// uncertain to move anything.
    private static final int KNOWN_PER_UNKNOWN = 50;

    final NodeViews nodes;
    private final Catalog catalog;
    private final History history;
    private final Planner planner;
    private final SideLayouts sides;
    private final ShardViews views;
    private final BalanceOptions options;
    private final SortedMap<ShardId, NodeId> coordinators = new TreeMap<>();
    private final SortedMap<TableId, Double> scatteredLoads = new TreeMap<>();
    private final long startNanos;
    private final Deque<TableEntry> tables = new ArrayDeque<>();
    private final Deque<ShardDescriptor> shardsOfFirst = new ArrayDeque<>();
    private @Nullable Bytes storageId;
    private int added;

    Round(
            JobContext context,
            ClusterStatistics statistics,
            SortedMap<NodeId, NodeWork> work,
            BalanceOptions options,
            History history,
            NodeViews nodes,
            PendingSplits splits) {
        startNanos = context.now().monotonicNanos();
        catalog = context.catalog();
        this.history = history;
        this.nodes = nodes;
        Localities localities = Localities.in(catalog.rows());
        sides = new SideLayouts(catalog, localities);
        planner = new Planner(nodes.all(), localities, options);
        this.options = options;
        work.forEach((node, its) -> {
            planner.setBusyShare(node, its.busyPercent() / 100.0);
            history.busyFor(node, its.busyPercent() / 100.0, options, startNanos)
                    .ifPresent(time -> planner.setBusyFor(node, time));
            coordinators.putAll(its.coordinators());
        });
        views = new ShardViews(context, statistics, work.values(), options, history, nodes, splits);
        for (TableEntry table : catalog.tables())
            if (!table.id().equals(TableId.SYSTEM)) tables.add(table);
        if (!localities.isEmpty())
            planner.addSystemGroup(
                    views.of(
                            catalog.table(TableId.SYSTEM).orElseThrow(),
                            catalog.shard(ShardId.SYSTEM).orElseThrow()));
    }

    /// Returns whether all shards have been added.
    boolean advance() {
        int end = added + SHARDS_PER_TURN;
        while (!tables.isEmpty() && added < end) {
            TableEntry table = tables.getFirst();
            if (shardsOfFirst.isEmpty()) {
                shardsOfFirst.addAll(catalog.shardsOf(table.id()).values());
                storageId = null;
                planner.beginTable(
                        table,
                        sides.placementOf(table, Placement.in(catalog.rows(), table.id())),
                        shardsOfFirst.size());
            }
            for (; !shardsOfFirst.isEmpty() && added < end; added++)
                add(table, shardsOfFirst.removeFirst());
            if (shardsOfFirst.isEmpty()) tables.removeFirst();
        }
        return tables.isEmpty();
    }

    private void add(TableEntry table, ShardDescriptor shard) {
        if (SqlKeyspace.isOrdered(table)) followSqlTable(table, shard);
        ShardView view = views.of(table, shard);
        boolean isScattered = history.scattered.contains(table.id());
        if (isScattered) scatteredLoads.merge(table.id(), view.usage().load(), Double::sum);
        history.of(shard, startNanos)
                .votes
                .update(Optional.ofNullable(coordinators.get(shard.shard())), options, startNanos)
                .filter(_ -> !isScattered)
                .ifPresentOrElse(node -> planner.addToGroup(view, node), () -> planner.add(view));
    }

    /// A load often uses only one table of a database, so each is spread by itself.
    private void followSqlTable(TableEntry keyspace, ShardDescriptor shard) {
        Bytes id = SqlKeyspace.storageId(shard);
        if (storageId != null && id.equals(storageId)) return;
        storageId = id;
        planner.beginPart(
                keyspace,
                "one table in " + keyspace.name(),
                SqlKeyspace.shardsAt(id, catalog.shardsOf(keyspace.id())));
    }

    void limitMoves(MoveSlots senders, MoveSlots receivers) {
        planner.limitMoves(senders, receivers);
    }

    boolean lacksFigures() {
        return views.unknown() * KNOWN_PER_UNKNOWN > added;
    }

    Plan finish(Plan.Limits limits, long number) {
        history.forgetUnseenSince(startNanos);
        history.scattered.update(scatteredLoads, options.holdTime(), startNanos);
        if (history.wasAnyNodeBusy(startNanos)) planner.levelSmallLoads();
        history.withoutNewReplicas.at(startNanos).forEach(planner::withholdReplicas);
        history.withoutNewLeaders.at(startNanos).forEach(planner::withholdLeaders);
        return planner.plan(limits, number);
    }
}
