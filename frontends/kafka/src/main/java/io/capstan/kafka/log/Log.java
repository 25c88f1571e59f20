package io.capstan.kafka.log;

import io.capstan.client.gateway.LoadingMark;
import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Slot;
import io.capstan.kernel.program.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// One partition of a topic, during a step.
///
/// | key | row |
/// | --- | --- |
/// | `s` | the [State] |
/// | `d`, last offset, piece | the bytes of a batch |
/// | `i`, last offset | its [IndexRow] |
/// | `a`, offset of the marker | an [Aborted] transaction |
/// | `p`, producer id | see [Producers] |
///
/// Invariants
/// 1. An offset is given out once, also after a restore: the end leaps with the slot's epoch.
/// 2. Every transaction with a record below [#stable] has its marker.
/// 3. While something can expire, a deadline is set.
public final class Log {
    private static final Bytes EXPIRY = Bytes.utf8("e");
    private static final long NEVER = Long.MAX_VALUE;

    /// Takes the place of the incarnation once the topic is deleted.
    static final long RETIRED = -1;

    /// One run of [#expire] deletes about so much.
    private static final int EXPIRED_BYTES = 8 << 20;

    /// A record outlives its time by up to a tenth, within these bounds, so that many go at once.
    private static final long MIN_SLACK_MILLIS = 500;

    private static final long MAX_SLACK_MILLIS = 60_000;

    record Open(Producer producer, long transaction, long firstOffset) {}

    /// `stable`: the last stable offset just after its marker.
    public record Aborted(long producerId, long firstOffset, long stable) {}

    /// How far compaction has come.
    ///
    /// @param aging the tombstones below this offset were there at `agingSinceMillis`; 0 without
    ///   any
    record Cleaned(long until, long aging, long agingSinceMillis) {}

    /// `kept`: no rows lie below this offset; those between it and `start` are about to go. A
    /// restore reads the incarnation and `end` by their positions (`KafkaDescription`).
    record State(
            LogRules rules,
            long kept,
            long start,
            long end,
            long appendedBytes,
            long storedBytes,
            long maxTimestamp,
            long expiryMillis,
            List<Open> open,
            Cleaned cleaned) {
        long visibleEnd(boolean onlyCommitted) {
            return onlyCommitted && !open.isEmpty()
                    ? Math.max(start, open.getFirst().firstOffset)
                    : end;
        }
    }

    final Slot slot;
    final long firstOffsetOfEpoch;
    final List<Open> open;
    LogRules rules;
    long start;
    long end;
    long appendedBytes;
    long storedBytes;
    long maxTimestamp;
    Cleaned cleaned;
    private long kept;
    private long expiryMillis;

    Log(Slot slot, State state) {
        this.slot = slot;
        firstOffsetOfEpoch = slot.firstOffsetOfEpoch();
        rules = state.rules;
        kept = state.kept;
        start = state.start;
        end = Math.max(state.end, firstOffsetOfEpoch);
        appendedBytes = state.appendedBytes;
        storedBytes = state.storedBytes;
        maxTimestamp = state.maxTimestamp;
        expiryMillis = state.expiryMillis;
        cleaned = state.cleaned;
        open = new ArrayList<>(state.open);
    }

    static Log empty(Slot slot, LogRules rules) {
        return new Log(
                slot, new State(rules, 0, 0, 0, 0, 0, -1, NEVER, List.of(), new Cleaned(0, 0, 0)));
    }

    /// Rejects the step unless the partition belongs to this topic.
    public static Log of(Slot slot, long incarnation) {
        return new Log(
                slot,
                stateOf(slot)
                        .filter(its -> its.rules.incarnation() == incarnation)
                        .orElseThrow(Code.UNKNOWN_TOPIC_OR_PARTITION::rejection));
    }

    /// Empty before the partition is created. A restore that has closed it rejects the step.
    static Optional<State> stateOf(Slot slot) {
        Optional<Bytes> row = slot.rows().value(slot.key('s', Bytes.EMPTY));
        Code.NOT_LEADER_OR_FOLLOWER.unless(!row.equals(Optional.of(LoadingMark.VALUE)));
        return row.map(value -> Slot.decode(value, State.class));
    }

    public void save() {
        slot.put(
                slot.key('s', Bytes.EMPTY),
                new State(
                        rules,
                        kept,
                        start,
                        end,
                        appendedBytes,
                        storedBytes,
                        maxTimestamp,
                        expiryMillis,
                        open,
                        cleaned));
    }

    /// The last stable offset: `read_committed` sees what lies below it.
    long stable() {
        return open.isEmpty() ? end : Math.max(start, open.getFirst().firstOffset);
    }

    long visibleEnd(boolean onlyCommitted) {
        return onlyCommitted ? stable() : end;
    }

    void begin(Producer producer, long transaction) {
        open.add(new Open(producer, transaction, end));
    }

    Optional<Open> openOf(long producerId) {
        return open.stream().filter(each -> each.producer.id() == producerId).findFirst();
    }

    /// Returns its first offset.
    public long append(Batch batch) {
        long first = end;
        end += batch.lastOffsetDelta() + 1L;
        maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
        var row =
                new IndexRow(
                        batch.bytes().length(),
                        batch.count(),
                        batch.isAbortMarker(),
                        appendedBytes,
                        slot.nowMillis(),
                        batch.maxTimestamp(),
                        maxTimestamp);
        store(end - 1, row, batch);
        appendedBytes += row.bytes();
        expireAt(isTooLarge(0) ? slot.nowMillis() + MIN_SLACK_MILLIS : withSlack(dueMillis(row)));
        return first;
    }

