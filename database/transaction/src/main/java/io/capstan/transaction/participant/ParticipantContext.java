package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.storage.shard.ColdReads;
import io.capstan.storage.shard.PartInDoubt;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.UnfinishedCommit;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a [Participant] needs from its replica and its node.
public interface ParticipantContext {
    CurrentTime now();

    ShardStore store();

    default ShardPrograms programs() {
        return ShardPrograms.BUILT_IN;
    }

    /// The earliest time whose versions the replica certainly still has.
    HybridTime oldestReadableTime();

    /// False only at a leader that has applied all writes of this key in its log.
    boolean mayHaveUnappliedWrite(Bytes key);

    /// Passes the request to the replication protocol.
    void submit(Request request);

    /// Treats a request that was held back as if it arrived now.
    void requestAgain(Request request);

    /// Sends a message to the shard's leader, once there is one. Nobody waits for the answer.
    void tellLeader(TransactionQuery message, Duration timeout);

    /// Answers a plain query from the current state.
    NodeOutcome read(Query query);

    void answer(Request request, NodeOutcome outcome);

    /// False if too many reads wait for a reader thread.
    boolean canStartRead();

    /// Has a reader thread run the job, and calls `then` in a later turn.
    void startRead(Readers.Job job, Consumer<Result> then);

    /// Whether a reader thread can fetch rows from the disk. The catalog waits for none.
    default boolean mayFetch() {
        return canStartRead() && !store().shard().equals(ShardId.SYSTEM);
    }

    /// Empty if the read needs the disk. Then the job of `fetch` runs, and after it `again`, which
    /// should read without this method. See [ColdReads].
    default <T> Optional<T> readOrFetch(
            Supplier<T> read, Function<ColdReads, Readers.Job> fetch, Runnable again) {
        if (!mayFetch()) return Optional.of(read.get());
        ColdReads cold = store().rows().coldReads();
        Optional<T> result = cold.inMemory(read);
        if (result.isEmpty()) startRead(fetch.apply(cold), _ -> again.run());
        return result;
    }

    /// Null if the read needs the disk, or is refused.
    default Outcome.@Nullable Done doneInMemory(Supplier<NodeOutcome> read) {
        return store().rows().coldReads().inMemory(read).orElse(null) instanceof Outcome.Done done
                ? done
                : null;
    }

    /// Whether somebody still waits for the request's answer.
    boolean isAwaited(Request request);

    /// The participant wants [Participant#tick] to be called.
    void requestTicks();

    /// Tells the simulator that a path was reached.
    void mark(CoverageMark mark);

    /// Has the node find out the part's outcome and finish it.
    void resolve(PartInDoubt part);

    /// Has the node finish a commit that this shard keeps as unfinished.
    void finish(UnfinishedCommit commit);

    /// An answer from the current state.
    default Outcome.Done done(Result result, HybridTime stamp) {
        return new Outcome.Done(result, store().shard(), position(), stamp);
    }

    default ReadPosition position() {
        return BoundsVersion.mark(
                ReadPosition.atIndex(store().appliedIndex(), store().appliedStamp()),
                boundsVersion());
    }

    /// 0 for the shards that never split or merge, whatever their epoch.
    default long boundsVersion() {
        long version = BoundsVersion.of(store().descriptor());
        return version == 0
                        || store().mergesConcurrentWrites()
                        || store().shard().equals(ShardId.SYSTEM)
                ? 0
                : version;
    }
}
