package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.client.net.ClientRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the parts of one backup or restore on the threads of a command.
final class ParallelWork {
    private final Executor threads;
    private final ClientRuntime runtime;
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

    ParallelWork(Executor threads, ClientRuntime runtime) {
        this.threads = threads;
        this.runtime = runtime;
    }

    /// Returns when all threads have ended. After an exception each ends with its part, and it
    /// throws the first one.
    <T> void run(List<T> parts, int mostThreads, Consumer<T> work) {
        var open = new ConcurrentLinkedQueue<>(parts);
        List<CompletableFuture<Boolean>> workers = new ArrayList<>();
        for (int i = Math.min(mostThreads, parts.size()); i > 0; i--) {
            CompletableFuture<Boolean> ended = runtime.newFuture();
            workers.add(ended);
            threads.execute(() -> {
                boolean hasReturned = false;
                try {
                    for (T part = open.poll();
                            part != null && failure.get() == null;
                            part = open.poll()) work.accept(part);
                    hasReturned = true;
                } catch (RuntimeException e) {
                    failure.compareAndSet(null, e);
                } finally {
                    // After an error, such as a lack of memory, its part is not done either.
                    if (!hasReturned)
                        failure.compareAndSet(
                                null, new BackupException("one of its threads has failed"));
                    ended.complete(true);
                }
            });
        }
        workers.forEach(CompletableFuture::join);
        requireNoFailure();
    }

    /// Lets a long part end early.
    void requireNoFailure() {
        RuntimeException thrown = failure.get();
        if (thrown != null) throw thrown;
    }
}
