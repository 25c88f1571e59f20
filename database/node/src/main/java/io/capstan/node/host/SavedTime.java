package io.capstan.node.host;

import io.capstan.core.wire.WireReader;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.handshake.BackgroundFile;
import java.util.function.BooleanSupplier;

/// The file `time`, in which a cluster's only node notes how far its time has come while feeds are
/// read. An idle shard tells its readers that nothing has happened until now, and logs nothing for
/// that. If the node then started with an earlier clock, it could commit behind their cursors.
final class SavedTime implements HostPart {
    static final long TICKET = -9;

    /// It is renewed after half this time, so that the file stays ahead of what feeds are told.
    private static final long AHEAD_MILLIS = 700;

    private final BackgroundFile file;
    private final BooleanSupplier isNeeded;
    private long millis;

    SavedTime(Disk disk, BooleanSupplier isNeeded) {
        this.isNeeded = isNeeded;
        file = new BackgroundFile(disk, "time", TICKET);
        millis = file.read().map(WireReader::i64).orElse(0L);
    }

    /// 0 if it was never saved.
    long millis() {
        return millis;
    }

    @Override
    public void run(CurrentTime now) {
        if (millis - now.wall().millis() < AHEAD_MILLIS / 2 && isNeeded.getAsBoolean()) {
            millis = now.wall().millis() + AHEAD_MILLIS;
            file.changed(now.monotonicNanos());
        }
        file.writeIfDue(now.monotonicNanos(), out -> out.i64(millis));
    }

    void synced() {
        file.synced();
    }
}
