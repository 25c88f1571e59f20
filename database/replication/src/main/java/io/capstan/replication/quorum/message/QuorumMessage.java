package io.capstan.replication.quorum.message;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Query;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.Message;
import io.capstan.replication.merge.MerkleTree;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The messages between the replicas of a shard. `correlationId` is the sender's number for a
/// request, returned with the answer. It is never reused, not even after a restart.
public sealed interface QuorumMessage extends Message {
    /// The shard's epoch that the sender uses; empty for an answer, which means nothing without its
    /// request.
    default OptionalLong senderEpoch() {
        return switch (this) {
            case Write write -> OptionalLong.of(write.watermark.epoch());
            case Read read -> OptionalLong.of(read.epoch);
            case NewestTimestampQuery newest -> OptionalLong.of(newest.epoch);
            case Prepare prepare -> OptionalLong.of(prepare.epoch);
            case Accept accept -> OptionalLong.of(accept.watermark.epoch());
            case Summary summary -> OptionalLong.of(summary.watermark.epoch());
            case Mutations mutations -> OptionalLong.of(mutations.watermark.epoch());
            case CompareRanges compare -> OptionalLong.of(compare.epoch);
            case NewDescriptor moved -> OptionalLong.of(moved.descriptor.epoch());
            case WriteAck _, Rows _, Digest _, FetchMutations _, DifferingRows _ ->
                    OptionalLong.empty();
            case NewestTimestamp _, Promise _, AcceptAck _, Nack _ -> OptionalLong.empty();
        };
    }

    /// Asks the receiver to store a mutation: a write, a hint, or the repair of what a read has
    /// found.
    record Write(long correlationId, Command.Merge merge, Watermark watermark)
            implements QuorumMessage {}

    /// The mutation is durable at the sender.
    record WriteAck(long correlationId) implements QuorumMessage {}

    /// Asks for the rows of a query. `digestOnly`: a digest of the rows is enough. `withFrontier`:
    /// also send what you can prove about your state.
    record Read(
            long correlationId, long epoch, Query query, boolean digestOnly, boolean withFrontier)
            implements QuorumMessage {
        /// Added to the limit of a scan to ask for rows with a value, without deleted rows that the
        /// asker holds according to its last summary. A node that does not know this takes it for a
        /// large limit and returns a full page, deleted rows included, which is correct, too.
        private static final int LIVE_ROWS = 1 << 30;

        /// Asks for the rows of the scan that have a value, with the frontier.
        public static Read ofLiveRows(long correlationId, long epoch, Query.Scan scan) {
            int limit = LIVE_ROWS + Math.clamp(scan.limit(), 1, Query.MAX_ROWS);
            Query marked = new Query.Scan(scan.from(), scan.until(), limit, scan.after());
            return new Read(correlationId, epoch, marked, false, true);
        }

        /// The scan whose rows with a value are wanted; empty for any other read.
        public Optional<Query.Scan> liveRowsWanted() {
            if (digestOnly || !(query instanceof Query.Scan scan)) return Optional.empty();
            int limit = scan.limit() - LIVE_ROWS;
            if (limit < 1 || limit > Query.MAX_ROWS) return Optional.empty();
            return Optional.of(new Query.Scan(scan.from(), scan.until(), limit, scan.after()));
        }
    }

    /// Rows with all their versions, ordered by routing key; `continuation` as in
    /// [io.capstan.kernel.log.FetchResult.Rows].
    record Rows(
            long correlationId,
            List<VersionedRow> rows,
            Bytes continuation,
            ReplicaFrontier frontier)
            implements QuorumMessage {
        public Rows {
            rows = List.copyOf(rows);
        }
    }

    /// A digest of the rows and of the place where they end.
    record Digest(long correlationId, long digest, ReplicaFrontier frontier)
            implements QuorumMessage {}

    /// Asks for the newest timestamp of these rows, before a write to a linearizable table.
    record NewestTimestampQuery(long correlationId, long epoch, List<Bytes> keys)
            implements QuorumMessage {
        public NewestTimestampQuery {
            keys = List.copyOf(keys);
        }
    }

    /// The newest timestamp of the rows; zero if there are none.
    record NewestTimestamp(long correlationId, HybridTime newest) implements QuorumMessage {}

    /// Asks for the row of a register, and for a promise to accept nothing below this ballot. A
    /// ballot of zero asks for no promise.
    record Prepare(long correlationId, long epoch, Bytes key, HybridTime ballot)
            implements QuorumMessage {}

    /// The ballot is promised. `rows`: the register's row, if there is one. `accepted`: the sender
    /// accepted this version under a promise, and did not just get it from another replica.
    record Promise(long correlationId, List<VersionedRow> rows, boolean accepted)
            implements QuorumMessage {
        public Promise {
            rows = List.copyOf(rows);
        }
    }

    /// Asks the receiver to accept this version of a register, unless it has promised a higher
    /// ballot.
    record Accept(long correlationId, Command.Merge merge, Watermark watermark)
            implements QuorumMessage {}

    /// The version is accepted and durable at the sender.
    record AcceptAck(long correlationId) implements QuorumMessage {}

    /// The request was rejected, because the sender had already promised this ballot.
    record Nack(long correlationId, HybridTime promised) implements QuorumMessage {}

    /// The mutations that the sender holds. `replyWanted`: the receiver is to answer with its own.
    record Summary(DotSet held, Watermark watermark, boolean replyWanted)
            implements QuorumMessage {}

    /// Asks for these mutations.
    record FetchMutations(DotSet missing) implements QuorumMessage {}

    /// The requested mutations, with the current state of the rows that they wrote. `forgotten`:
    /// mutations whose rows the sender no longer knows, or whose rows are too much for one message.
    record Mutations(
            List<Dot> mutations, List<VersionedRow> rows, DotSet forgotten, Watermark watermark)
            implements QuorumMessage {
        public Mutations {
            mutations = List.copyOf(mutations);
            rows = List.copyOf(rows);
        }
    }

    /// The newest descriptor of the shard that the sender knows: the members have changed.
    record NewDescriptor(ShardDescriptor descriptor) implements QuorumMessage {}

    /// Compares rows by digest: those after the routing key `after`, in these ranges. `rootOnly`: a
    /// single range over many rows; answer only whether it differs.
    record CompareRanges(
            long correlationId,
            long epoch,
            Bytes after,
            List<MerkleTree.Range> ranges,
            boolean rootOnly)
            implements QuorumMessage {
        public CompareRanges {
            ranges = List.copyOf(ranges);
        }
    }

    /// The rows of the ranges that differ, up to the routing key `reachedKey` (empty: to the end of
    /// the shard). `leavesWanted`: the root differs; ask again with the leaves. `held`: the
    /// mutations that the sender held, in the first answer only.
    record DifferingRows(
            long correlationId,
            DotSet held,
            boolean leavesWanted,
            List<VersionedRow> rows,
            Bytes reachedKey)
            implements QuorumMessage {
        public DifferingRows {
            rows = List.copyOf(rows);
        }
    }
}
