package io.capstan.storage.shard;

import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.program.ProgramRun;
import io.capstan.kernel.program.ShardPrograms;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Runs the program of a replica's next entry on a reader thread, if its call is
/// [long][io.capstan.kernel.program.ShardProgram#isLong]. So the node goes on sending heartbeats,
/// and serving its other shards. Such a call may leave many deleted rows. So after the first, other
/// entries also move there once they have passed too many.
///
/// Invariant: the run reads the state right before its entry, because nothing is applied meanwhile.
/// So it has the result that the loop would get.
public final class LongEntry {
    private final ShardStore shard;
    private long index;
    private @Nullable ProgramJob job;
    private boolean isRunning;
    private boolean hasSeenLongCall;
    private @Nullable ProgramRun shortRun;

    LongEntry(ShardStore shard) {
        this.shard = shard;
    }

    public boolean isRunning() {
        return isRunning;
    }

    /// Whether the next entry, which has this command, must wait. `start` gets a job to run, and
    /// what to call after it.
    public boolean delays(
            Command.Program command,
            HybridTime stamp,
            ShardPrograms known,
            BiConsumer<ProgramJob, Runnable> start) {
        if (job != null) return isRunning;
        ProgramCall call = command.call();
        boolean isLong = known.isLong(call);
        hasSeenLongCall |= isLong;
        if (!hasSeenLongCall
                || known.find(call.kind()).isEmpty()
                || !shard.programs().mayRunAhead(command, known, stamp)) return false;
        index = shard.appliedIndex() + 1;
        if (!isLong && endsOnLoop(call, stamp, known)) return false;
        if (shard.hasPending()) return true;
        job = shard.programs().commandJob(call, known, stamp);
        isRunning = true;
        start.accept(job, () -> isRunning = false);
        return true;
    }

    private boolean endsOnLoop(ProgramCall call, HybridTime stamp, ShardPrograms known) {
        NewestRows rows =
                shard.rows()
                        .programRows(stamp)
                        .passingAtMost(known.limits().scaled(NewestRows.MAX_DELETED_ON_LOOP));
        try {
            shortRun = shard.programs().runCommand(call, known, stamp, rows);
            return true;
        } catch (NewestRows.TooManyDeleted _) {
            return false;
        } catch (Invariant.Violation | MalformedDataException _) {
            // Only applying the entry may stop the replica.
            return true;
        }
    }

    /// Empty if the loop must run the program.
    Optional<ProgramRun> runOf(long entry) {
        if (job == null && shortRun == null) return Optional.empty();
        Invariant.check(
                !isRunning && entry == index,
                "entry %s is applied beside the run of %s",
                entry,
                index);
        return job == null ? Optional.ofNullable(shortRun) : job.result();
    }

    void forget() {
        job = null;
        shortRun = null;
    }
}
