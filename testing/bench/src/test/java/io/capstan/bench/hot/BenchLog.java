package io.capstan.bench.hot;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.port.Disk;
import io.capstan.server.port.CompletionListener;
import io.capstan.server.port.disk.FileDisk;
import io.capstan.storage.log.FlushResult;
import io.capstan.storage.log.LogOptions;
import io.capstan.storage.log.LogRecovery;
import io.capstan.storage.log.NodeLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

/// A node's log with one replica that writes, on the real disk, in a temporary folder below
/// `target` that is deleted afterwards.
///
/// Once the entries fill a few segments, old ones are compacted, as after a flush of the store, so
/// that a run of any length needs bounded space.
final class BenchLog implements AutoCloseable {
    private static final ShardId SHARD = new ShardId(7);
    private static final ReplicaId REPLICA = new ReplicaId(1);
    private static final long KEPT_ENTRIES = 100_000;
    private static final long FAILED = -1;

    private final LinkedBlockingQueue<Long> synced = new LinkedBlockingQueue<>();
    private final Path folder = folder();
    private final FileDisk files = new FileDisk(folder, completions());
    private final Disk disk;
    private final boolean synchronous;
    private final Bytes entryBody = entryBody();
    private NodeLog log;
    private long lastIndex;
    private long compactedIndex;

    /// If not `synchronous`, every sync is reported as done at once and none is performed.
    BenchLog(boolean synchronous) {
        this.synchronous = synchronous;
        disk = synchronous ? files : new NoSyncDisk(files, synced::add);
        log = NodeLog.recover(disk, LogOptions.DEFAULT).log();
    }

    private static Path folder() {
        Path target = Path.of("target").toAbsolutePath();
        try {
            Files.createDirectories(target);
            return Files.createTempDirectory(target, "bench-log-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private CompletionListener completions() {
        return new CompletionListener() {
            @Override
            public void synced(long ticket) {
                synced.add(ticket);
            }

            @Override
            public void syncFailed(long ticket) {
                synced.add(FAILED);
            }

            @Override
            public void flushed(long ticket) {
                throw new IllegalStateException("there is no store here");
            }
        };
    }

    private static Bytes entryBody() {
        WireWriter out = new WireWriter();
        CommandCodec.INSTANCE.write(new PutGenerator().command(), out);
        return out.bytes();
    }

    /// Appends a batch of this many entries and returns once they are durable.
    long append(int entries) throws InterruptedException {
        List<Entry> batch = new ArrayList<>(entries);
        for (int i = 1; i <= entries; i++)
            batch.add(
                    new Entry(
                            lastIndex + i,
                            1,
                            HybridTime.ofMillis(lastIndex + i),
                            Entry.Kind.COMMAND,
                            entryBody));
        lastIndex += entries;
        long ticket = log.append(SHARD, REPLICA, new LogRecord.Append(batch));
        write();
        while (log.durableTicket() < ticket) awaitSync();
        return ticket;
    }

    private void write() {
        FlushResult flushed = log.flush();
        Invariant.check(
                flushed != FlushResult.FULL && flushed != FlushResult.FAILED,
                "the log could not write");
    }

    private void awaitSync() throws InterruptedException {
        long ticket = synced.take();
        Invariant.check(ticket != FAILED, "a sync failed");
        log.synced(ticket);
    }

    /// Compacts old entries once there are enough of them.
    void compactOldEntries() {
        if (lastIndex - compactedIndex < KEPT_ENTRIES) return;
        compactedIndex = lastIndex - 1;
        log.append(SHARD, REPLICA, new LogRecord.Compact(compactedIndex));
        log.storeDurableUpTo(SHARD, REPLICA, compactedIndex);
    }

    /// The size of its segments in bytes.
    long bytes() {
        return log.segmentBytes();
    }

    /// Reads the log again, as a starting node does.
    LogRecovery recover() {
        LogRecovery recovery = NodeLog.recover(disk, LogOptions.DEFAULT);
        log = recovery.log();
        return recovery;
    }

    boolean isSynchronous() {
        return synchronous;
    }

    @Override
    public void close() {
        files.close();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(each);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
