package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.field.Fields;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitVote;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.TransactionActivity;
import java.util.List;
import java.util.Optional;

/// The results of requests about transactions.
public sealed interface TransactionResult extends Result {
    /// The answer to a read; the outcome's stamp is the time at which it read.
    ///
    /// - `page`: what a scan has covered.
    /// - `unread`: keys for which the answer had no room.
    /// - `skipped`: keys that were left out because they are locked.
    /// - `changed`: a recheck found a difference, or a locked row differs from the snapshot.
    /// - `positions`: those of the shards that answered.
    /// - `isTableFresh`: the time includes every acknowledged commit of the whole table.
    record RowsRead(
            List<Row> rows,
            Optional<PageRead> page,
            List<Bytes> unread,
            List<Bytes> skipped,
            boolean changed,
            List<ShardPosition> positions,
            boolean isTableFresh,
            Optional<ReadExtra.Answer> extra)
            implements TransactionResult {
        public RowsRead {
            rows = List.copyOf(rows);
            unread = List.copyOf(unread);
            skipped = List.copyOf(skipped);
            positions = List.copyOf(positions);
        }

        public RowsRead(
                List<Row> rows,
                Optional<PageRead> page,
                List<Bytes> unread,
                List<Bytes> skipped,
                boolean changed,
                List<ShardPosition> positions) {
            this(rows, page, unread, skipped, changed, positions, false, Optional.empty());
        }

        /// As in the golden files of earlier releases.
        @Override
        public String toString() {
            return "RowsRead[rows="
                    + rows
                    + ", page="
                    + page
                    + ", unread="
                    + unread
                    + ", skipped="
                    + skipped
                    + ", changed="
                    + changed
                    + ", positions="
                    + positions
                    + extra.map(more -> ", " + more).orElse("")
                    + (isTableFresh ? ", isTableFresh]" : "]");
        }
    }

    /// The answer to [TransactionQuery.FindFreshTime]; the outcome's stamp is the time.
    ///
    /// - `tables`: in a coordinator's answer, the tables for which the time holds.
    /// - `deciders`: in a leader's answer, the other shards that decide its prepared parts. They
    ///   may have committed one at a later time, so they must be asked too.
    record FreshTime(List<TableId> tables, List<ShardId> deciders) implements TransactionResult {
        public FreshTime {
            tables = List.copyOf(tables);
            deciders = List.copyOf(deciders);
        }
    }

    /// The answer to a [io.capstan.core.transaction.RowsToRead.Part].
    ///
    /// - `page`: what it has covered. Its hash is 0 unless the part is checked.
    /// - `isDeclined`: the program has failed or exceeded a limit. There is no result, and the
    ///   client reads the rows of `page` itself.
    /// - `rows`, `output`: the result without a program, and that of a program.
    /// - `cuts`: guesses where the next parts in this shard will begin.
    /// - `shardStarts`: where the next shards begin.
    ///
    /// The last two are routing keys in the order of the scan. With them, a client can ask for
    /// several parts at once.
    record PartRead(
            PageRead page,
            boolean isDeclined,
            List<Row> rows,
            Bytes output,
            List<Bytes> cuts,
            List<Bytes> shardStarts)
            implements TransactionResult {
        public PartRead {
            rows = List.copyOf(rows);
            cuts = List.copyOf(cuts);
            shardStarts = List.copyOf(shardStarts);
        }

        public static PartRead declined(KeyRange keys, KeyRange routingKeys) {
            var page = new PageRead(keys, routingKeys, 0, 0);
            return new PartRead(page, true, List.of(), Bytes.EMPTY, List.of(), List.of());
        }

        public PartRead withRows(List<Row> others) {
            return new PartRead(page, isDeclined, others, output, cuts, shardStarts);
        }

        public PartRead withShardStarts(List<Bytes> starts) {
            return new PartRead(page, isDeclined, rows, output, cuts, starts);
        }
    }

    /// The lock on `key` is not granted yet. `blockers` are its holders, followed by those that
    /// they wait for. The transaction has locks or a place in a queue in `shards`.
    record LockPending(Bytes key, List<Attempt> blockers, List<ShardId> shards)
            implements TransactionResult {
        public LockPending {
            blockers = List.copyOf(blockers);
            shards = List.copyOf(shards);
        }
    }

    /// The command met a prepared transaction and had no effect. This result never leaves the node,
    /// which proposes the command again.
    record Blocked(Attempt by) implements TransactionResult {}

    /// The attempt has prepared parts. In a coordinator's answer, `positions` has all shards of the
    /// part, the deciding shard first.
    record Prepared(List<ShardPosition> positions) implements TransactionResult {
        public Prepared {
            positions = List.copyOf(positions);
        }
    }

    /// `positions`: in a coordinator's answer, where the other shards have prepared.
    record Committed(HybridTime time, List<ShardPosition> positions) implements TransactionResult {
        public Committed {
            positions = List.copyOf(positions);
        }
    }

    /// The attempt has not committed and never will.
    record Aborted(ErrorCode code, String message, Fields fields) implements TransactionResult {
        public Aborted(ErrorCode code, String message) {
            this(code, message, Fields.NONE);
        }

        public Aborted(Refusal why) {
            this(why.code(), why.message(), why.fields());
        }

        public Refusal asRefusal() {
            return new Refusal(code, message, fields);
        }

        @Override
        public String toString() {
            return "Aborted[code=" + code + ", message=" + message + fields.asLastComponent() + "]";
        }
    }

    /// No outcome is recorded. `preparesParts`: the client is known to be sending further parts.
    record Undecided(boolean preparesParts) implements TransactionResult {}

    record Activities(List<TransactionActivity> activities) implements TransactionResult {
        public Activities {
            activities = List.copyOf(activities);
        }
    }

    /// The shard has voted yes in a three-phase commit, and does not know the outcome. Only
    /// coordinators get this result.
    record Voted(CommitVote vote) implements TransactionResult {}

    /// A position in the log of a shard.
    record ShardPosition(ShardId shard, ReadPosition position) {}
}
