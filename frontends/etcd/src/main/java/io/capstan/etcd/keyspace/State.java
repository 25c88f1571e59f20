package io.capstan.etcd.keyspace;

import io.capstan.core.request.Row;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Protobuf;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.ProgramRows;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The keyspace's counters and its unfinished work: one row, which a run reads at its start and
/// writes at its end.
///
/// After a restore or a recovery, clients may have seen revisions that the rows lack. The revision
/// then leaps to the first number of the [HistoryEpoch]. The history ends there, so every watcher
/// learns that it must read again. Before it [#isUpgraded], the keyspace knows a restore by the
/// row's version, which then differs from the time in it; but so it does after an online copy.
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
            long migrationStep,
            boolean isUpgraded,
            long archived) {}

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

    /// Whether the steps follow the rules of cluster version 14: they end by the rows that they
    /// examine, and renewals pass an open deletion. It is stored, so all replicas change their
    /// rules at the same entry, and earlier entries keep their results.
    boolean isUpgraded;

    /// No key in the [archive][History#archive] was deleted after this revision; 0 without one.
    long archived;

    /// Whether the run must write the row.
    boolean isChanged;

    static State read(ProgramRows rows) {
        State state = new State();
        rows.get(RowKeys.STATE).ifPresent(state::load);
        state.leapTo(HistoryEpoch.firstNumber(rows.epoch()));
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
        isUpgraded = stored.isUpgraded();
        archived = stored.archived();
        if (!isUpgraded && stored.time() != row.version().value())
            leapTo(Math.max(revision + 1, HistoryEpoch.firstNumber(row.version())));
    }

    private void leapTo(long first) {
        if (first <= revision) return;
        compacted = revision = first;
        release(first);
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
                                migrationStep,
                                isUpgraded,
                                archived)));
    }

    /// The deletions of the last released revision have stayed, so the sweep passes it again.
    void release(long upTo) {
        if (upTo <= released) return;
        if (isUpgraded && swept.revision() >= released) swept = Place.startOf(released);
        released = upTo;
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
