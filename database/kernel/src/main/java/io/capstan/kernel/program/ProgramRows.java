package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// All that a running program can see and do: the rows in [#keys], the time, and random numbers.
///
/// Invariants
/// 1. Reads include the program's own writes, also those made during a scan.
/// 2. Nothing reaches the shard before the program has returned.
/// 3. Once a call has thrown, the run has failed, even if the program catches the exception.
@Internal
public final class ProgramRows {
    /// Unwinds a run that has failed.
    private static final class Stop extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Stop() {
            super("the program was stopped", null, false, false);
        }
    }

    /// What a step costs in [ProgramRun#costBytes], besides its key and value.
    private static final int STEP_BYTES = 64;

    private final RowSource source;
    private final KeyRange keys;
    private final HybridTime time;
    private final ProgramBudget budget;
    private final TreeMap<Bytes, Mutation> writes = new TreeMap<>();
    private long randomState;
    private long steps;
    private long bytes;
    private ProgramRun.@Nullable Failed failure;
    private @Nullable RuntimeException sourceFailure;

    ProgramRows(RowSource source, KeyRange keys, HybridTime time, ProgramBudget budget) {
        this.source = source;
        this.keys = keys;
        this.time = time;
        this.budget = budget;
        randomState = time.value();
    }

    /// The keys that the program may use.
    public KeyRange keys() {
        return keys;
    }

    /// For a command the time of its entry, which is the version of all its writes and rises from
    /// entry to entry. For a query the replica's present time.
    public HybridTime time() {
        return time;
    }

    /// When the [HistoryEpoch] of the first partition began; [HybridTime#ZERO] if its history never
    /// broke. It costs nothing, so that earlier entries keep their results.
    public HybridTime epoch() {
        return stored(HistoryEpoch.key(keys.from()))
                .map(row -> new HybridTime(row.value().longAt(0)))
                .orElse(HybridTime.ZERO);
    }

    /// The same numbers on every replica. They are not secret. This is SplitMix64.
    public long random() {
        randomState += 0x9e3779b97f4a7c15L;
        long mixed = (randomState ^ (randomState >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    /// Pays for work that touches no row.
    public void spend(long moreSteps) {
        spend(moreSteps, 0);
    }

    /// The size of one step of long work; see [WorkLimits#scaled(int)].
    public int scaled(int full) {
        return budget.limits().scaled(full);
    }

    /// Whether the run has used so many steps or bytes, both [#scaled]. Long work asks after each
    /// row that it has examined, and then stores its position.
    public boolean hasUsed(int fullSteps, int fullBytes) {
        return steps >= scaled(fullSteps) || bytes >= scaled(fullBytes);
    }

    /// Ends the run now if an output of at least so many bytes would end it later.
    public void requireOutputFits(long outputBytes) {
        if (outputBytes > budget.outputBytes())
            throw fail(true, "its output has at least " + outputBytes + " bytes");
    }

    public long usedSteps() {
        return steps;
    }

    long costBytes() {
        return bytes + steps * STEP_BYTES;
    }

    public Optional<Row> get(Bytes key) {
        requireInKeys(key);
        Mutation own = writes.get(key);
        Optional<Row> row = (own == null ? stored(key) : rowOf(own)).filter(this::isLive);
        spend(1, key.length() + (row.isPresent() ? row.get().value().length() : 0));
        return row;
    }

    public Optional<Bytes> value(Bytes key) {
        return get(key).map(Row::value);
    }

    /// Passes the rows in ascending order to `visitor`, until it returns false.
    public void scan(KeyRange range, Predicate<Row> visitor) {
        new Scan(range, false, visitor).run();
    }

    public void scanBackward(KeyRange range, Predicate<Row> visitor) {
        new Scan(range, true, visitor).run();
    }

    public long count(KeyRange range) {
        long[] count = {0};
        scan(range, row -> ++count[0] > 0);
        return count[0];
    }

    public void put(Bytes key, Bytes value) {
        put(key, value, Expiry.NONE);
    }

    /// Keys and values have the limits of [RequestLimits], so that a backup can restore them.
    public void put(Bytes key, Bytes value, Expiry expiry) {
        if (value.length() > RequestLimits.MAX_VALUE_BYTES)
            throw fail(false, "it wrote a value of " + value.length() + " bytes");
        write(new Mutation.Put(key, value, Bytes.EMPTY, expiry), value.length());
    }

    public void delete(Bytes key) {
        write(new Mutation.Delete(key), 0);
    }

    /// Returns how many rows there were.
    public long deleteRange(KeyRange range) {
        long[] count = {0};
        scan(
                range,
                row -> {
                    delete(row.key());
                    return ++count[0] > 0;
                });
        return count[0];
    }

    /// Takes back all writes of this run, so that it can report a failure in its output.
    public void discardWrites() {
        writes.clear();
    }

    private void write(Mutation write, int valueBytes) {
        Bytes key = write.key();
        if (!budget.mayWrite()) throw fail(false, "it wrote in a query");
        if (key.isEmpty() || key.length() > RequestLimits.MAX_KEY_BYTES)
            throw fail(false, "it wrote a key of " + key.length() + " bytes");
        requireInKeys(key);
        spend(1, key.length() + valueBytes);
        writes.put(key, write);
    }

    private Optional<Row> stored(Bytes key) {
        try {
            return source.get(key);
        } catch (RuntimeException e) {
            sourceFailure = e;
            throw e;
        }
    }

    private Optional<Row> rowOf(Mutation write) {
        return write instanceof Mutation.Put put
                ? Optional.of(
                        new Row(
                                put.key(),
                                put.value(),
                                time,
                                Bytes.EMPTY,
                                put.expiry().resolve(time)))
                : Optional.empty();
    }

    private boolean isLive(Row row) {
        return !row.isExpiredAt(time);
    }

    private void requireInKeys(Bytes key) {
        if (!keys.contains(key)) throw fail(false, "it used a key outside those of its call");
    }

    private void spend(long moreSteps, long moreBytes) {
        steps += moreSteps;
        bytes += moreBytes;
        if (steps > budget.steps() || bytes > budget.bytes())
            throw fail(
                    true,
                    "it needs more than "
                            + budget.steps()
                            + " steps or "
                            + budget.bytes()
                            + " bytes");
    }

    private Stop fail(boolean isOverBudget, String reason) {
        if (failure == null) failure = new ProgramRun.Failed(isOverBudget, reason, costBytes());
        return new Stop();
    }

    /// How the run has ended, given what the program itself has returned or thrown.
    ProgramRun end(ProgramRun own) {
        if (sourceFailure != null) throw sourceFailure;
        return failure == null ? own : failure;
    }

    List<Mutation> writes() {
        return List.copyOf(writes.values());
    }

    /// Merges the stored rows with the program's own writes.
    private final class Scan implements Predicate<Row> {
        private final KeyRange range;
        private final boolean backward;
        private final Predicate<Row> visitor;
        private @Nullable Bytes last;
        private boolean isStopped;
        private boolean isInVisitor;

        Scan(KeyRange range, boolean backward, Predicate<Row> visitor) {
            this.range = range;
            this.backward = backward;
            this.visitor = visitor;
        }

        void run() {
            requireInKeys(range.from());
            if (!range.until().equals(keys.until()))
                requireInKeys(range.until().isEmpty() ? keys.until() : range.until());
            spend(1);
            try {
                source.scan(range, backward, this);
            } catch (RuntimeException e) {
                if (!isInVisitor) sourceFailure = e;
                throw e;
            }
            visitOwnBefore(null);
        }

        @Override
        public boolean test(Row stored) {
            isInVisitor = true;
            visitOwnBefore(stored.key());
            Mutation own = writes.get(stored.key());
            if (!isStopped) visit(stored.key(), own == null ? Optional.of(stored) : rowOf(own));
            isInVisitor = false;
            return !isStopped;
        }

        private void visitOwnBefore(@Nullable Bytes end) {
            while (!isStopped && !writes.isEmpty()) {
                Map.Entry<Bytes, Mutation> next = nextOwn();
                if (next == null || !range.contains(next.getKey())) return;
                if (end != null && !comesBefore(next.getKey(), end)) return;
                if (next.getValue() instanceof Mutation.Delete) spend(1);
                visit(next.getKey(), rowOf(next.getValue()));
            }
        }

        private boolean comesBefore(Bytes key, Bytes other) {
            return backward ? key.compareTo(other) > 0 : key.compareTo(other) < 0;
        }

        private Map.@Nullable Entry<Bytes, Mutation> nextOwn() {
            if (last != null) return backward ? writes.lowerEntry(last) : writes.higherEntry(last);
            if (!backward) return writes.ceilingEntry(range.from());
            return range.until().isEmpty() ? writes.lastEntry() : writes.lowerEntry(range.until());
        }

        /// An expired row costs nothing, because some replicas have removed it already.
        private void visit(Bytes key, Optional<Row> row) {
            last = key;
            if (row.isEmpty() || !isLive(row.get())) return;
            spend(1, key.length() + row.get().value().length());
            isStopped = !visitor.test(row.get());
        }
    }
}
