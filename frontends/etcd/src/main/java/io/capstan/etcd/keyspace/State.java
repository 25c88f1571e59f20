package io.capstan.etcd.keyspace;

import io.capstan.core.program.ProgramRows;
import io.capstan.core.request.Row;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Protobuf;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The keyspace's counters and its unfinished work: one row, which a run reads at its start and
/// writes at its end.
///
/// The row holds the time of the entry that wrote it. If the row's version differs, a restore has
/// written it, and clients may have seen revisions that the backup lacks. The revision then leaps
/// to the time of the restore in microseconds, which no keyspace reaches by counting. The history
/// ends there, so every watcher learns that it must read again.
public final class State {
    static final long NEVER_COMPACTED = -1;

    private static final int FORMAT = 1;

    /// A deletion that is too large for one entry. It writes the revision after the current one,
    /// which nobody reads until it is complete.
    ///
    /// @param lease if not 0, it deletes the keys of this lease from `rest.key()` on
    public record OpenDeletion(Keys rest, long lease) {}

    /// The row, in protobuf.
    public record Stored(
            int format,
            long time,
            long revision,
            long compacted,
            long released,
            @Nullable Place swept,
            long bytes,
            long order,
            @Nullable OpenDeletion deletion,
            List<Cluster.Alarm> alarms,
            long migration,
            long migrationStep) {}

    long revision = 1;
    long compacted = NEVER_COMPACTED;

    /// The history from this revision on is complete. It follows `compacted` after a while, so that
    /// a compaction does not overtake watchers that are a moment behind.
    long released;

    /// Compaction has removed what the changes before this place have replaced.
    Place swept = Place.NONE;

    long bytes;

    /// How many changes the revision after the current one has so far.
    long order;

    @Nullable OpenDeletion deletion;
    List<Cluster.Alarm> alarms = List.of();
    long migration;
    long migrationStep;

    /// Whether the run must write the row.
    boolean isChanged;

    static State read(ProgramRows rows) {
        State state = new State();
        rows.get(RowKeys.STATE).ifPresent(state::load);
        return state;
    }

    private void load(Row row) {
        Stored stored = Protobuf.decode(Stored.class, row.value());
        if (stored.format() != FORMAT)
            throw new MalformedDataException("unknown format of the state");
        revision = stored.revision();
        compacted = stored.compacted();
        released = stored.released();
        swept = Objects.requireNonNullElse(stored.swept(), Place.NONE);
        bytes = stored.bytes();
        order = stored.order();
        deletion = stored.deletion();
        alarms = stored.alarms();
        migration = stored.migration();
        migrationStep = stored.migrationStep();
        if (stored.time() != row.version().value())
            compacted = released = revision = Math.max(revision + 1, row.version().millis() * 1000);
    }

    void write(ProgramRows rows) {
        rows.put(
                RowKeys.STATE,
                Protobuf.encode(
                        new Stored(
                                FORMAT,
                                rows.time().value(),
                                revision,
                                compacted,
                                released,
                                swept,
                                bytes,
                                order,
                                deletion,
                                alarms,
                                migration,
                                migrationStep)));
    }

    void requireReadable(long at) {
        if (at > revision) throw EtcdError.FUTURE_REVISION.exception();
        if (at < compacted) throw EtcdError.COMPACTED.exception();
    }

    boolean has(Cluster.AlarmType type) {
        for (Cluster.Alarm alarm : alarms) if (alarm.alarm() == type) return true;
        return false;
    }
}
