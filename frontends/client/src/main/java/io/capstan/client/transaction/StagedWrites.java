package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult.RowsRead;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.transaction.KeyCover;
import io.capstan.core.transaction.NumberRanges;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.StagedRead;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Reads a transaction's staged writes back from its shards, and lays them over the committed rows.
/// Writes in the buffer are later, and lie over both.
///
/// It takes a request of its own, so the versions and hashes of the transaction's reads stay those
/// of the committed rows.
record StagedWrites(
        TransactionRequests requests, TransactionBuffer buffer, TransactionReads reads) {
    /// `rows`: those of the keys, without the staged writes.
    Promise<Map<Bytes, Row>> over(TableBuffer table, Collection<Bytes> keys, Map<Bytes, Row> rows) {
        if (table.staged == null) return Promise.of(rows);
        List<Bytes> unbuffered = keys.stream().filter(key -> table.writeOf(key) == null).toList();
        return fetch(table, unbuffered, table.staged.shown, buffer.numbers.exceptShown())
                .map(writes -> {
                    writes.forEach(
                            (key, row) -> rows.compute(key, (unused, stored) -> row.orElse(null)));
                    return rows;
                });
    }

    /// The hidden writes of these keys; empty for a deletion.
    Promise<Map<Bytes, Optional<Row>>> hidden(TableBuffer table, Collection<Bytes> keys) {
        return table.staged == null
                ? Promise.of(Collections.emptyMap())
                : fetch(table, keys, table.staged.hidden, buffer.numbers.exceptHidden());
    }

    private Promise<Map<Bytes, Optional<Row>>> fetch(
            TableBuffer table, Collection<Bytes> keys, KeyCover cover, NumberRanges excluded) {
        Map<Bytes, Optional<Row>> found = new LinkedHashMap<>();
        TreeSet<Bytes> missing = new TreeSet<>();
        for (Bytes key : keys) if (cover.contains(table.routingKey(key))) missing.add(key);
        return Promise.repeat(() ->
                missing.isEmpty()
                        ? Promise.of(Optional.of(found))
                        : read(
                                        table,
                                        new RowsToRead.Keys(TransactionReads.takeBatch(missing)),
                                        excluded)
                                .map(read -> {
                                    found.putAll(writesIn(read));
                                    missing.addAll(read.unread());
                                    return Optional.empty();
                                }));
    }

    /// `page`: the answer to `asked`, without the staged writes.
    Promise<ScanPage> over(TableBuffer table, RowsToRead.Page asked, ScanPage page) {
        boolean isOrdered = table.table.policy().partitioning() == Partitioning.RANGE;
        Bytes end = isOrdered && page.more().isEmpty() ? asked.keys().until() : page.more();
        if (table.staged == null || !table.staged.shown.overlaps(new KeyRange(asked.start(), end)))
            return Promise.of(page);
        KeyRange keys = isOrdered ? new KeyRange(asked.keys().from(), end) : asked.keys();
        return read(
                        table,
                        new RowsToRead.Page(keys, asked.start(), asked.limit()),
                        buffer.numbers.exceptShown())
                .map(read -> {
                    Bytes reached = read.page().orElseThrow().routingKeys().until();
                    boolean endsEarlier =
                            !reached.isEmpty() && (end.isEmpty() || reached.compareTo(end) < 0);
                    return merge(
                            table,
                            page.rows(),
                            read,
                            endsEarlier ? reached : page.more(),
                            asked.limit());
                });
    }

    /// The page ends at `end`, up to which both sides are complete, or earlier at its limit.
    private static ScanPage merge(
            TableBuffer table, List<Row> rows, RowsRead staged, Bytes end, int limit) {
        TreeMap<Bytes, Row> merged = new TreeMap<>();
        for (Row row : rows) merged.put(table.routingKey(row.key()), row);
        writesIn(staged)
                .forEach((key, row) -> {
                    if (table.writeOf(key) == null)
                        merged.compute(table.routingKey(key), (unused, stored) -> row.orElse(null));
                });
        if (!end.isEmpty()) merged.tailMap(end).clear();
        Bytes more = end;
        while (merged.size() > limit) more = merged.pollLastEntry().getKey();
        return new ScanPage(List.copyOf(merged.values()), more);
    }

    private static Map<Bytes, Optional<Row>> writesIn(RowsRead read) {
        Map<Bytes, Optional<Row>> writes = new LinkedHashMap<>();
        for (Row row : read.rows()) writes.put(row.key(), Optional.of(row));
        for (Bytes key : read.skipped()) writes.put(key, Optional.empty());
        return writes;
    }

    /// The time makes the leader apply the last step of staging first.
    private Promise<RowsRead> read(TableBuffer table, RowsToRead target, NumberRanges excluded) {
        return requests.read(
                        table.table.id(),
                        new TransactionQuery.Read(
                                target,
                                ReadTime.atLeast(reads.latestRead()),
                                Optional.empty(),
                                Optional.of(new StagedRead(requests.attempt(), excluded))))
                .map(outcome -> (RowsRead) reads.done(outcome).result());
    }
}
