package io.capstan.sql.session;

import io.capstan.sql.store.WaitLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// The random numbers and the values of sequences that a statement has drawn on the event loop.
/// Each later pass or attempt gets the same ones, so it asks for the same keys and leaves no gaps.
final class DrawnValues {
    /// A statement that draws more goes on in a thread.
    private static final int MAX_VALUES = 256;

    /// What a value was drawn from.
    record Source(int sequenceOid, long catalogVersion) {
        static final Source RANDOM = new Source(0, 0);
    }

    private record Drawn(Source source, long value) {}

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

    /// All that the statement has done with its values is undone.
    void rewind() {
        position = 0;
    }

    long next(Source source, LongSupplier draw) {
        if (position < drawn.size()) {
            if (drawn.get(position).source().equals(source)) return drawn.get(position++).value();
            drawn.subList(position, drawn.size()).clear();
        }
        if (!limit.maySuspend()) return draw.getAsLong();
        if (position == MAX_VALUES) limit.requireThread();
        drawn.add(new Drawn(source, draw.getAsLong()));
        return drawn.get(position++).value();
    }
}
