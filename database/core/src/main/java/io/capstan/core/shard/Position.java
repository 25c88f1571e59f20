package io.capstan.core.shard;

import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;

/// A position in a shard's history; comparable only within one shard and protocol.
@SuppressWarnings("deprecation") // first names are interfaces of some
public sealed interface Position {
    /// An index of the shard's log, at least 0 (nothing applied yet).
    record LogIndex(long value) implements Position, Index {
        @Override
        public String toString() {
            return Long.toString(value);
        }
    }

    /// In leaderless tables: the newest event seen from each writer. A replica has reached the
    /// position once it holds every event of these writers up to there.
    record SeenEvents(VectorClock seen) implements Position, Events {
        @Override
        public String toString() {
            return seen.toString();
        }
    }

    /// In tables that deliver writes in causal order; it spans all their shards. `seen`: the writes
    /// that a session has made or read. `inherited`: what those depend on besides.
    @Internal
    record CausalPast(LatestWrites seen, LatestWrites inherited) implements Position {
        /// What older clients get instead, because they cannot decode this kind. It stands for all
        /// writes to such tables up to the time that goes with it. No replica has this writer.
        public static final Position STAND_IN =
                new SeenEvents(
                        VectorClock.EMPTY.with(
                                new Dot(new WriterIncarnation(ReplicaId.NONE, 2), 1)));

        public CausalPast merge(CausalPast other) {
            LatestWrites both = seen.merge(other.seen);
            return new CausalPast(both, inherited.merge(other.inherited).minus(both));
        }

        @Override
        public String toString() {
            return inherited.isEmpty() ? seen.toString() : seen + " after " + inherited;
        }
    }

    /// @deprecated use [LogIndex]
    @Deprecated
    sealed interface Index permits LogIndex {
        long value();
    }

    /// @deprecated use [SeenEvents]
    @Deprecated
    sealed interface Events permits SeenEvents {
        VectorClock seen();
    }

    /// The log index; only for shards with a log.
    default long index() {
        return switch (this) {
            case LogIndex(long value) -> value;
            case SeenEvents events -> throw Invariant.violation("%s is not a log index", events);
            case CausalPast past -> throw Invariant.violation("%s is not a log index", past);
        };
    }

    /// The earliest position at or after both. If the positions are of different kinds, which no
    /// table produces, the other one.
    default Position max(Position other) {
        return switch (this) {
            case LogIndex(long ours) ->
                    other instanceof LogIndex(long theirs)
                            ? new LogIndex(Math.max(ours, theirs))
                            : other;
            case CausalPast ours -> other instanceof CausalPast theirs ? ours.merge(theirs) : other;
            case SeenEvents(VectorClock ours) ->
                    other instanceof SeenEvents(VectorClock theirs)
                            ? new SeenEvents(ours.merge(theirs))
                            : other;
        };
    }
}
