package io.capstan.replication.log;

import io.capstan.core.Invariant;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.LogRecord;
import java.util.List;

/// Handles appends at a follower.
///
/// Invariants
/// 1. An append is accepted only if the entry before it is in the log, with the same term: no gaps,
///    no guesses.
/// 2. Only conflicting entries are truncated, never a committed one.
/// 3. An acknowledgement is sent once the entries that it names are durable.
/// 4. If the disk is almost exhausted, new entries are ignored, so that votes can still be written.
///    The leader sends them again after its next heartbeats.
///
/// Raft thesis 3.5.
public final class AppendHandler {
    private final LogReplica<?> replica;
    private final LogState state;

    public AppendHandler(LogReplica<?> replica, LogState state) {
        this.replica = replica;
        this.state = state;
    }

    public void on(ActorAddress from, LogMessage.AppendRequest request) {
        replica.leadership.leaderHeard(from.replica());
        if (replica.snapshotReceiver.isInstalling()) return;
        if (state.uninitialized) {
            reject(from, request);
            return;
        }
        if (request.previousIndex() < state.commit) {
            // Committed entries cannot differ from those that the leader sent.
            state.mark(LogMark.APPEND_DUPLICATE);
            state.verified = Math.max(state.verified, state.commit);
            acknowledge(from, state.commit);
            return;
        }
        if (!matchesPreviousEntry(request)) {
            reject(from, request);
            return;
        }
        if (!state.diskLevel.takesDeletions() && !request.entries().isEmpty()) return;
        long match = accept(request);
        state.verified = Math.max(state.verified, match);
        replica.applier.commitTo(Math.min(request.commit(), match));
        replica.reads.closed(request.closed(), request.closedIndex());
        acknowledge(from, match);
    }

    /// The consistency check: whether the log has the entry before the new ones, with the leader's
    /// term. After the end of the log no term is known (-1): a gap.
    private boolean matchesPreviousEntry(LogMessage.AppendRequest request) {
        long here = state.log.termAt(request.previousIndex());
        if (here == request.previousTerm()) return true;
        state.mark(here < 0 ? LogMark.APPEND_GAP_REFUSED : LogMark.APPEND_TERM_REFUSED);
        return false;
    }

    /// Appends the new entries; returns the index up to which the log now equals the leader's.
    private long accept(LogMessage.AppendRequest request) {
        List<Entry> entries = request.entries();
        int known = 0;
        while (known < entries.size() && isInLog(entries.get(known))) known++;
        if (known < entries.size()) {
            state.mark(LogMark.APPEND_ACCEPTED);
            if (entries.get(known).index() <= state.log.lastIndex())
                truncate(entries.get(known).index());
            append(entries.subList(known, entries.size()));
        }
        return request.previousIndex() + entries.size();
    }

    private boolean isInLog(Entry entry) {
        return state.log.termAt(entry.index()) == entry.term();
    }

    /// Removes the entries from `from` on, in memory and on disk.
    public void truncate(long from) {
        Invariant.check(
                from > state.commit, "truncation at %s of committed %s", from, state.commit);
        state.mark(LogMark.SUFFIX_TRUNCATED);
        if (state.log.lastIndex() > state.log.durable())
            state.mark(LogMark.TRUNCATED_BEFORE_DURABLE);
        state.log.truncateFrom(from);
        state.persistLog(new LogRecord.TruncateSuffix(from));
        replica.reconfiguration.truncated(from);
    }

    /// Adds entries to the end of the log, in memory and on disk.
    public void append(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            state.log.append(entry, null);
            if (entry.kind() == Entry.Kind.CONFIGURATION) replica.reconfiguration.appended(entry);
        }
        state.log.wrote(state.persistLog(new LogRecord.Append(entries)));
    }

    /// Acknowledges everything up to `match` once it is durable here.
    public void acknowledge(ActorAddress to, long match) {
        state.respond(state.log.ticketCovering(match), to, state.acknowledgement(match));
    }

    /// Rejects an append with a hint, so that the leader goes back by whole terms.
    private void reject(ActorAddress from, LogMessage.AppendRequest request) {
        long hint =
                state.log.backOff(
                        Math.min(request.previousIndex(), state.log.lastIndex()),
                        request.previousTerm());
        state.respond(
                0,
                from,
                new LogMessage.AppendRejected(
                        state.term(),
                        request.previousIndex(),
                        hint,
                        state.log.termAt(hint),
                        state.uninitialized));
    }
}
