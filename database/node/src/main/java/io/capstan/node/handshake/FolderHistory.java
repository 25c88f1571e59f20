package io.capstan.node.handshake;

import io.capstan.core.wire.WireReader;
import io.capstan.kernel.port.Disk;
import io.capstan.node.replica.OutdatedReplicas;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The file `starts`: the latest starts of this data folder, and the replicas that it has given up
/// because it was restored from an old copy. They share a file because a new history makes peers
/// accept the folder, which is safe only without these replicas.
public final class FolderHistory {
    /// The ticket of the file's sync; the log's tickets are positive.
    public static final long TICKET = -5;

    private final BackgroundFile file;
    private final LogPosition position;
    private final OutdatedReplicas outdatedReplicas;
    private StartHistory history = StartHistory.EMPTY;
    private @Nullable StartHistory durableHistory;

    /// Reads the file, also into `outdatedReplicas`.
    public FolderHistory(Disk disk, OutdatedReplicas outdatedReplicas) {
        this.outdatedReplicas = outdatedReplicas;
        position = new LogPosition(disk);
        file = new BackgroundFile(disk, "starts", TICKET);
        Optional<WireReader> stored = file.read();
        if (stored.isEmpty()) return;
        history = StartHistory.read(stored.get());
        outdatedReplicas.read(stored.get());
    }

    /// The incarnation of the latest start; 0 if the folder has never used handshakes.
    public long latestIncarnation() {
        return history.starts().isEmpty() ? 0 : history.latest().incarnation();
    }

    public LogPosition position() {
        return position;
    }

    void addStart(StartHistory.Start start, long nowNanos) {
        history = history.with(start);
        file.changed(nowNanos);
    }

    /// The history that peers may see; null until the start of this process is durable.
    @Nullable StartHistory durableHistory() {
        return durableHistory;
    }

    /// If the folder lacks something that `former` has written, gives up its replicas and begins a
    /// new history after that process. Returns whether it did.
    boolean giveUpIfOlderThan(KnownProcess former, long nowNanos) {
        if (!isOlderThan(former)) return false;
        StartHistory.Start start = history.latest();
        long incarnation = Math.max(start.incarnation(), former.incarnation()) + 1;
        outdatedReplicas.addAll();
        history = StartHistory.EMPTY;
        addStart(
                new StartHistory.Start(incarnation, start.processId(), start.logPosition()),
                nowNanos);
        return true;
    }

    boolean hasGivenUpAllReplicas() {
        return outdatedReplicas.needsCurrentCatalog();
    }

    void saveIfDue(long nowNanos) {
        if (outdatedReplicas.takeChangedFlag()) file.changed(nowNanos);
        file.writeIfDue(
                nowNanos,
                out -> {
                    history.write(out);
                    outdatedReplicas.write(out);
                });
    }

    long nextSaveNanos() {
        return file.nextWriteNanos();
    }

    /// The sync with [#TICKET] is complete.
    void synced() {
        file.synced();
        if (file.isDurable()) durableHistory = history;
    }

    boolean isOlderThan(KnownProcess former) {
        return !history.includes(former);
    }
}
