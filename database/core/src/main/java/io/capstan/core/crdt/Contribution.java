package io.capstan.core.crdt;

import io.capstan.core.id.RequestId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import java.util.Optional;

/// What one writer has contributed to a [Place]. A state stores it under the dot that began it.
sealed interface Contribution {
    /// The later of two states of the same contribution, part by part.
    Contribution join(Contribution other);

    /// The bytes that it counts for the limits.
    int weight();

    /// The newest event in it.
    default Dot lastDot(Dot first) {
        return first;
    }

    /// An element was added.
    ///
    /// @param replacedBy a later addition that has seen this one. This one stays while that may
    ///   turn out to be the copy of an addition that was removed elsewhere.
    record Addition(Optional<Dot> replacedBy) implements Contribution {
        @Override
        public Contribution join(Contribution other) {
            Optional<Dot> theirs = ((Addition) other).replacedBy;
            if (replacedBy.isEmpty() || theirs.isEmpty())
                return replacedBy.isEmpty() ? other : this;
            return replacedBy.get().compareTo(theirs.get()) >= 0 ? this : other;
        }

        /// Replaced additions count for the updates that replace them.
        @Override
        public int weight() {
            return replacedBy.isEmpty() ? 16 : 0;
        }
    }

    /// A register got a text, in the order of last writer wins.
    record Assignment(HybridTime stamp, RequestId request, String text) implements Contribution {
        boolean isAfter(Assignment other) {
            int byStamp = stamp.compareTo(other.stamp);
            return byStamp != 0 ? byStamp > 0 : request.compareTo(other.request) > 0;
        }

        @Override
        public Contribution join(Contribution other) {
            return this;
        }

        @Override
        public int weight() {
            return 32 + Place.weight(text);
        }
    }

    /// The increments of one writer up to its event `last`, of which those up to `removedUntil`
    /// were deleted. If the writer has counted 5 and then 2, and a deletion saw only the 5, then
    /// `added` is 7 and `removed` is 5.
    record Increments(long last, Tally added, long removedUntil, Tally removed, long removedMillis)
            implements Contribution {
        static final int WEIGHT = 64;
        static final Increments NONE = new Increments(0, Tally.ZERO, 0, Tally.ZERO, 0);

        boolean isRemoved() {
            return removedUntil >= last;
        }

        Increments plus(Dot dot, Tally more) {
            return new Increments(
                    dot.number(), added.plus(more), removedUntil, removed, removedMillis);
        }

        /// Deletes what a reader has seen of these increments.
        Increments without(long seenUntil, Tally seen, long nowMillis) {
            if (seenUntil <= removedUntil || seenUntil > last) return this;
            return new Increments(last, added, seenUntil, seen, nowMillis);
        }

        @Override
        public Contribution join(Contribution other) {
            Increments theirs = (Increments) other;
            Increments adding = last >= theirs.last ? this : theirs;
            Increments removing = removedUntil >= theirs.removedUntil ? this : theirs;
            return new Increments(
                    adding.last,
                    adding.added,
                    removing.removedUntil,
                    removing.removed,
                    Math.max(removedMillis, theirs.removedMillis));
        }

        @Override
        public Dot lastDot(Dot first) {
            return new Dot(first.writer(), last);
        }

        @Override
        public int weight() {
            return WEIGHT;
        }
    }
}
