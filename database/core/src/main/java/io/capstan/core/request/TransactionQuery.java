package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.HeldLocks;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.StagedRead;
import java.util.List;
import java.util.Optional;

/// The requests about transactions that change no replicated state. All but [Read] and
/// [FindFreshTime] name their shard.
public sealed interface TransactionQuery extends Query {
    /// Reads as of a time. If it names no shard, a coordinator divides it among the table's shards.
    record Read(
            RowsToRead target,
            ReadTime time,
            Optional<LockRequest> lock,
            Optional<StagedRead> staged,
            Optional<ReadExtra> extra)
            implements TransactionQuery {
        public Read(
                RowsToRead target,
                ReadTime time,
                Optional<LockRequest> lock,
                Optional<StagedRead> staged) {
            this(target, time, lock, staged, Optional.empty());
        }

        public Read(RowsToRead target, ReadTime time, Optional<LockRequest> lock) {
            this(target, time, lock, Optional.empty());
        }

        /// Leaves out what is missing, as in the golden files of earlier releases.
        @Override
        public String toString() {
            return "Read[target="
                    + target
                    + ", time="
                    + time
                    + ", lock="
                    + lock
                    + staged.map(own -> ", " + own).orElse("")
                    + extra.map(more -> ", " + more).orElse("")
                    + "]";
        }
    }

    /// Extends the lease of a transaction's locks. `waitsFor` serves deadlock detection. While
    /// `preparesParts` is set at the deciding shard, nobody takes the transaction for abandoned.
    record RenewLocks(Attempt attempt, List<Attempt> waitsFor, boolean preparesParts)
            implements TransactionQuery {
        public RenewLocks {
            waitsFor = List.copyOf(waitsFor);
        }
    }

    record ReleaseLocks(Attempt attempt) implements TransactionQuery {}

    /// Releases the locks on these keys, and the attempt's place in a queue.
    record UnlockKeys(Attempt attempt, List<Bytes> keys) implements TransactionQuery {
        public UnlockKeys {
            keys = List.copyOf(keys);
        }
    }

    /// Leaves the attempt this mode of the stronger locks that it has on these keys.
    record WeakenLocks(HeldLocks remaining) implements TransactionQuery {}

    /// Grants the lock that the attempt waits for, if only other waiters are in the way. That ends
    /// a deadlock without a victim.
    record PassQueue(Attempt attempt) implements TransactionQuery {}

    /// The leader of `term` gives its locks to its successor, in `parts` requests.
    record HandOverLocks(long term, int part, int parts, List<HeldLocks> locks)
            implements TransactionQuery {
        public HandOverLocks {
            locks = List.copyOf(locks);
        }
    }

    /// Asks for a time that includes every acknowledged commit. A coordinator answers for the
    /// tables with these names, a leader for its shard.
    record FindFreshTime(List<String> tables) implements TransactionQuery {
        public FindFreshTime {
            tables = List.copyOf(tables);
        }
    }

    /// Asks for the outcome that the shard has recorded.
    record FindOutcome(Attempt attempt) implements TransactionQuery {}

    /// Asks which transactions hold or wait for rows of the shard. Without `showsVotes`, a
    /// three-phase commit shows as prepared, because older clients know no other state.
    record ListActivity(boolean showsVotes) implements TransactionQuery {
        public ListActivity() {
            this(false);
        }

        /// As in the golden files of earlier releases.
        @Override
        public String toString() {
            return showsVotes ? "ListActivity[showsVotes]" : "ListActivity[]";
        }
    }

    @Override
    default boolean isTransactional() {
        return true;
    }
}