    void appendMarker(Marker marker) {
        Optional<Open> ended = openOf(marker.producer().id());
        ended.ifPresent(open::remove);
        long offset = append(Batch.of(marker, slot.nowMillis()));
        if (ended.isPresent() && !marker.commits())
            slot.put(
                    slot.key('a', offset),
                    new Aborted(marker.producer().id(), ended.get().firstOffset, stable()));
    }

    void store(long lastOffset, IndexRow row, Batch batch) {
        slot.put(slot.key('i', lastOffset), row);
        for (int from = 0; from < row.bytes(); from += RequestLimits.MAX_VALUE_BYTES)
            slot.rows()
                    .put(
                            pieceKey(lastOffset, from),
                            batch.bytes()
                                    .slice(
                                            from,
                                            Math.min(
                                                    row.bytes(),
                                                    from + RequestLimits.MAX_VALUE_BYTES)));
        storedBytes += row.bytes();
    }

    void delete(long lastOffset, IndexRow row) {
        slot.rows().delete(slot.key('i', lastOffset));
        if (row.isAbortMarker()) slot.rows().delete(slot.key('a', lastOffset));
        for (int from = 0; from < row.bytes(); from += RequestLimits.MAX_VALUE_BYTES)
            slot.rows().delete(pieceKey(lastOffset, from));
        storedBytes -= row.bytes();
    }

    private Bytes pieceKey(long lastOffset, int from) {
        return slot.key(
                'd',
                new WireWriter(Long.BYTES + 1)
                        .i64(lastOffset)
                        .u8(from / RequestLimits.MAX_VALUE_BYTES)
                        .take());
    }

    static long offsetIn(Bytes key) {
        return key.longAt(Partitions.PREFIX_BYTES + 1);
    }

    /// Visits the batches that end at or after `from` and before `until`, with their last offsets.
    void scanIndex(long from, long until, BiPredicate<Long, IndexRow> visitor) {
        if (from < until)
            slot.rows()
                    .scan(
                            new KeyRange(slot.key('i', from), slot.key('i', until)),
                            row ->
                                    visitor.test(
                                            offsetIn(row.key()),
                                            Slot.decode(row.value(), IndexRow.class)));
    }

    record Indexed(long lastOffset, IndexRow row) {}

    Optional<Indexed> first(long from, long until, Predicate<IndexRow> test) {
        List<Indexed> found = new ArrayList<>(1);
        scanIndex(
                from, until, (last, row) -> !(test.test(row) && found.add(new Indexed(last, row))));
        return found.stream().findFirst();
    }

    /// By bisection, the offset after the last batch that fails the test. All later ones must pass
    /// it.
    long boundary(long from, long until, Predicate<IndexRow> test) {
        while (from < until) {
            long middle = from + (until - from) / 2;
            Optional<Indexed> failed =
                    first(middle, until, _ -> true).filter(each -> !test.test(each.row));
            if (failed.isPresent()) from = failed.get().lastOffset + 1;
            else until = middle;
        }
        return from;
    }

    /// Visits whole batches, like [#scanIndex].
    void scanBatches(long from, long until, Predicate<StoredBatch> visitor) {
        if (from >= until) return;
        Bytes[] begun = {Bytes.EMPTY};
        slot.rows()
                .scan(
                        new KeyRange(slot.key('d', from), slot.key('d', until)),
                        row -> {
                            var batch =
                                    new Batch(
                                            begun[0].isEmpty()
                                                    ? row.value()
                                                    : begun[0].concat(row.value()));
                            boolean isWhole = batch.bytes().length() == batch.declaredBytes();
                            begun[0] = isWhole ? Bytes.EMPTY : batch.bytes();
                            return !isWhole
                                    || visitor.test(new StoredBatch(offsetIn(row.key()), batch));
                        });
    }

    private long dueMillis(IndexRow row) {
        long since = Math.max(row.arrivalMillis(), row.maxTimestamp());
        return rules.retentionMillis() < 0 || rules.retentionMillis() >= NEVER / 2 - since
                ? NEVER
                : since + rules.retentionMillis();
    }

    private long withSlack(long millis) {
        return millis == NEVER
                ? NEVER
                : Math.max(millis, slot.nowMillis())
                        + Math.clamp(
                                rules.retentionMillis() / 10, MIN_SLACK_MILLIS, MAX_SLACK_MILLIS);
    }

    private boolean isTooLarge(int withoutBytes) {
        return rules.retentionBytes() >= 0 && storedBytes - withoutBytes >= rules.retentionBytes();
    }

    /// Makes sure that [#expire] runs by then.
    void expireAt(long millis) {
        // A deadline that came while a restore had closed the partition is gone.
        if (millis >= expiryMillis) return;
        expiryMillis = millis;
        slot.schedule(EXPIRY, expiryMillis, 0, new LogSteps.Expire(rules.incarnation()));
    }

    /// Deletes the oldest batches, as far as the rules and one step allow.
    void expire() {
        expiryMillis = NEVER;
        long leastBytes = storedBytes - slot.rows().scaled(EXPIRED_BYTES);
        scanIndex(
                kept,
                end,
                (last, row) -> {
                    boolean isDue = dueMillis(row) <= slot.nowMillis() || isTooLarge(row.bytes());
                    if (last >= start && !isDue) {
                        expireAt(withSlack(dueMillis(row)));
                        return false;
                    }
                    delete(last, row);
                    kept = last + 1;
                    start = Math.max(start, kept);
                    if (storedBytes > leastBytes && !slot.hasDoneEnough()) return true;
                    expireAt(slot.nowMillis());
                    return false;
                });
    }
}
