package io.capstan.kafka.log;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.program.Suspect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The steps that read a partition.
public final class LogQueries {
    /// One read gives no more, unless its first batch has. So it can stay on the event loop.
    public static final int MAX_READ_BYTES = 896 << 10;

    private static final int MAX_READ_BATCHES = 400;

    private LogQueries() {}

    /// `stable` is the last stable offset.
    public record Bounds(long start, long stable, long end) {
        static Bounds of(Log log) {
            return new Bounds(log.start, log.stable(), log.end);
        }

        public long visibleEnd(boolean onlyCommitted) {
            return onlyCommitted ? stable : end;
        }

        public boolean contain(long offset) {
            return start <= offset && offset <= end;
        }
    }

    /// `bytes` can be too high after a compaction. It is 0 for a mere gap, so a consumer that
    /// passes that in small steps waits between them. The `suspect` holds back the last stable
    /// offset.
    public record Backlog(
            Bounds bounds, int firstBatchBytes, long bytes, Optional<Suspect> suspect) {}

    /// How much there is to read from an offset on. For an offset outside the bounds it is nothing.
    @Step.Kind(number = 10, mode = Step.Mode.QUERY)
    public record Peek(long incarnation, long offset, boolean onlyCommitted)
            implements Step<Backlog> {
        @Override
        public Backlog run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            long until = log.visibleEnd(onlyCommitted);
            Optional<Suspect> suspect =
                    log.open.stream()
                            .findFirst()
                            .flatMap(oldest ->
                                    Suspect.of(slot, oldest.producer(), oldest.transaction()));
            if (offset < log.start || offset >= until)
                return new Backlog(Bounds.of(log), 0, 0, suspect);
            long endPosition =
                    log.first(until, log.end, _ -> true)
                            .map(next -> next.row().position())
                            .orElse(log.appendedBytes);
            return log.first(offset, until, _ -> true)
                    .map(first ->
                            new Backlog(
                                    Bounds.of(log),
                                    first.row().bytes(),
                                    endPosition - first.row().position(),
                                    suspect))
                    .orElse(new Backlog(Bounds.of(log), Batch.MARKER_BYTES, 0, suspect));
        }
    }

    /// `aborted` has the transactions that may have records in these batches.
    public record Page(Bounds bounds, List<StoredBatch> batches, List<Log.Aborted> aborted) {
        /// The batches for a consumer that would show a filler as a record, as kafka-python does up
        /// to 2.0.2. An empty batch carries it over the gap, but makes it fail if the answer has no
        /// record at all. So the filler comes before the `offset` that it has asked for.
        public List<StoredBatch> withHiddenFiller(long offset) {
            if (batches.isEmpty() || !batches.getFirst().batch().isFiller()) return batches;
            return List.of(
                    new StoredBatch(offset - 1, Batch.filler()),
                    new StoredBatch(batches.getFirst().lastOffset(), Batch.empty()));
        }

        /// The positions of the batches that a `read_committed` consumer shows.
        public BitSet committed() {
            var shown = new BitSet();
            walk(shown::set, _ -> {});
            return shown;
        }

        /// The first batch here of each aborted transaction. KafkaJS needs them in this order, and
        /// none that begins earlier: for each record it looks only at the next one.
        public List<StoredBatch> abortedInOrder() {
            List<StoredBatch> firsts = new ArrayList<>();
            walk(_ -> {}, firsts::add);
            return firsts;
        }

        private void walk(Consumer<Integer> onCommitted, Consumer<StoredBatch> onFirstAborted) {
            Map<Long, ArrayDeque<Long>> starts = new TreeMap<>();
            for (Log.Aborted each : aborted)
                starts.computeIfAbsent(each.producerId(), _ -> new ArrayDeque<>())
                        .add(each.firstOffset());
            Set<Long> aborting = new TreeSet<>();
            for (int i = 0; i < batches.size(); i++) {
                StoredBatch stored = batches.get(i);
                long producerId = stored.batch().producer().id();
                ArrayDeque<Long> its = starts.get(producerId);
                if (its == null
                        || its.isEmpty()
                        || its.element() > stored.lastOffset()
                        || !stored.batch().isTransactional()) {
                    if (!stored.batch().isMarker()) onCommitted.accept(i);
                    continue;
                }
                if (aborting.add(producerId)) onFirstAborted.accept(stored);
                if (stored.batch().isAbortMarker()) {
                    its.remove();
                    aborting.remove(producerId);
                }
            }
        }
    }

    /// Gives at least one batch if the offset is below the visible end. Where no record is left up
    /// to that end, it is a control batch, or a consumer would never get there.
    @Step.Kind(number = 11, mode = Step.Mode.QUERY)
    public record Read(long incarnation, long offset, boolean onlyCommitted, int bytes)
            implements Step<Page> {
        @Override
        public Page run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            Code.OFFSET_OUT_OF_RANGE.unless(Bounds.of(log).contain(offset));
            long until = log.visibleEnd(onlyCommitted);
            List<StoredBatch> batches = new ArrayList<>();
            int[] leftBytes = {Math.min(bytes, slot.rows().scaled(MAX_READ_BYTES))};
            log.scanBatches(
                    offset,
                    until,
                    next -> {
                        leftBytes[0] -= next.batch().bytes().length();
                        if (leftBytes[0] >= 0 || batches.isEmpty()) batches.add(next);
                        return leftBytes[0] > 0
                                && batches.size() < slot.rows().scaled(MAX_READ_BATCHES);
                    });
            if (batches.isEmpty() && offset < until)
                batches.add(new StoredBatch(until - 1, Batch.filler()));
            boolean mayHaveAborted =
                    onlyCommitted
                            && batches.stream().anyMatch(each -> each.batch().isTransactional());
            return new Page(
                    Bounds.of(log),
                    batches,
                    mayHaveAborted ? abortedUpTo(slot, batches.getLast().lastOffset()) : List.of());
        }

        private List<Log.Aborted> abortedUpTo(Slot slot, long lastOffset) {
            List<Log.Aborted> found = new ArrayList<>();
            slot.scan(
                    slot.key('a', Bytes.EMPTY),
                    slot.key('a', offset),
                    Log.Aborted.class,
                    (_, aborted) -> {
                        if (aborted.firstOffset() <= lastOffset) found.add(aborted);
                        return aborted.stable() <= lastOffset;
                    });
            return found;
        }
    }

    /// Whether a consumer sees more than it did.
    @Step.Kind(number = 12, mode = Step.Mode.WAIT)
    public record AwaitMore(long incarnation, long visibleEnd, boolean onlyCommitted)
            implements Step<Boolean> {
        @Override
        public Boolean run(Slot slot) {
            return Log.stateOf(slot)
                    .filter(state ->
                            state.rules().incarnation() == incarnation
                                    && state.visibleEnd(onlyCommitted) <= visibleEnd)
                    .isEmpty();
        }
    }

    /// An offset in the first batch from `offset` on that may have a record of this time or later.
    @Step.Kind(number = 13, mode = Step.Mode.QUERY)
    public record FindTime(long incarnation, long timestamp, long offset, boolean onlyCommitted)
            implements Step<Optional<Long>> {
        @Override
        public Optional<Long> run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            long until = log.visibleEnd(onlyCommitted);
            long from =
                    log.boundary(
                            Math.max(offset, log.start), until, row -> row.maxSoFar() >= timestamp);
            return log.first(from, until, row -> row.maxTimestamp() >= timestamp)
                    .map(Log.Indexed::lastOffset);
        }
    }

    /// The greatest timestamp of the stored batches; -1 without any.
    @Step.Kind(number = 14, mode = Step.Mode.QUERY)
    public record MaxTimestamp(long incarnation) implements Step<Long> {
        @Override
        public Long run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            if (new FindTime(incarnation, log.maxTimestamp, 0, false).run(slot).isPresent())
                return log.maxTimestamp;
            long[] greatest = {-1};
            log.scanIndex(
                    log.start,
                    log.end,
                    (_, row) -> {
                        greatest[0] = Math.max(greatest[0], row.maxTimestamp());
                        return true;
                    });
            return greatest[0];
        }
    }

    public record Identity(LogRules rules, boolean hasHadRecords) {}

    /// Tells whose partition this is. Empty if it is missing, or its topic was deleted.
    @Step.Kind(number = 16, mode = Step.Mode.QUERY)
    public record Identify() implements Step<Optional<Identity>> {
        @Override
        public Optional<Identity> run(Slot slot) {
            return Log.stateOf(slot)
                    .filter(state -> state.rules().incarnation() != Log.RETIRED)
                    .map(state -> new Identity(state.rules(), state.appendedBytes() > 0));
        }
    }

    /// How many offsets follow this one, without those that the last restore or recovery has leapt
    /// over.
    @Step.Kind(number = 15, mode = Step.Mode.QUERY)
    public record Lag(long incarnation, long offset) implements Step<Long> {
        @Override
        public Long run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            long from = Math.max(offset, log.start);
            long leap = log.firstOffsetOfEpoch;
            if (from >= leap) return Math.max(0, log.end - from);
            long[] endBefore = {from};
            slot.rows()
                    .scanBackward(
                            new KeyRange(slot.key('i', from), slot.key('i', leap)),
                            last -> {
                                endBefore[0] = Log.offsetIn(last.key()) + 1;
                                return false;
                            });
            return endBefore[0] - from + log.end - leap;
        }
    }
}
