package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// What the checkpoint of a [BackupSchedule] tells of its target. The checkpoint's own time is the
/// last moment that can be restored. A time is [HybridTime#ZERO] while there is no backup.
///
/// | component | meaning |
/// | --- | --- |
/// | `first`, `last` | the times of the oldest and newest backups that leave nothing out |
/// | `bytes` | the size of all kept backups and of the log |
/// | `running` | the id of the backup whose parts the nodes are to save; may be empty |
/// | `writers` | how many nodes wrote the last backup |
/// | `requests` | how many of the schedule's requests are done |
@Internal
public record BackupState(
        HybridTime created,
        HybridTime first,
        HybridTime last,
        long bytes,
        String running,
        int writers,
        long requests) {
    public static final Codec<BackupState> CODEC = Codec.of(BackupState::write, BackupState::read);
    private static final int VERSION = 1;

    public static BackupState createdAt(HybridTime time) {
        return new BackupState(time, HybridTime.ZERO, HybridTime.ZERO, 0, "", 0, 0);
    }

    /// Only administrators see the state; for others it is that of a new schedule.
    public static BackupState of(StandingJob job) {
        Bytes state = job.checkpoint().state();
        return state.isEmpty() ? createdAt(HybridTime.ZERO) : CODEC.decode(state);
    }

    public HybridTime nextDue(BackupSchedule schedule) {
        return last.equals(HybridTime.ZERO) ? created : schedule.dueAfter(last);
    }

    public BackupState withBackups(HybridTime oldest, HybridTime newest, long size) {
        return new BackupState(created, oldest, newest, size, running, writers, requests);
    }

    public BackupState withRunning(String id) {
        return new BackupState(created, first, last, bytes, id, writers, requests);
    }

    public BackupState finished(int nodes, long done) {
        return new BackupState(created, first, last, bytes, "", nodes, done);
    }

    private void write(WireWriter out) {
        out.u8(VERSION)
                .i64(created.value())
                .i64(first.value())
                .i64(last.value())
                .varint(bytes)
                .text(running)
                .varint(writers)
                .varint(requests);
    }

    private static BackupState read(WireReader in) {
        if (in.u8() != VERSION)
            throw new MalformedDataException("a newer program has written the schedule");
        return new BackupState(
                new HybridTime(in.i64()),
                new HybridTime(in.i64()),
                new HybridTime(in.i64()),
                in.varint(),
                in.text(),
                in.varintAsInt(),
                in.varint());
    }
}
