package io.capstan.replication.multiprimary;

import io.capstan.kernel.log.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Decides how much of the log stays for members that lack writes, and finds where theirs begin.
///
/// It keeps a checkpoint every few hundred entries. The log is compacted up to a checkpoint once
/// every member holds its writes, or when the log exceeds its limit. A member that lacks compacted
/// writes compares its rows instead.
final class LogRetention {
    private static final int CHECKPOINT_ENTRIES = 256;
    private static final int CHECKPOINT_BYTES = 1 << 20;

    /// The limit grows by this factor while a member is catching up from here. Otherwise the writes
    /// made during a long comparison would be gone at its end, and it would begin again.
    private static final int CATCH_UP_FACTOR = 32;

    private final PrimaryState state;
    private final DeliveryLog log;

    /// Ascending; the first is the compacted part.
    private final List<LogPrefix> checkpoints = new ArrayList<>();

    private long catchUpUntilNanos = Long.MIN_VALUE;

    LogRetention(PrimaryState state, DeliveryLog log) {
        this.state = state;
        this.log = log;
        checkpoints.add(log.hardState().compacted());
    }

    void entryAdded(LogPrefix after) {
        LogPrefix last = checkpoints.getLast();
        if (after.index() - last.index()
                        >= Math.min(CHECKPOINT_ENTRIES, state.options.retainedEntries())
                || after.bytes() - last.bytes() >= CHECKPOINT_BYTES) checkpoints.add(after);
    }

    void memberIsCatchingUp() {
        catchUpUntilNanos = state.nanos() + 2 * state.timeoutNanos();
    }

    /// An index up to which a replica with these writes lacks nothing; empty if it lacks compacted
    /// ones.
    Optional<Long> coveredIndex(VersionVector held) {
        for (LogPrefix each : checkpoints.reversed())
            if (held.covers(each.held())) return Optional.of(each.index());
        return Optional.empty();
    }

    /// `stable`: the writes that every member holds.
    void compact(VersionVector stable) {
        int before = checkpoints.size();
        while (checkpoints.size() > 1 && mayGo(checkpoints.get(1), stable))
            checkpoints.removeFirst();
        if (checkpoints.size() == before) return;
        log.store(log.hardState().withCompacted(checkpoints.getFirst()));
        state.out.persist(new LogRecord.Compact(checkpoints.getFirst().index()));
    }

    private boolean mayGo(LogPrefix prefix, VersionVector stable) {
        if (prefix.index() > log.applied()) return false;
        long factor = state.nanos() < catchUpUntilNanos ? CATCH_UP_FACTOR : 1;
        return stable.covers(prefix.held())
                || log.last() - prefix.index() > factor * state.options.retainedEntries()
                || log.appended().bytes() - prefix.bytes()
                        > factor * state.options.maxUncommittedBytes();
    }
}
