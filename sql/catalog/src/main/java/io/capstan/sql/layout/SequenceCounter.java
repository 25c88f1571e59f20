package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.SequenceDefinition;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/// The stored state of a sequence.
///
/// @param called whether `lastValue` has been given out; otherwise it is the next value
public record SequenceCounter(long lastValue, boolean called) {
    private static final int FORMAT = 1;
    private static final int EPOCH_OFFSET = 2 + Long.BYTES;
    static final int TICKETS_OFFSET = EPOCH_OFFSET + Long.BYTES;

    public static SequenceCounter decode(SequenceDefinition sequence, @Nullable Bytes stored) {
        if (stored == null) return new SequenceCounter(sequence.firstValue(), false);
        var in = new WireReader(stored);
        if (in.u8() != FORMAT)
            throw new MalformedDataException(
                    "sequence " + sequence.name() + " has an unknown format");
        return new SequenceCounter(in.i64(), in.bool());
    }

    public Bytes encode() {
        return new WireWriter().u8(FORMAT).i64(lastValue).bool(called).take();
    }

    /// With the epoch of the blocks that nodes hold of the sequence.
    public Bytes encode(long epoch) {
        return encode().concat(Bytes.ofLong(epoch));
    }

    /// 0 if the row has none.
    public static long epoch(@Nullable Bytes stored) {
        return stored == null || stored.length() <= EPOCH_OFFSET ? 0 : stored.longAt(EPOCH_OFFSET);
    }

    public boolean isExhausted(SequenceDefinition.Options options) {
        return called && !options.cycle() && valuesAfter(lastValue, options, 1) == 0;
    }

    public long nextValue(SequenceDefinition sequence) {
        SequenceDefinition.Options options = sequence.options();
        if (!called) return lastValue;
        if (valuesAfter(lastValue, options, 1) == 1) return lastValue + options.increment();
        boolean ascending = options.increment() > 0;
        if (options.cycle()) return ascending ? options.min() : options.max();
        throw SqlErrors.of(
                SqlState.SEQUENCE_GENERATOR_LIMIT_EXCEEDED,
                "nextval: reached %s value of sequence \"%s\" (%s)",
                ascending ? "maximum" : "minimum",
                sequence.name(),
                ascending ? options.max() : options.min());
    }

    /// How many values follow `value` before the sequence ends or cycles, but at most `limit`.
    public static long valuesAfter(long value, SequenceDefinition.Options options, long limit) {
        long end = options.increment() > 0 ? options.max() : options.min();
        BigInteger steps =
                BigInteger.valueOf(end)
                        .subtract(BigInteger.valueOf(value))
                        .divide(BigInteger.valueOf(options.increment()));
        return steps.max(BigInteger.ZERO).min(BigInteger.valueOf(limit)).longValue();
    }
}
