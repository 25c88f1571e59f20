package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ShardId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The result that the state machine returns.
@SuppressWarnings("deprecation") // first names are interfaces of some
public sealed interface Result
        permits Result.Written,
                Result.WrittenByRetry,
                Result.NewestTimestamp,
                Result.ConditionFailed,
                Result.Rows,
                Result.RowsDigest,
                Result.ProgramOutput,
                Result.OutputLost,
                Result.AdminCompleted,
                TransactionResult,
                FeedPage {
    /// The command took effect.
    record Written() implements Result {}

    /// An update of a CRDT took effect, and the router may have given it to two coordinators. The
    /// client notes that, and reports [Written].
    @Internal
    record WrittenByRetry() implements Result {}

    /// Nothing was written yet. The stamp of the outcome is that of the newest version of the
    /// command's rows. The client must send the command again as a new request, with `begun` after
    /// that stamp and `settled` set.
    record NewestTimestamp() implements Result, Preceded {}

    /// A condition did not hold, so nothing changed. `actual` is the key's current row; empty if
    /// there is none.
    record ConditionFailed(Bytes key, List<Row> actual) implements Result {
        public ConditionFailed {
            actual = List.copyOf(actual);
        }
    }

    /// The rows found. `continuation` is the `after` value that continues the scan; empty at the
    /// end. `earlierPositions`, for a scan over several shards, has the positions of the shards
    /// read before the one that the outcome names; beyond `SessionToken.MAX_POSITIONS` the lowest
    /// ids are dropped.
    record Rows(
            List<Row> rows, Bytes continuation, SortedMap<ShardId, ReadPosition> earlierPositions)
            implements Result {
        public Rows {
            rows = List.copyOf(rows);
            earlierPositions = Collections.unmodifiableSortedMap(new TreeMap<>(earlierPositions));
        }

        /// The rows of a single shard.
        public Rows(List<Row> rows, Bytes more) {
            this(rows, more, new TreeMap<>());
        }

        /// @deprecated use [#continuation]
        @Deprecated
        public Bytes more() {
            return continuation;
        }

        /// @deprecated use [#earlierPositions]
        @Deprecated
        public SortedMap<ShardId, ReadPosition> passed() {
            return earlierPositions;
        }
    }

    /// The digest of the keys, values and versions of `rows` rows, in their order. `more` is the
    /// `after` value of the next page; empty at the end.
    record RowsDigest(long rows, Bytes hash, Bytes continuation) implements Result, Digested {
        @Override
        public Bytes more() {
            return continuation;
        }
    }

    /// What a shard program has returned.
    @Internal
    record ProgramOutput(Bytes output) implements Result {}

    /// An earlier attempt has run the shard program, and its output was too long to be kept.
    @Internal
    record OutputLost() implements Result {}

    /// The shard has completed an administrative operation; `epoch` is its epoch afterwards.
    record AdminCompleted(long epoch) implements Result, Administered {}

    Result WRITTEN = new Written();
    Result NEWEST_TIMESTAMP = new NewestTimestamp();

    /// @deprecated use [#NEWEST_TIMESTAMP]
    @Deprecated Result PRECEDED = NEWEST_TIMESTAMP;

    /// @deprecated use [NewestTimestamp]
    @Deprecated
    sealed interface Preceded permits NewestTimestamp {}

    /// @deprecated use [RowsDigest]
    @Deprecated
    sealed interface Digested permits RowsDigest {
        long rows();

        Bytes hash();

        Bytes more();
    }

    /// @deprecated use [AdminCompleted]
    @Deprecated
    sealed interface Administered permits AdminCompleted {
        long epoch();
    }
}
