package io.capstan.server.port.disk;

import io.capstan.core.Invariant;
import io.capstan.server.port.CompletionListener;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The thread that syncs files. While one sync runs, requests gather; the thread then serves them
/// together, with one sync per file (group commit).
///
/// The queue holds one entry for each pending sync; the host has only a few at a time.
final class SyncThread implements AutoCloseable {
    sealed interface Job {}

    /// Sync `file`, the files in `truncatedFiles` and, if `names`, the folder, after carrying out
    /// the writes in `heldWrites`.
    record Sync(
            OpenFile file,
            List<OpenFile> truncatedFiles,
            boolean syncFolder,
            List<UnsyncedLossDisk.HeldWrite> heldWrites,
            long ticket)
            implements Job {}

    private record Close(OpenFile file) implements Job {}

    private record Await(CountDownLatch done) implements Job {}

    private record Stop() implements Job {}

    private final Path folder;
    private final CompletionListener completions;
    private final LongConsumer tookNanos;
    private final LinkedBlockingQueue<Job> jobs = new LinkedBlockingQueue<>();
    private final Set<OpenFile> failed = new LinkedHashSet<>();
    private boolean folderFailed;
    private final AtomicReference<@Nullable String> firstError = new AtomicReference<>();
    private final Thread thread;

    /// Closing a deleted segment frees its blocks, which can take 100 ms. The log deletes several
    /// at once, and no write would be acknowledged meanwhile.
    private final ExecutorService closer =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("capstan-close").daemon().factory());

    SyncThread(Path folder, CompletionListener completions, LongConsumer tookNanos) {
        this.folder = folder;
        this.completions = completions;
        this.tookNanos = tookNanos;
        thread = Thread.ofPlatform().name("capstan-sync-" + folder).daemon().start(this::run);
    }

    void noteError(Path path, IOException error) {
        firstError.compareAndSet(null, path + ": " + IoErrorText.of(error));
    }

    Optional<String> firstError() {
        return Optional.ofNullable(firstError.get());
    }

    void begin(Sync sync) {
        jobs.add(sync);
    }

    /// Closes the file after the syncs submitted before.
    void close(OpenFile file) {
        jobs.add(new Close(file));
    }

    /// Waits until everything submitted so far is done.
    void await() {
        CountDownLatch done = new CountDownLatch(1);
        jobs.add(new Await(done));
        try {
            done.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        jobs.add(new Stop());
        try {
            thread.join();
            closer.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        List<Job> taken = new ArrayList<>();
        boolean running = true;
        while (running) {
            try {
                taken.add(jobs.take());
            } catch (InterruptedException e) {
                return;
            }
            jobs.drainTo(taken);
            running = serveOrFail(taken);
            taken.clear();
        }
    }

    /// If this thread died silently, the node would wait for the disk forever.
    private boolean serveOrFail(List<Job> taken) {
        try {
            return serve(taken);
        } catch (RuntimeException | Error failure) {
            for (Job job : taken) if (job instanceof Sync sync) completions.syncFailed(sync.ticket);
            throw failure;
        }
    }

    /// Carries out the gathered jobs in order, with one sync per file for each run of syncs between
    /// two closes. Returns false when the thread must stop.
    private boolean serve(List<Job> taken) {
        List<Sync> together = new ArrayList<>();
        for (Job job : taken) {
            switch (job) {
                case Sync sync -> together.add(sync);
                case Close close -> {
                    commit(together);
                    together.clear();
                    if (close.file.isSegment) closer.execute(() -> closeQuietly(close.file));
                    else closeQuietly(close.file);
                }
                case Await await -> {
                    commit(together);
                    together.clear();
                    await.done.countDown();
                }
                case Stop _ -> {
                    commit(together);
                    return false;
                }
            }
        }
        commit(together);
        return true;
    }

    private void commit(List<Sync> together) {
        if (together.isEmpty()) return;
        Set<OpenFile> files = new LinkedHashSet<>();
        boolean names = false;
        for (Sync sync : together) {
            writeHeld(sync);
            files.add(sync.file);
            files.addAll(sync.truncatedFiles);
            names |= sync.syncFolder;
        }
        files.forEach(this::force);
        if (names) forceFolder();
        together.forEach(this::report);
        files.forEach(this::prepareNextSync);
    }

    /// Writes zeros while the node answers and waits for its next records. If those have come
    /// already, their sync includes the zeros.
    private void prepareNextSync(OpenFile file) {
        if (file.writeRequestedZeros() && jobs.isEmpty()) force(file);
    }

    private void writeHeld(Sync sync) {
        try {
            for (UnsyncedLossDisk.HeldWrite held : sync.heldWrites) {
                sync.file.writeFully(held.offset(), held.data());
                held.markWritten();
            }
        } catch (IOException e) {
            failed.add(sync.file);
            noteError(sync.file.path, e);
        }
    }

    private void force(OpenFile file) {
        long begun = System.nanoTime();
        try {
            file.channel.force(false);
            tookNanos.accept(System.nanoTime() - begun);
        } catch (IOException e) {
            failed.add(file);
            noteError(file.path, e);
        }
    }

    private void forceFolder() {
        try {
            FileDisk.syncFolder(folder);
        } catch (IOException e) {
            folderFailed = true;
            noteError(folder, e);
        }
    }

    private void report(Sync sync) {
        boolean bad =
                folderFailed
                        || failed.contains(sync.file)
                        || sync.truncatedFiles.stream().anyMatch(failed::contains);
        if (bad) completions.syncFailed(sync.ticket);
        else completions.synced(sync.ticket);
    }

    private static void closeQuietly(OpenFile file) {
        try {
            file.channel.close();
        } catch (IOException e) {
            Invariant.check(!file.channel.isOpen(), "cannot close %s: %s", file.path, e);
        }
    }
}
