package io.capstan.storage.shard;

import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.kernel.program.ProgramRun;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A long run of a shard program, on a snapshot of the store. The host's loop creates it, and a
/// reader thread runs it.
public final class ProgramJob implements Readers.Job {
    private final KvStore.Snapshot snapshot;
    private final boolean isLarge;
    private final Supplier<ProgramRun> work;
    private @Nullable ProgramRun run;
    private boolean waitsForDisk;

    ProgramJob(KvStore.Snapshot snapshot, boolean isLarge, Supplier<ProgramRun> work) {
        this.isLarge = isLarge;
        this.snapshot = snapshot;
        this.work = work;
    }

    @Override
    public int maxExamined() {
        return Query.MAX_ROWS;
    }

    @Override
    public boolean isLarge() {
        return isLarge;
    }

    public void expectDisk() {
        waitsForDisk = true;
    }

    @Override
    public boolean waitsForDisk() {
        return waitsForDisk;
    }

    /// A broken store fails again on the loop, which knows what to do.
    @Override
    public Result run(RowProgramRunner programs, int maxRows, LongSupplier nanos) {
        try (snapshot) {
            run = work.get();
        } catch (RuntimeException | OutOfMemoryError _) {
            run = null;
        }
        return Result.WRITTEN;
    }

    /// Call it after the job has run. Empty if the store could not be read.
    public Optional<ProgramRun> result() {
        return Optional.ofNullable(run);
    }
}
