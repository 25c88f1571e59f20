package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.List;

/// A read of a shard's state. Answers are bounded in rows and bytes; a continuation leads to the
/// rest.
public sealed interface Query extends Operation
        permits Query.Get,
                Query.Scan,
                Query.Slice,
                Query.Digest,
                Query.Program,
                TransactionQuery,
                FeedPoll {
    /// The most rows in one answer.
    int MAX_ROWS = 4096;

    /// The most bytes of keys and values in one answer; it always has at least one row.
    int MAX_BYTES = 1 << 20;

    /// Reads these keys; absent keys have no row in the answer.
    record Get(List<Bytes> keys) implements Query {
        public Get {
            keys = List.copyOf(keys);
        }
    }

    /// Reads at most `limit` rows with keys in [from, until) (an empty `until` means no bound), in
    /// the order of their routing keys, starting after the routing key `after` (empty: at the
    /// beginning).
    record Scan(Bytes from, Bytes until, int limit, Bytes after) implements Query {}

    /// Runs a shard program that does not write, without a log entry. While its output is empty,
    /// the replica holds the answer back for up to `waitMillis`, and runs it again after every
    /// change.
    @Internal
    record Program(ProgramCall call, int waitMillis) implements Query {
        public Program(ProgramCall call) {
            this(call, 0);
        }
    }

    /// Reads one partition of a table with `conflict=cells`: its `head` row, and at most `limit`
    /// rows whose clustering keys are from `from` until before `until` (empty: no bound). The
    /// continuation is the key of the last row that was read.
    @Internal
    record Slice(Bytes head, Bytes from, Bytes until, int limit, boolean descending)
            implements Query {
        /// The keys of the rows, without the head.
        public KeyRange keys() {
            return new KeyRange(
                    head.concat(first()), until.isEmpty() ? head.prefixEnd() : head.concat(until));
        }

        private Bytes first() {
            return from.isEmpty() ? Bytes.wrap(new byte[1]) : from;
        }

        boolean isEmpty() {
            return limit < 1 || (!until.isEmpty() && first().compareTo(until) >= 0);
        }

        /// The order of the keys in the answer.
        public int compare(Bytes one, Bytes other) {
            boolean isReversed = descending && !one.equals(head) && !other.equals(head);
            return isReversed ? other.compareTo(one) : one.compareTo(other);
        }
    }

    /// Computes a digest of the rows that `replica` itself holds as of the time `at`: at most
    /// `limit` rows, in the order of their routing keys, after the routing key `after` (empty: from
    /// the first). The request names the shard; its consistency level is ignored.
    ///
    /// Only the named replica answers, and only once it has everything stamped at or before `at`.
    /// So two replicas of a shard return the same digests, page by page, unless one of them has
    /// lost or gained data. If the replica does not have everything in time, it refuses with
    /// `CAP-1201`; if the versions of that time may already be deleted, with `CAP-1202`.
    record Digest(ReplicaId replica, HybridTime at, Bytes after, int limit) implements Query {}
}
