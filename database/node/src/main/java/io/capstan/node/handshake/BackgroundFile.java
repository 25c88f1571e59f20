package io.capstan.node.handshake;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.Disk;
import io.capstan.node.identity.DualSlotFile;
import java.util.Optional;
import java.util.function.Consumer;

/// A small file that is written again after its content has changed, one write at a time. If the
/// disk has no room, the write is repeated later.
public final class BackgroundFile {
    private static final long RETRY_NANOS = 500_000_000L;

    private final Disk disk;
    private final DualSlotFile file;
    private final long ticket;
    private long dueNanos = Long.MAX_VALUE;
    private boolean syncing;

    /// `ticket`: that of its syncs.
    public BackgroundFile(Disk disk, String name, long ticket) {
        this.disk = disk;
        this.ticket = ticket;
        file = new DualSlotFile(disk, name);
    }

    /// Call it once, before the first write.
    public Optional<WireReader> read() {
        return file.read().map(WireReader::new);
    }

    /// The content has changed, and should be written by this time.
    public void changed(long latestNanos) {
        dueNanos = Math.min(dueNanos, latestNanos);
    }

    long nextWriteNanos() {
        return syncing ? Long.MAX_VALUE : dueNanos;
    }

    public void writeIfDue(long nowNanos, Consumer<WireWriter> content) {
        if (nowNanos < nextWriteNanos()) return;
        WireWriter out = new WireWriter();
        content.accept(out);
        Optional<String> toSync = file.write(out.bytes());
        syncing = toSync.isPresent();
        dueNanos = syncing ? Long.MAX_VALUE : nowNanos + RETRY_NANOS;
        toSync.ifPresent(name -> disk.sync(name, ticket));
    }

    public void synced() {
        syncing = false;
    }

    /// Whether every change is durable.
    boolean isDurable() {
        return !syncing && dueNanos == Long.MAX_VALUE;
    }
}
