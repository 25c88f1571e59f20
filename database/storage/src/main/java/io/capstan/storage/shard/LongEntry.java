package io.capstan.storage.shard;

import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.ProgramRun;
import io.capstan.kernel.program.ShardPrograms;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Runs the program of a replica's next entry on a reader thread, if its call is
/// [long][io.capstan.kernel.program.ShardProgram#isLong]. So the node goes on sending heartbeats,
/// and serving its other shards.
///
/// Invariant: the run reads the state right before its entry, because nothing is applied meanwhile.
/// So it has the result that the loop would get.
public final class LongEntry {
    private final ShardStore shard;
    private long index;
    private @Nullable ProgramJob job;
    private boolean isRunning;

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
        if (job != null || !known.isLong(command.call())) return isRunning;
        if (shard.hasPending()) return true;
        job = shard.programs().commandJob(command, known, stamp).orElse(null);
        if (job == null) return false;
        index = shard.appliedIndex() + 1;
        isRunning = true;
        start.accept(job, () -> isRunning = false);
        return true;
    }

    /// Empty if the loop must run the program.
    Optional<ProgramRun> runOf(long entry) {
        if (job == null) return Optional.empty();
        Invariant.check(
                !isRunning && entry == index,
                "entry %s is applied beside the run of %s",
                entry,
                index);
        return job.result();
    }

    void forget() {
        job = null;
    }
}
