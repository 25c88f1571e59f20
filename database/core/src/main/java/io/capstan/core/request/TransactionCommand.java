package io.capstan.core.request;

import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import java.util.List;
import java.util.Optional;

/// The steps of a commit, as they are stored in a shard's log.
///
/// They need no dedup records: a repeated step finds the prepared part or the outcome of its
/// attempt. Clients may send only [Abort].
public sealed interface TransactionCommand extends Command {
    /// What the command checks and writes.
    default ReadWriteSet rows() {
        return ReadWriteSet.EMPTY;
    }

    /// Checks the reads and reserves all rows until [Finish]. `decider` records the outcome.
    record Prepare(RequestTag tag, Attempt attempt, int part, ShardId decider, ReadWriteSet rows)
            implements TransactionCommand {}

    /// Decides the attempt: checks the deciding shard's own reads and, if they are current, writes
    /// its rows. The entry's timestamp is the commit timestamp. All of `participants` have
    /// prepared.
    record Commit(
            RequestTag tag,
            Attempt attempt,
            ReadWriteSet rows,
            List<ShardId> participants,
            HybridTime after)
            implements TransactionCommand {
        public Commit {
            participants = List.copyOf(participants);
        }
    }

    /// Records that this attempt and all earlier ones cannot commit here, unless one already has.
    record Abort(RequestTag tag, Attempt attempt, TransactionResult.Aborted reason)
            implements TransactionCommand {}

    /// Writes one prepared part at `commitTime`, or discards all parts if there is no such time.
    record Finish(RequestTag tag, Attempt attempt, Optional<HybridTime> commitTime)
            implements TransactionCommand {
        @Override
        public HybridTime after() {
            return commitTime.orElse(HybridTime.ZERO);
        }
    }

    /// Tells the deciding shard that all participants have finished these commits.
    record Complete(RequestTag tag, List<TransactionId> transactions)
            implements TransactionCommand {
        public Complete {
            transactions = List.copyOf(transactions);
        }
    }

    @Override
    default boolean isTransactional() {
        return true;
    }
}
