package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitBallot;
import io.capstan.core.transaction.Staging;
import io.capstan.core.transaction.TransactionId;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The steps of a commit, as they are stored in a shard's log.
///
/// They need no dedup records: a repeated step finds the prepared part or the outcome of its
/// attempt. Clients may send only [Abort].
public sealed interface TransactionCommand extends Command {
    /// The places among the reads of keys that found no row under a lock. Such a key has no version
    /// that another holder of the lock would change, so the leader accepts the step only while the
    /// transaction still has the lock.
    Field<BitSet> NEEDED_LOCKS =
            new Field<>(
                    1,
                    places -> Bytes.wrap(places.toByteArray()),
                    bytes -> Optional.of(BitSet.valueOf(bytes.toArray())));

    /// The part closes its shard before the table is dropped; see [Prepare#ofDrop].
    Field<Boolean> CLOSES_SHARD = Field.ofFlag(2);

    /// A step with rows has them in its [#rows], and so its prepared part keeps them.
    default Fields fields() {
        return rows().fields();
    }

    /// What the command checks and writes.
    default ReadWriteSet rows() {
        return ReadWriteSet.EMPTY;
    }

    /// The plain write that the step carries out, if any.
    default Optional<Batch> batch() {
        return Optional.empty();
    }

    /// Whether the commit that the step records may be forgotten after minutes.
    default boolean briefOutcome() {
        return false;
    }

    /// A client's plain write whose keys a split has put into several shards. Every shard checks
    /// `tag` against its dedup records, and the commit leaves one. So the write takes effect once,
    /// however often it is sent, as a transaction or not. `failedKey`: the condition on this key
    /// does not hold, and the transaction writes nothing.
    record Batch(RequestTag tag, Optional<Bytes> failedKey) {
        /// What the dedup record says.
        public Result result() {
            return failedKey.isEmpty()
                    ? Result.WRITTEN
                    : new Result.ConditionFailed(failedKey.get(), List.of());
        }
    }

    /// Asks a shard for its vote among `voters`: in a three-phase commit, or if it `isBinding`, in
    /// a commit by votes. The vote gets a later timestamp than `after`.
    record VoteRequest(List<ShardId> voters, HybridTime after, boolean isBinding) {
        public VoteRequest {
            voters = List.copyOf(voters);
        }

        public VoteRequest(List<ShardId> voters, HybridTime after) {
            this(voters, after, false);
        }

        @Override
        public String toString() {
            return "VoteRequest[voters="
                    + voters
                    + ", after="
                    + after
                    + (isBinding ? ", binding]" : "]");
        }
    }

