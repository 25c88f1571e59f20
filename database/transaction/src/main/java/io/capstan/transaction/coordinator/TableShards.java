package io.capstan.transaction.coordinator;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Divides keys and pages among the shards of a known table.
final class TableShards {
    /// A scan learns of further bounds when it has reached the last of these.
    private static final int MAX_BOUNDS = 32;

    private final ShardDirectory directory;
    private final TableId table;
    private final ShardDescriptor first;

    TableShards(ShardDirectory directory, TableId table) {
        this.directory = directory;
        this.table = table;
        first = directory.shardsOf(table).values().iterator().next();
    }

    ShardId ofKey(Bytes key) {
        return first.range().until().isEmpty()
                ? first.shard()
                : ofRoutingKey(first.partitioning().routingKey(key));
    }

    ShardId ofRoutingKey(Bytes routingKey) {
        return directory.shardAt(table, routingKey).orElseThrow().shard();
    }

    /// The routing key whose shard comes first when the rows are divided; empty if there are none.
    Optional<Bytes> firstRoutingKey(ReadWriteSet rows) {
        Partitioning partitioning = first.partitioning();
        if (!rows.writes().isEmpty())
            return Optional.of(partitioning.routingKey(rows.writes().getFirst().key()));
        if (!rows.keyReads().isEmpty())
            return Optional.of(partitioning.routingKey(rows.keyReads().getFirst().key()));
        return rows.pageReads().stream().findFirst().map(page -> page.routingKeys().from());
    }

    /// The shard of the first write comes first. Each page must lie in one shard ([PageDivision]).
    /// Of the fields only the needed locks pass, so no client can put another into a log.
    Map<ShardId, ReadWriteSet> divide(ReadWriteSet rows) {
        if (first.range().until().isEmpty() && !rows.writes().isEmpty() && rows.fields().isEmpty())
            return Collections.singletonMap(first.shard(), rows);
        Map<ShardId, ReadWriteSet.Builder> builders = new LinkedHashMap<>();
        Function<ShardId, ReadWriteSet.Builder> of =
                shard -> builders.computeIfAbsent(shard, _ -> new ReadWriteSet.Builder());
        for (Mutation write : rows.writes()) of.apply(ofKey(write.key())).add(write);
        rows.divideKeyReads(read -> of.apply(ofKey(read.key())));
        for (PageRead page : rows.pageReads())
            of.apply(ofRoutingKey(page.routingKeys().from())).add(page);
        Map<ShardId, ReadWriteSet> divided = new LinkedHashMap<>();
        builders.forEach((shard, builder) -> divided.put(shard, builder.build()));
        return divided;
    }

    /// In the order of the shards' ids, so that all transactions lock in the same order.
    NavigableMap<ShardId, RowsToRead> divide(RowsToRead target) {
        TreeMap<ShardId, RowsToRead> divided = new TreeMap<>();
        switch (target) {
            case RowsToRead.Keys keys -> {
                Map<ShardId, List<Bytes>> byShard = new TreeMap<>();
                for (Bytes key : keys.keys())
                    byShard.computeIfAbsent(ofKey(key), _ -> new ArrayList<>()).add(key);
                byShard.forEach((shard, its) -> divided.put(shard, new RowsToRead.Keys(its)));
            }
            case RowsToRead.Page page -> divided.put(ofRoutingKey(page.start()), page);
            case RowsToRead.Part part -> divided.put(ofStart(part), part);
            case RowsToRead.Recheck recheck ->
                    divide(new ReadWriteSet(recheck.keys(), recheck.pages(), List.of()))
                            .forEach((shard, its) ->
                                    divided.put(
                                            shard,
                                            new RowsToRead.Recheck(
                                                    its.keyReads(), its.pageReads())));
        }
        return divided;
    }

    private ShardId ofStart(RowsToRead.Part part) {
        if (!part.backward()) return ofRoutingKey(part.span().from());
        SortedMap<Bytes, ShardDescriptor> all = directory.shardsOf(table);
        Bytes end = part.span().until();
        return ofRoutingKey(end.isEmpty() ? all.lastKey() : all.headMap(end).lastKey());
    }

    /// The first bounds between shards that the part's scan will cross.
    List<Bytes> boundsIn(RowsToRead.Part part) {
        KeyRange span = part.span();
        SortedMap<Bytes, ShardDescriptor> later = directory.shardsOf(table).tailMap(span.from());
        SortedMap<Bytes, ShardDescriptor> inside =
                span.until().isEmpty() ? later : later.headMap(span.until());
        return (part.backward() ? inside.reversed() : inside)
                .keySet().stream()
                        .filter(start -> !start.equals(span.from()))
                        .limit(MAX_BOUNDS)
                        .toList();
    }
}
