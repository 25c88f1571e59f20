package io.capstan.replication.raft;

import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.request.Command;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.replication.log.EntryLog;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Keeps the log of a memory table within its part of `max_bytes`: removes applied entries, and
/// refuses commands while too many are not applied yet.
final class MemoryLogLimits {
    /// What an entry in memory takes beyond its [weight][Entry#weight].
    private static final int ENTRY_OVERHEAD = 96;

    private record Pending(long index, long weight) {}

    private final MemoryState state;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private long pendingBytes;
    private long pendingTerm;

    MemoryLogLimits(MemoryState state) {
        this.state = state;
    }

    /// Whether the leader may append the command now. The host has refused those that never fit.
    /// Its own evictions and deadlines have no start time, and must always pass.
    boolean admits(Leader leader, Command command) {
        if (pendingTerm != state.term()) beginTerm(leader);
        while (!pending.isEmpty() && pending.element().index() <= state.applied)
            pendingBytes -= pending.remove().weight();
        if (command.tag().startTime().equals(HybridTime.ZERO)
                && (command.onlyDeletes() || command instanceof Command.Program)) return true;
        return pending.isEmpty()
                || pendingBytes + MemoryOptions.weight(command) <= state.limits.pendingBytes();
    }

    /// The entries of the previous leader may take all the room.
    private void beginTerm(Leader leader) {
        pendingTerm = state.term();
        pending.clear();
        pendingBytes = state.limits.pendingBytes();
        pending.add(new Pending(leader.firstIndex - 1, pendingBytes));
    }

    void appended(Command command) {
        long weight = MemoryOptions.weight(command);
        pending.add(new Pending(state.log.lastIndex(), weight));
        pendingBytes += weight;
    }

    /// A follower that needs a removed entry gets a snapshot.
    void trim() {
        EntryLog log = state.log;
        long excess =
                log.cachedBytes() + ENTRY_OVERHEAD * log.cachedEntries() - state.limits.logBytes();
        long upTo = log.previousIndex();
        while (excess > 0 && upTo < state.applied)
            excess -= Objects.requireNonNull(log.entry(++upTo)).weight() + ENTRY_OVERHEAD;
        if (upTo == log.previousIndex()) return;
        state.mark(MemoryMark.MEMORY_LOG_TRIMMED);
        log.compact(upTo);
    }

    /// A received entry is a slice of its frame, and would keep all of that in memory.
    static LogMessage.AppendRequest withOwnBytes(LogMessage.AppendRequest request) {
        List<Entry> entries = new ArrayList<>(request.entries().size());
        for (Entry entry : request.entries())
            entries.add(
                    new Entry(
                            entry.index(),
                            entry.term(),
                            entry.stamp(),
                            entry.kind(),
                            entry.body().compact()));
        return new LogMessage.AppendRequest(
                request.term(),
                request.previousIndex(),
                request.previousTerm(),
                entries,
                request.commit(),
                request.closed(),
                request.closedIndex());
    }
}