    /// Checks the reads and reserves all rows until [Finish]. `decider` records the outcome. In a
    /// three-phase commit each shard is its own decider until it votes, with the last part.
    record Prepare(
            RequestTag tag,
            Attempt attempt,
            int part,
            ShardId decider,
            ReadWriteSet rows,
            Optional<Batch> batch,
            Optional<VoteRequest> voteRequest)
            implements TransactionCommand {
        public Prepare(
                RequestTag tag,
                Attempt attempt,
                int part,
                ShardId decider,
                ReadWriteSet rows,
                Optional<Batch> batch) {
            this(tag, attempt, part, decider, rows, batch, Optional.empty());
        }

        public Prepare(
                RequestTag tag, Attempt attempt, int part, ShardId decider, ReadWriteSet rows) {
            this(tag, attempt, part, decider, rows, Optional.empty());
        }

        /// A shard's part in the drop of its table, which the system group decides.
        public static Prepare ofDrop(RequestTag tag, Attempt attempt) {
            return new Prepare(
                    tag,
                    attempt,
                    0,
                    ShardId.SYSTEM,
                    ReadWriteSet.EMPTY.withFields(Fields.NONE.with(CLOSES_SHARD, true)));
        }

        @Override
        public HybridTime after() {
            return voteRequest.map(VoteRequest::after).orElse(HybridTime.ZERO);
        }

        /// Leaves out what is missing, as in the golden files of earlier releases.
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "Prepare[tag=%s, attempt=%s, part=%d, decider=%s, rows=%s%s%s]",
                    tag,
                    attempt,
                    part,
                    decider,
                    rows,
                    batch.map(write -> ", " + write).orElse(""),
                    voteRequest.map(vote -> ", " + vote).orElse(""));
        }
    }

    /// Checks the reads and adds the rows to the attempt's staged part, or seals that part. It is
    /// ended by [Finish] like a prepared one.
    record Stage(
            RequestTag tag, Attempt attempt, ShardId decider, ReadWriteSet rows, Staging staging)
            implements TransactionCommand {}

    /// Decides the attempt: checks the deciding shard's own reads and, if they are current, writes
    /// its rows. The entry's timestamp is the commit timestamp. All of `participants` have
    /// prepared. For `clearsUntil`, see [CommitRequest].
    record Commit(
            RequestTag tag,
            Attempt attempt,
            ReadWriteSet rows,
            List<ShardId> participants,
            HybridTime after,
            Optional<Batch> batch,
            Optional<Bytes> clearsUntil,
            boolean briefOutcome)
            implements TransactionCommand {
        public Commit {
            participants = List.copyOf(participants);
        }

        public Commit(
                RequestTag tag,
                Attempt attempt,
                ReadWriteSet rows,
                List<ShardId> participants,
                HybridTime after) {
            this(tag, attempt, rows, participants, after, Optional.empty());
        }

        public Commit(
                RequestTag tag,
                Attempt attempt,
                ReadWriteSet rows,
                List<ShardId> participants,
                HybridTime after,
                Optional<Batch> batch) {
            this(tag, attempt, rows, participants, after, batch, Optional.empty(), false);
        }

        public Commit withoutClearing() {
            return new Commit(
                    tag, attempt, rows, participants, after, batch, Optional.empty(), briefOutcome);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "Commit[tag=%s, attempt=%s, rows=%s, participants=%s, after=%s%s]",
                    tag,
                    attempt,
                    rows,
                    participants,
                    after,
                    batch.map(write -> ", " + write).orElse("")
                            + clearsUntil.map(end -> ", clears until " + end).orElse("")
                            + (briefOutcome ? ", brief" : ""));
        }
    }

    /// Records that this attempt and all earlier ones cannot commit here, unless one already has. A
    /// shard that has voted for the attempt waits for its outcome first.
    record Abort(RequestTag tag, Attempt attempt, TransactionResult.Aborted reason, Fields fields)
            implements TransactionCommand {
        public Abort(RequestTag tag, Attempt attempt, TransactionResult.Aborted reason) {
            this(tag, attempt, reason, Fields.NONE);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "Abort[tag=%s, attempt=%s, reason=%s%s]",
                    tag,
                    attempt,
                    reason,
                    fields.asLastComponent());
        }
    }

    /// Writes one prepared part at `commitTime`, or discards all parts if there is no such time.
    record Finish(
            RequestTag tag,
            Attempt attempt,
            Optional<HybridTime> commitTime,
            boolean briefOutcome,
            Fields fields)
            implements TransactionCommand {
        public Finish(
                RequestTag tag,
                Attempt attempt,
                Optional<HybridTime> commitTime,
                boolean briefOutcome) {
            this(tag, attempt, commitTime, briefOutcome, Fields.NONE);
        }

        public Finish(RequestTag tag, Attempt attempt, Optional<HybridTime> commitTime) {
            this(tag, attempt, commitTime, false);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "Finish[tag=%s, attempt=%s, commitTime=%s%s]",
                    tag,
                    attempt,
                    commitTime,
                    (briefOutcome ? ", brief" : "") + fields.asLastComponent());
        }

        @Override
        public HybridTime after() {
            return commitTime.orElse(HybridTime.ZERO);
        }
    }

    /// Tells the deciding shard that all participants have finished these commits.
    record Complete(RequestTag tag, List<TransactionId> transactions, Fields fields)
            implements TransactionCommand {
        public Complete {
            transactions = List.copyOf(transactions);
        }

        public Complete(RequestTag tag, List<TransactionId> transactions) {
            this(tag, transactions, Fields.NONE);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "Complete[tag=%s, transactions=%s%s]",
                    tag,
                    transactions,
                    fields.asLastComponent());
        }
    }

    /// One of the `voters` of an attempt. After a merge, another shard answers for it.
    record Voter(Attempt attempt, List<ShardId> voters, ShardId shard) {
        public Voter {
            voters = List.copyOf(voters);
        }
    }

    /// Asks a voter to follow no ballot before this one. If it has not voted yet, it never will: it
    /// records an abort for this `reason`.
    record Elect(
            RequestTag tag,
            Voter voter,
            CommitBallot ballot,
            TransactionResult.Aborted reason,
            Fields fields)
            implements TransactionCommand {
        public Elect(
                RequestTag tag,
                Voter voter,
                CommitBallot ballot,
                TransactionResult.Aborted reason) {
            this(tag, voter, ballot, reason, Fields.NONE);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "Elect[tag=%s, voter=%s, ballot=%s, reason=%s%s]",
                    tag,
                    voter,
                    ballot,
                    reason,
                    fields.asLastComponent());
        }
    }

    /// Asks a voter to pre-commit at `commitTime`, or to pre-abort if there is no such time.
    record PreDecide(
            RequestTag tag,
            Voter voter,
            CommitBallot ballot,
            Optional<HybridTime> commitTime,
            Fields fields)
            implements TransactionCommand {
        public PreDecide(
                RequestTag tag, Voter voter, CommitBallot ballot, Optional<HybridTime> commitTime) {
            this(tag, voter, ballot, commitTime, Fields.NONE);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "PreDecide[tag=%s, voter=%s, ballot=%s, commitTime=%s%s]",
                    tag,
                    voter,
                    ballot,
                    commitTime,
                    fields.asLastComponent());
        }
    }

    @Override
    default boolean isTransactional() {
        return true;
    }
}
