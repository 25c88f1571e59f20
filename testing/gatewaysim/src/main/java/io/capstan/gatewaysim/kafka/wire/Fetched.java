package io.capstan.gatewaysim.kafka.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// What a consumer makes of a fetch.
///
/// @param events by their offsets, without markers and without those of the listed aborted
///   transactions
/// @param next where the following fetch begins
public record Fetched(
        SortedMap<Long, Event> events,
        long next,
        long logStart,
        long lastStable,
        long highWatermark) {
    /// Clients with this version of `Fetch` may show control records. It has no log start.
    static final int OLDEST_VERSION = 4;

    /// As Java's consumer does it: a listed transaction lasts from its first offset to its
    /// producer's next abort marker.
    static Fetched of(long from, FetchResponseData.PartitionData data, int version) {
        List<AbortedTransaction> aborted =
                new ArrayList<>(Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
        Set<Long> abortedProducers = new TreeSet<>();
        SortedMap<Long, Event> events = new TreeMap<>();
        long next = from;
        for (RecordBatch batch :
                (data.records() instanceof MemoryRecords records ? records : MemoryRecords.EMPTY)
                        .batches()) {
            batch.ensureValid();
            if (batch.lastOffset() < from) continue;
            if (next > from && batch.baseOffset() < next)
                throw new IllegalStateException("two batches overlap at " + batch.baseOffset());
            next = batch.nextOffset();
            for (AbortedTransaction listed : List.copyOf(aborted))
                if (listed.firstOffset() <= batch.lastOffset() && aborted.remove(listed))
                    abortedProducers.add(listed.producerId());
            if (batch.isControlBatch()) {
                if (version == OLDEST_VERSION && !batch.isTransactional())
                    throw new IllegalStateException("nobody has written " + batch.baseOffset());
                for (Record marker : batch)
                    if (ControlRecordType.parse(marker.key()) == ControlRecordType.ABORT)
                        abortedProducers.remove(batch.producerId());
            } else if (!batch.isTransactional() || !abortedProducers.contains(batch.producerId())) {
                for (Record record : batch) events.put(record.offset(), eventOf(record));
            }
        }
        return new Fetched(
                events.tailMap(from),
                next,
                data.logStartOffset(),
                data.lastStableOffset(),
                data.highWatermark());
    }

    private static Event eventOf(Record record) {
        return new Event(
                text(record.key()), Optional.ofNullable(record.value()).map(Fetched::text));
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }
}
