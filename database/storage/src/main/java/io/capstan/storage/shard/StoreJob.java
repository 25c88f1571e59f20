package io.capstan.storage.shard;

import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.port.RowProgramRunner;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a snapshot of the store on a thread that may wait for the disk.
public final class StoreJob<T> implements Readers.Job {
    /// Has a job run, and then calls `then` on the caller's thread.
    public interface Runner {
        Runner AT_ONCE =
                (job, then) -> {
                    job.runHere();
                    then.run();
                };

        void start(StoreJob<?> job, Runnable then);
    }

    private final Supplier<T> work;
    private @Nullable T result;
    private @Nullable RuntimeException failure;

    StoreJob(Supplier<T> work) {
        this.work = work;
    }

    /// It closes the snapshot, so it must be run.
    static <T> StoreJob<T> on(KvStore.Snapshot snapshot, Function<KvStore.View, T> read) {
        return new StoreJob<>(() -> {
            try (snapshot) {
                return read.apply(snapshot);
            }
        });
    }

    @Override
    public int maxExamined() {
        return Query.MAX_ROWS;
    }

    @Override
    public boolean waitsForDisk() {
        return true;
    }

    @Override
    public Result run(RowProgramRunner programs, int maxRows, LongSupplier nanos) {
        runHere();
        return Result.WRITTEN;
    }

    void runHere() {
        try {
            result = work.get();
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /// Throws what the read has thrown: the loop knows what to do with a broken store.
    T result() {
        if (failure != null) throw failure;
        return Objects.requireNonNull(result);
    }
}
