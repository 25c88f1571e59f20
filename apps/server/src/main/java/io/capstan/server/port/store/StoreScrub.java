package io.capstan.server.port.store;

import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Verifies the checksums of all table files in the background, so that damage in rows that nobody
/// reads is found while the other replicas are sound. A pass goes on after a restart.
///
/// It also deletes the originals of repaired stores, once the node needs no refill any more.
public final class StoreScrub implements AutoCloseable {
    public static final long DEFAULT_BYTES_PER_SECOND = 8L << 20;

    /// After a pass it rests this many times as long as the pass took, within the next two limits.
    private static final int REST_FACTOR = 9;

    private static final long MIN_REST_MILLIS = 60_000;
    private static final long MAX_REST_MILLIS = 24 * 3_600_000;

    private static final long MAX_REPAIR_DELAY_MILLIS = 3_600_000;

    /// How often it asks whether the refills are complete.
    private static final long TICK_MILLIS = 1_000;

    private static final System.Logger LOG = System.getLogger("capstan.store");

    private final RocksStore store;
    private final StoreFolder folder;
    private final BooleanSupplier isRefilled;
    private final BooleanSupplier missesAnotherNode;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final AtomicLong passes = new AtomicLong();
    private final AtomicLong checkedBytes = new AtomicLong();
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("capstan-scrub").daemon().factory());
    private volatile long bytesPerSecond = DEFAULT_BYTES_PER_SECOND;
    private volatile long passedAtSeconds;
    private volatile long damagedAtSeconds;
    private boolean hasOriginals;

    public StoreScrub(
            RocksStore store, BooleanSupplier isRefilled, BooleanSupplier missesAnotherNode) {
        this.missesAnotherNode = missesAnotherNode;
        this.store = store;
        this.isRefilled = isRefilled;
        folder = store.folder();
        hasOriginals = Files.exists(folder.originals());
        passedAtSeconds = folder.read(StoreFolder.Note.SCRUBBED_AT);
        damagedAtSeconds = folder.read(StoreFolder.Note.REPAIRED_AT);
    }

    public void start() {
        thread.execute(() -> Supervisor.run(this::run, () -> closing.getCount() == 0));
    }

    /// With 0 it checks nothing.
    public void setRate(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    public long checkedBytes() {
        return checkedBytes.get();
    }

    /// Those that have ended since the start.
    public long passes() {
        return passes.get();
    }

    public long passedAtSeconds() {
        return passedAtSeconds;
    }

    public long damagedAtSeconds() {
        return damagedAtSeconds;
    }

    private void run() {
        BackgroundPriorities.lowerThisThread();
        long restMillis = 0;
        while (waits(restMillis)) {
            long begunNanos = System.nanoTime();
            try {
                pass();
            } catch (IOException e) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the scrub cannot open a file in {0}: {1}",
                        folder.path(),
                        IoErrorText.of(e));
            }
            restMillis =
                    Math.clamp(
                            REST_FACTOR
                                    * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos),
                            MIN_REST_MILLIS,
                            MAX_REST_MILLIS);
        }
    }

    private void pass() throws IOException {
        long last = folder.read(StoreFolder.Note.SCRUBBED_FILE);
        for (TableFile file : store.tableFiles()) {
            if (file.number() <= last) continue;
            long rate = bytesPerSecond;
            if (rate == 0 || !waits(file.bytes() * 1_000 / rate)) return;
            if (file.check() == TableFile.Health.SOUND) checkedBytes.addAndGet(file.bytes());
            else if (isInUse(file)) {
                report(file);
                return;
            }
            folder.write(StoreFolder.Note.SCRUBBED_FILE, file.number());
        }
        folder.write(StoreFolder.Note.SCRUBBED_FILE, 0);
        passedAtSeconds = Instant.now().getEpochSecond();
        folder.write(StoreFolder.Note.SCRUBBED_AT, passedAtSeconds);
        passes.incrementAndGet();
    }

    /// The repair stops all replicas of this node, and nobody has needed the damaged rows so far.
    private void report(TableFile file) {
        RuntimeException damage = folder.damaged("the scrub cannot verify " + file.path());
        damagedAtSeconds = Instant.now().getEpochSecond();
        for (long waited = 0;
                waited < MAX_REPAIR_DELAY_MILLIS && missesAnotherNode.getAsBoolean();
                waited += TICK_MILLIS) {
            if (waited == 0)
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0}; the repair waits until all nodes are up, for at most an hour",
                        damage.getMessage());
            if (!waits(TICK_MILLIS)) return;
        }
        store.report(damage);
    }

    /// A compaction may have deleted it meanwhile.
    private boolean isInUse(TableFile file) {
        return store.tableFiles().stream().anyMatch(live -> live.number() == file.number());
    }

    /// Returns false once it is closed.
    private boolean waits(long millis) {
        try {
            long left = millis;
            for (; hasOriginals && left > 0 && closing.getCount() > 0; left -= TICK_MILLIS)
                if (!closing.await(Math.min(left, TICK_MILLIS), TimeUnit.MILLISECONDS)
                        && isRefilled.getAsBoolean()) deleteOriginals();
            return !closing.await(left, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void deleteOriginals() {
        hasOriginals = false;
        try {
            StoreFolder.deleteTree(folder.originals());
            LOG.log(
                    System.Logger.Level.INFO,
                    "all replicas are whole again, so {0} was deleted",
                    folder.originals());
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} is no longer needed, but cannot be deleted: {1}",
                    folder.originals(),
                    IoErrorText.of(e));
        }
    }

    @Override
    public void close() {
        closing.countDown();
        thread.close();
    }
}
