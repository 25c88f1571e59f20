package io.capstan.core.crdt;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// A number of increments and their sum. Sums wrap around at 64 bits, so that differences of sums
/// stay exact.
record Tally(long count, long sum) {
    static final Tally ZERO = new Tally(0, 0);

    /// `times` increments by `amount`; a negative number takes them back.
    static Tally of(long times, long amount) {
        return new Tally(times, times * amount);
    }

    Tally plus(Tally other) {
        return new Tally(count + other.count, sum + other.sum);
    }

    Tally minus(Tally other) {
        return new Tally(count - other.count, sum - other.sum);
    }

    void write(WireWriter out) {
        out.i64(count).i64(sum);
    }

    static Tally read(WireReader in) {
        return new Tally(in.i64(), in.i64());
    }
}
