package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.wire.WireWriter;
import io.capstan.storage.shard.PreparedParts;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.TransactionReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Answers the [ReadExtra] of a read. It never waits: a related row that would need that is left
/// out, and the client asks for it as usual.
final class ReadExtras {
    /// Further related rows are left out.
    private static final long MAX_BYTES = 64 << 10;

    /// With more counters the shard forgets the one that was used longest ago.
    private static final int MAX_COUNTERS = 1_024;

    private final ParticipantContext context;
    private final SequencedMap<Bytes, ReadExtra.Tickets> counters = new LinkedHashMap<>();
    private long countersMade;

    ReadExtras(ParticipantContext context) {
        this.context = context;
    }

    /// The read of `target` has found these rows at this time.
    Optional<ReadExtra.Answer> answer(
            ReadExtra extra, RowsToRead target, List<Row> found, HybridTime time) {
        return switch (extra) {
            case ReadExtra.RelatedRows related ->
                    Optional.of(unchangedSince(time, keysOf(related, found)));
            case ReadExtra.TakeTickets(int count) ->
                    target instanceof RowsToRead.Keys(List<Bytes> keys) && !keys.isEmpty()
                            ? Optional.of(take(keys.getFirst(), count))
                            : Optional.empty();
        };
    }

    private static List<Bytes> keysOf(ReadExtra.RelatedRows related, List<Row> found) {
        List<Bytes> keys = new ArrayList<>(related.keys());
        if (!related.rowPrefix().isEmpty())
            for (Row entry : found) {
                if (keys.size() >= ReadExtra.RelatedRows.MAX_ROWS) break;
                if (entry.key().startsWith(related.entryPrefix()))
                    keys.add(related.rowPrefix().concat(entry.value()));
            }
        return keys.subList(0, Math.min(keys.size(), ReadExtra.RelatedRows.MAX_ROWS));
    }

    /// Only a row without any later change is right for every kind of read time.
    private ReadExtra.Rows unchangedSince(HybridTime time, List<Bytes> keys) {
        ShardStore store = context.store();
        TransactionReader newest = store.readerAt(HybridTime.max(time, store.appliedStamp()));
        List<Row> rows = new ArrayList<>(keys.size());
        long bytes = 0;
        for (Bytes key : keys) {
            if (!isHere(key) || mayBeChanging(key) || !store.rows().isInMemory(key)) continue;
            Row row = newest.get(key).orElse(null);
            if (row == null || row.version().isAfter(time)) continue;
            bytes += key.length() + row.value().length();
            if (bytes > MAX_BYTES) break;
            rows.add(row);
        }
        return new ReadExtra.Rows(rows);
    }

    private boolean isHere(Bytes key) {
        ShardDescriptor shard = context.store().descriptor();
        return !key.isEmpty() && shard.range().contains(shard.partitioning().routingKey(key));
    }

    private boolean mayBeChanging(Bytes key) {
        if (context.mayHaveUnappliedWrite(key)) return true;
        PreparedParts prepared = context.store().transactions().prepared();
        return !prepared.isEmpty() && prepared.writerOf(List.of(key), HybridTime.MAX).isPresent();
    }

    private ReadExtra.Tickets take(Bytes key, int count) {
        ReadExtra.Tickets next = counters.remove(key);
        if (next == null) next = new ReadExtra.Tickets(newSeries(), 0);
        if (counters.size() == MAX_COUNTERS) counters.pollFirstEntry();
        // A copy, because the key may be a slice of a large message.
        counters.put(
                Bytes.wrap(key.toArray()),
                new ReadExtra.Tickets(next.series(), next.first() + count));
        return next;
    }

    /// Each leader has applied an entry of its own before it answers, and so has other stamps.
    private Bytes newSeries() {
        return new WireWriter()
                .i64(context.store().appliedStamp().value())
                .i64(context.now().monotonicNanos())
                .varint(countersMade++)
                .take();
    }
}
