package io.capstan.server.port.store;

import io.capstan.core.random.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Waits until there is space again after a disk quota was exceeded.
///
/// RocksDB recovers by itself from a full disk, but treats an exceeded quota as a broken device: it
/// then accepts no writes until it is opened again. The free space that the system reports does not
/// include the quota. So this class writes a file to find out.
final class QuotaRecovery {
    private static final String PROBE = "quota-probe";
    private static final int CHUNK_BYTES = 1 << 20;
    private static final long INTERVAL_MILLIS = 5_000;

    private final Path probe;
    private final CountDownLatch closing;
    private final AtomicBoolean begun = new AtomicBoolean();
    private volatile boolean complete;

    /// `closing`: the end of waiting.
    QuotaRecovery(Path folder, CountDownLatch closing) throws IOException {
        probe = folder.resolve(PROBE);
        this.closing = closing;
        Files.deleteIfExists(probe);
    }

    /// Whether the quota was exceeded.
    boolean hasBegun() {
        return begun.get();
    }

    /// Returns false if it has begun before.
    boolean begin() {
        return begun.compareAndSet(false, true);
    }

    /// Whether there is space again, and the store must be opened again.
    boolean isComplete() {
        return complete;
    }

    /// Returns once so many bytes can be written, or when the store closes.
    void await(long bytes) {
        try {
            while (!complete && !closing.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS))
                complete = canWrite(bytes);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean canWrite(long bytes) {
        try {
            try (FileChannel file =
                    FileChannel.open(probe, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                Randomness random = new Randomness(bytes);
                for (long written = 0; written < bytes; )
                    written += file.write(randomChunk(random));
                file.force(true);
                return true;
            } finally {
                Files.deleteIfExists(probe);
            }
        } catch (IOException e) {
            return false;
        }
    }

    /// Random, because compressing file systems use no space for zeros.
    private static ByteBuffer randomChunk(Randomness random) {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        while (chunk.hasRemaining()) chunk.putLong(random.nextLong());
        return chunk.flip();
    }
}
