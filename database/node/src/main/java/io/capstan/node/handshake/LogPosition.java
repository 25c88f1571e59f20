package io.capstan.node.handshake;

import io.capstan.core.wire.WireReader;
import io.capstan.kernel.port.Disk;
import io.capstan.node.identity.DualSlotFile;
import io.capstan.storage.log.NodeLog;
import java.util.Optional;

/// The file `position`: a batch of the node's log that was durable. The log alone cannot tell a
/// lost end from a write that a crash has interrupted.
public final class LogPosition {
    /// The ticket of the file's sync; the log's tickets are positive.
    public static final long TICKET = -7;

    private static final String FILE = "position";

    /// The loss of batches that are younger than this may stay unnoticed.
    private static final long SAVE_AFTER_NANOS = 1_000_000_000L;

    private final BackgroundFile file;
    private long batch;

    public LogPosition(Disk disk) {
        file = new BackgroundFile(disk, FILE, TICKET);
        batch = file.read().map(WireReader::varint).orElse(0L);
    }

    /// What a log that was just recovered lacks; empty if nothing.
    public Optional<String> lossOf(NodeLog log) {
        return log.durableBatch() >= batch
                ? Optional.empty()
                : Optional.of(
                        "the log ends at batch "
                                + log.durableBatch()
                                + ", but batch "
                                + batch
                                + " was durable");
    }

    /// Accepts the log as it is. Durable with the next sync of any file.
    public static void forget(Disk disk) {
        new DualSlotFile(disk, FILE).delete();
    }

    void saveIfDue(long durableBatch, long nowNanos) {
        if (durableBatch != batch)
            file.changed(durableBatch < batch ? nowNanos : nowNanos + SAVE_AFTER_NANOS);
        batch = durableBatch;
        file.writeIfDue(nowNanos, out -> out.varint(batch));
    }

    long nextSaveNanos() {
        return file.nextWriteNanos();
    }

    public void synced() {
        file.synced();
    }
}
