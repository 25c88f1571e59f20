package io.capstan.sql.session;

import io.capstan.sql.store.WaitLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// The random numbers and the values of sequences that a statement has drawn on the event loop.
/// Each later pass gets the same ones, so it asks for the same keys.
///
/// An attempt that reads anew draws anew. Otherwise the history that a trigger keeps of a row would
/// be out of order: the attempt would write the newer row with the older number. The old values
/// become gaps. Only those stay that came before any read or wait, as PostgreSQL draws the default
/// of an INSERT before it waits for a duplicate.
final class DrawnValues {
    /// A statement that draws more goes on in a thread.
    private static final int MAX_VALUES = 256;

    /// What a value was drawn from. The last holder of a table lock may have changed the sequence.
    record Source(int sequenceOid, long catalogVersion, boolean afterTableLock) {
        static final Source RANDOM = new Source(0, 0, false);
    }

    private record Drawn(Source source, long value, boolean afterRead) {}

    private final WaitLimit limit;
    private final List<Drawn> drawn = new ArrayList<>();
    private int position;

    DrawnValues(WaitLimit limit) {
        this.limit = limit;
    }

    void forget() {
        drawn.clear();
        position = 0;
    }

    /// The next pass gets the same answers.
    void rewind() {

        position = 0;
    }

    /// The statement will read anew.
    void forgetThoseAfterReads() {
        drawn.removeIf(Drawn::afterRead);
        position = 0;
    }

    long next(Source source, boolean afterRead, LongSupplier draw) {
        if (position < drawn.size()) {
            if (drawn.get(position).source().equals(source)) return drawn.get(position++).value();
            drawn.subList(position, drawn.size()).clear();
        }
        if (!limit.maySuspend()) return draw.getAsLong();
        if (position == MAX_VALUES) limit.requireThread();
        drawn.add(new Drawn(source, draw.getAsLong(), afterRead));
        return drawn.get(position++).value();
    }
}
