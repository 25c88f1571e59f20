package io.capstan.sim.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.ProgramBudget;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardPrograms;

/// Shard programs that keep a list of numbers in a partition: a row for each element, and one for
/// the length. Their arguments are a number, and a variant that chooses how they work.
final class ListPrograms {
    /// Appends the number, and returns its position, with padding in some variants.
    static final int APPEND = 1_000;

    /// Appends it, and then throws if its position is odd.
    static final int APPEND_IF_EVEN = 1_001;

    /// Returns the length and the elements, or nothing if there are fewer than the number.
    static final int READ = 1_002;

    /// Sets a deadline that appends the number after `variant` milliseconds, and returns its time.
    static final int APPEND_LATER = 1_003;

    /// Deletes that deadline, and returns whether it was there.
    static final int CANCEL = 1_004;

    static final int VARIANTS = 6;

    static final ShardPrograms ALL =
            ShardPrograms.BUILT_IN
                    .with(APPEND, ListPrograms::append)
                    .with(APPEND_IF_EVEN, ListPrograms::appendIfEven)
                    .with(READ, ListPrograms::read)
                    .with(APPEND_LATER, ListPrograms::appendLater)
                    .with(CANCEL, ListPrograms::cancel);

    private static final Bytes PADDING = Bytes.wrap(new byte[300]);

    private ListPrograms() {}

    static ProgramCall call(int kind, Bytes partition, long number, long variant) {
        return ProgramCall.onPrefix(
                kind, partition, Bytes.ofLong(number).concat(Bytes.ofLong(variant)));
    }

    static Bytes lengthKey(Bytes partition) {
        return partition.concat(Bytes.utf8("n"));
    }

    static Bytes elementKey(Bytes partition, long position) {
        return partition.concat(Bytes.utf8("e")).concat(Bytes.ofLong(position));
    }

    private static KeyRange elements(ProgramRows rows) {
        Bytes prefix = rows.keys().from().concat(Bytes.utf8("e"));
        return new KeyRange(prefix, prefix.prefixEnd());
    }

    private static long length(ProgramRows rows, long variant) {
        if (variant % 3 == 0)
            return rows.value(lengthKey(rows.keys().from()))
                    .map(value -> value.longAt(0))
                    .orElse(0L);
        if (variant % 3 == 1) return rows.count(elements(rows));
        long[] last = {-1};
        rows.scanBackward(
                elements(rows),
                row -> {
                    last[0] = row.key().longAt(Partitions.PREFIX_BYTES + 1);
                    return false;
                });
        return last[0] + 1;
    }

    private static Bytes append(Bytes arguments, ProgramRows rows) {
        long variant = arguments.longAt(Long.BYTES);
        long position = length(rows, variant);
        rows.put(elementKey(rows.keys().from(), position), arguments.slice(0, Long.BYTES));
        rows.put(lengthKey(rows.keys().from()), Bytes.ofLong(length(rows, 1 + variant % 2)));
        return Bytes.ofLong(position).concat(variant < 3 ? Bytes.EMPTY : PADDING);
    }

    private static Bytes appendIfEven(Bytes arguments, ProgramRows rows) {
        Bytes output = append(arguments, rows);
        if (output.longAt(0) % 2 == 1) throw new IllegalStateException("an odd position");
        return output;
    }

    /// Half of the variants are too long for the event loop. Each element comes with its time.
    private static Bytes read(Bytes arguments, ProgramRows rows) {
        long variant = arguments.longAt(Long.BYTES);
        if (variant >= 3) rows.spend(ProgramBudget.SHORT_QUERY.steps());
        long length = length(rows, variant);
        if (length < arguments.longAt(0)) return Bytes.EMPTY;
        WireWriter out = new WireWriter().i64(length);
        rows.scan(
                elements(rows),
                row -> {
                    out.raw(row.value()).i64(row.version().millis());
                    return true;
                });
        return out.bytes();
    }

    private static Bytes deadlineKey(Bytes arguments, ProgramRows rows) {
        return Deadline.key(rows.keys().from(), arguments.slice(0, Long.BYTES));
    }

    private static Bytes appendLater(Bytes arguments, ProgramRows rows) {
        long delay = arguments.longAt(Long.BYTES);
        var deadline =
                new Deadline(rows.time().millis() + delay, delay % 2 * 500, APPEND, arguments);
        rows.put(deadlineKey(arguments, rows), deadline.encode());
        return Bytes.ofLong(deadline.atMillis());
    }

    private static Bytes cancel(Bytes arguments, ProgramRows rows) {
        Bytes key = deadlineKey(arguments, rows);
        return Bytes.ofLong(rows.deleteRange(new KeyRange(key, key.prefixEnd())));
    }
}
