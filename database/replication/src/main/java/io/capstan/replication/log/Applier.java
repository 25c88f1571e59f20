package io.capstan.replication.log;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.ConfigurationBody;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Submits committed entries to the state machine, in order, once each, and only when they are
/// durable here. Applied entries may be compacted.
///
/// At most [#MAX_AHEAD] entries, and about [#MAX_AHEAD_BYTES], are submitted and not yet applied;
/// the others wait for the state machine.
///
/// Raft thesis 3.5 (commitIndex, lastApplied), 5.1 (compaction).
public final class Applier {
    public static final int MAX_AHEAD = 4096;
    private static final long MAX_AHEAD_BYTES = 8 << 20;

    private record Submitted(long index, int bytes) {}

    /// How many applied entries a follower retains while its disk is full.
    private static final int RETAINED_WHEN_FULL = 128;

    /// How many entries are read from disk at once if they are no longer in memory.
    private static final int FETCH_ENTRIES = 512;

    private final LogState state;
    private final ReadEvidence readEvidence;
    private final LongSupplier retainAfter;
    private final RetainedBytes retainedBytes = new RetainedBytes();
    private final ArrayDeque<Submitted> ahead = new ArrayDeque<>(0);
    private long aheadBytes;
    private long fetching;
    private HybridTime submittedStamp = HybridTime.ZERO;

    /// `retainAfter`: the index after which no entry may be compacted now.
    public Applier(LogState state, LongSupplier retainAfter) {
        this.state = state;
        this.readEvidence = new ReadEvidence(state);
        this.retainAfter = retainAfter;
    }

    /// Everything up to `index` is committed.
    public void commitTo(long index) {
        if (index <= state.commit) return;
        Invariant.check(
                index <= state.log.lastIndex(),
                "commit %s beyond the log's end %s",
                index,
                state.log.lastIndex());
        ShardDescriptor agreed = state.configurations.newestIn(state.commit, index);
        state.commit = index;
        if (agreed != null) state.out.publish(new ActorEvent.DescriptorInForce(agreed, true));
        submit();
    }

    /// Submits the entries that are committed and durable.
    public void submit() {
        if (fetching == 0) submitFromMemory();
        // The entries that wait can be read back, so they need not fill the heap meanwhile.
        if (state.submitted < Math.min(state.commit, state.log.durable()))
            state.log.evict(state.commit);
    }

    private void submitFromMemory() {
        long until = Math.min(state.commit, state.log.durable());
        until = Math.min(until, state.applied + MAX_AHEAD);
        while (!ahead.isEmpty() && ahead.element().index <= state.applied)
            aheadBytes -= ahead.remove().bytes;
        while (state.submitted < until && aheadBytes < MAX_AHEAD_BYTES) {
            Entry entry = state.log.entry(state.submitted + 1);
            if (entry == null) {
                fetch(until);
                return;
            }
            submit(entry, state.log.proposedAt(entry.index()));
        }
    }

    private void submit(Entry entry, @Nullable Command proposed) {
        Position at = new Position.LogIndex(entry.index());
        switch (entry.kind()) {
            case NOOP -> state.out.skip(at, entry.term(), entry.stamp());
            case COMMAND -> {
                Command command = proposed != null ? proposed : decoded(entry.body());
                ReplicaEvidence holders = readEvidence.forCommitted(entry.index());
                state.out.apply(at, entry.term(), entry.stamp(), command, holders);
                if (proposed != null) state.log.forgetProposal(entry.index());
            }
            case CONFIGURATION -> submitConfiguration(at, entry);
        }
        retainedBytes.add(entry);
        ahead.add(new Submitted(entry.index(), entry.body().length()));
        aheadBytes += entry.body().length();
        state.submitted = entry.index();
        submittedStamp = entry.stamp();
    }

    private void submitConfiguration(Position at, Entry entry) {
        ShardChange change = ConfigurationBody.decode(entry.body()).change().orElse(null);
        if (change != null) state.out.applyShardChange(at, entry.term(), entry.stamp(), change);
        else
            state.out.applyConfiguration(
                    at, entry.term(), entry.stamp(), state.configurations.at(entry.index()));
    }

    /// The timestamp of the last entry that was submitted since the replica started.
    public HybridTime submittedStamp() {
        return submittedStamp;
    }

    private static Command decoded(Bytes body) {
        WireReader in = new WireReader(body);
        Command command = CommandCodec.INSTANCE.read(in);
        in.requireEnd();
        return command;
    }

    private void fetch(long until) {
        state.mark(LogMark.APPLY_FETCHED);
        long from = state.submitted + 1;
        fetching =
                state.out.fetch(
                        new FetchRequest.Entries(
                                from,
                                Math.min(until + 1, from + FETCH_ENTRIES),
                                state.options.maxAppendBytes()));
    }

    /// Entries that were no longer in memory have been read. Returns whether the ticket was ours.
    public boolean fetched(long ticket, FetchResult answer) {
        if (ticket != fetching) return false;
        fetching = 0;
        if (answer instanceof FetchResult.Entries(List<Entry> entries)) {
            for (Entry entry : entries) {
                boolean next = entry.index() == state.submitted + 1;
                if (next && entry.index() <= state.commit && matchesLog(entry)) submit(entry, null);
            }
        } else {
            Invariant.check(
                    state.submitted < state.log.previousIndex(),
                    "entries after %s cannot be read back to be applied: %s",
                    state.submitted,
                    answer);
        }
        submit();
        return true;
    }

    private boolean matchesLog(Entry entry) {
        return state.log.termAt(entry.index()) == entry.term();
    }

    /// A snapshot has replaced the state: entries that are being read are no longer needed.
    public void reset() {
        ahead.clear();
        aheadBytes = 0;
        fetching = 0;
    }

    /// The state machine has applied everything up to `index`.
    public void applied(long index) {
        if (index <= state.applied) return;
        state.applied = index;
        state.configurations.applied(index);
        state.log.evict(state.submitted);
        compact();
        submit();
    }

    /// Compacts old entries, in steps of a quarter of what is retained, so that it happens rarely.
    /// If the disk is full, nothing is retained but what a follower is known to need.
    public void compact() {
        boolean full = state.diskLevel.isFull();
        int retained = Math.max(1, state.options.retainedEntries());
        long unneeded = Math.max(state.applied - retained, full ? heldByAll() : 0);
        long upTo = Math.min(unneeded, retainAfter.getAsLong());
        long tooLarge = retainedBytes.lastBeyond();
        if (tooLarge > Math.max(upTo, state.log.previousIndex())
                && tooLarge <= Math.min(state.applied, retainAfter.getAsLong())) upTo = tooLarge;
        else if (upTo - state.log.previousIndex() <= (full ? 0 : retained / 4)) return;
        state.mark(LogMark.LOG_COMPACTED);
        state.log.compact(upTo);
        state.persistLog(new LogRecord.Compact(upTo));
    }

    /// The last applied entry that no other member is likely to need. A leader knows what its
    /// followers lack. A follower may become leader of members that lack a little more than it
    /// does, and must not have to send them snapshots for that: their disks may be full, too.
    private long heldByAll() {
        if (!(state.role instanceof Leader leader)) return state.applied - RETAINED_WHEN_FULL;
        long held = state.applied;
        for (Progress peer : leader.peers) held = Math.min(held, peer.match());
        return held;
    }
}
