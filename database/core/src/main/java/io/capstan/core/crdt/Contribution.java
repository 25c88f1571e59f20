package io.capstan.core.crdt;

import io.capstan.core.id.RequestId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import java.util.Optional;

/// What one replica has contributed to a [Place]. A state stores it under the dot that began it.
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
        static final int WEIGHT = 16;

        @Override
        public Contribution join(Contribution other) {
            Optional<Dot> theirs = ((Addition) other).replacedBy;
            if (replacedBy.isEmpty() || theirs.isEmpty())
                return replacedBy.isEmpty() ? other : this;
            return replacedBy.get().compareTo(theirs.get()) >= 0 ? this : other;
        }

        /// Replaced additions go with the records of the updates that replace them.
        @Override
        public int weight() {
            return replacedBy.isEmpty() ? WEIGHT : 0;
        }
    }

    /// A register got a text, in the order of last writer wins.
    record Assignment(HybridTime stamp, RequestId request, String text) implements Contribution {
        static int weightOf(String text) {
            return 32 + Place.weight(text);
        }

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
            return weightOf(text);
        }
    }

    /// The increments of one replica up to its event `last`, also across its restarts. If it has
    /// counted 5 and then 2, and a deletion saw only the 5, then `added` is 7 and `removed` has 5.
    record Increments(Dot last, Tally added, Optional<Removed> removed) implements Contribution {
        static final int WEIGHT = 64;

        /// The increments up to the event `until` were deleted at this time.
        record Removed(Dot until, Tally tally, long millis) {
            Removed later(Removed other) {
                int byEvent = until.compareTo(other.until);
                return (byEvent != 0 ? byEvent > 0 : millis >= other.millis) ? this : other;
            }
        }

        boolean isBy(Dot event) {
            return last.writer().replica().equals(event.writer().replica());
        }

        boolean isRemoved() {
            return hasRemoved(last);
        }

        boolean hasRemoved(Dot event) {
            return removed.isPresent() && event.compareTo(removed.get().until) <= 0;
        }

        Tally remaining() {
            return removed.map(part -> added.minus(part.tally)).orElse(added);
        }

        Increments plus(Dot dot, Tally more) {
            return new Increments(dot, added.plus(more), removed);
        }

        /// Deletes what a reader has seen of these increments.
        Increments without(Dot seenUntil, Tally seen, long nowMillis) {
            if (hasRemoved(seenUntil) || seenUntil.compareTo(last) > 0) return this;
            return new Increments(
                    last, added, Optional.of(new Removed(seenUntil, seen, nowMillis)));
        }

        @Override
        public Contribution join(Contribution other) {
            Increments theirs = (Increments) other;
            Increments adding = last.compareTo(theirs.last) >= 0 ? this : theirs;
            Optional<Removed> later =
                    removed.map(ours -> theirs.removed.map(ours::later).orElse(ours))
                            .or(theirs::removed);
            return new Increments(adding.last, adding.added, later);
        }

        @Override
        public Dot lastDot(Dot first) {
            return last;
        }

        @Override
        public int weight() {
            return isRemoved() ? 0 : WEIGHT;
        }
    }
}
