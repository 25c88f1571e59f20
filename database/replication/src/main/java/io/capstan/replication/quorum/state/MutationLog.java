package io.capstan.replication.quorum.state;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.replication.merge.LocalLog;
import io.capstan.replication.quorum.message.QuorumMessage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/// The log of one replica: the mutations that it accepted, in the order in which they arrived here.
/// The order differs between replicas, and indexes mean nothing outside this one.
///
/// The term of an entry is the epoch in which it was written. An epoch begins whenever the replica
/// starts, and it is durable before any message with a number from it is sent.
///
/// Invariants
/// 1. `applied <= submitted <= durable <= last`.
/// 2. A mutation counts as held once it is durable here.
public final class MutationLog implements LocalLog {
    /// How many applied entries accumulate before the log is compacted.
    private static final int COMPACT_EVERY = 512;

    private static final int FETCH_ENTRIES = 512;

    /// What an entry carries.
    private sealed interface EntryContent {
        record MergeEntry(Command.Merge merge) implements EntryContent {}

        record DescriptorEntry(ShardDescriptor descriptor) implements EntryContent {}
    }

    /// An entry that is not durable yet.
    private record PendingEntry(
            long index,
            long ticket,
            HybridTime appendTime,
            HybridTime stamp,
            EntryContent content) {}

    private final QuorumState state;
    private final ArrayDeque<PendingEntry> pending = new ArrayDeque<>();
    private final ArrayDeque<PendingEntry> ready = new ArrayDeque<>();
    private final DotSet heldMutations;
    private DotSet pendingMutations = new DotSet();
    private final WriterIncarnation writer;
    private final long recoverTo;
    private HybridTime promiseCeiling = HybridTime.ZERO;
    private ObjLongConsumer<Command.Merge> appendListener = (_, _) -> {};
    private long ceilingTicket;
    private long epochTicket;
    private long lastNumber;
    private long last;
    private long durable;
    private long submitted;
    private long applied;
    private long compacted;
    private long fetching;
    private long durableTicket;
    private HybridTime lastStamp = HybridTime.ZERO;

    public MutationLog(QuorumState state, RecoveredState recovered) {
        this.state = state;
        long before = 0;
        if (recovered.hardState().isPresent()) {
            WireReader hard = new WireReader(recovered.hardState().get());
            before = hard.varint();
            promiseCeiling = HybridTimeCodec.INSTANCE.read(hard);
        }
        long lastTerm =
                recovered.terms().isEmpty()
                        ? recovered.previousTerm()
                        : recovered.terms().getLast().term();
        writer = new WriterIncarnation(state.self, Math.max(before, lastTerm) + 1);
        heldMutations = recovered.heldMutations().copy();
        last = recovered.lastIndex();
        durable = last;
        recoverTo = last;
        submitted = recovered.appliedIndex();
        applied = submitted;
        compacted = recovered.previousIndex();
    }

    /// The first step after a start.
    public void open() {
        epochTicket = persistHardState();
        ceilingTicket = epochTicket;
        if (writer.epoch() > 1) state.mark(QuorumMark.EPOCH_BEGUN);
        if (submitted < recoverTo) state.mark(QuorumMark.RECOVERED_FROM_LOG);
        recover();
    }

    private long persistHardState() {
        WireWriter hard = new WireWriter(20).varint(writer.epoch());
        HybridTimeCodec.INSTANCE.write(promiseCeiling, hard);
        return state.out.persist(new LogRecord.HardState(hard.bytes()));
    }

    /// No ballot promised before the last restart is above this time.
    public HybridTime promiseCeiling() {
        return promiseCeiling;
    }

    /// Makes this ballot survive a restart as promised; returns the ticket under which that is
    /// durable.
    ///
    /// The stored time is further ahead than the ballot, so that it is written only a few times per
    /// second. But it is no further ahead than a clock may be: after a restart ballots begin above
    /// it, and the sessions of writers carry such times to other nodes.
    public long coverBallot(HybridTime ballot) {
        if (ballot.isAfter(promiseCeiling)) {
            HybridTime ahead =
                    HybridTime.ofMillis(
                            state.now.hybrid().millis() + state.options.maxClockErrorMillis());
            promiseCeiling = HybridTime.max(ballot, ahead);
            ceilingTicket = persistHardState();
        }
        return ceilingTicket;
    }

    /// Reads the entries that the store has not applied yet; they are applied before any new one.
    private void recover() {
        if (submitted >= recoverTo) return;
        fetching =
                state.out.fetch(
                        new FetchRequest.Entries(
                                submitted + 1,
                                Math.min(recoverTo + 1, submitted + 1 + FETCH_ENTRIES),
                                state.options.maxAppendBytes()));
    }

    /// Whether the ticket was ours.
    public boolean fetched(long ticket, FetchResult answer) {
        if (ticket != fetching) return false;
        fetching = 0;
        Invariant.check(
                answer instanceof FetchResult.Entries,
                "entries after %s cannot be read back to be applied: %s",
                submitted,
                answer);
        List<Entry> entries = ((FetchResult.Entries) answer).entries();
        for (Entry entry : entries) {
            lastStamp = HybridTime.max(lastStamp, entry.stamp());
            submit(entry.index(), entry.term(), entry.stamp(), decoded(entry));
        }
        if (submitted < recoverTo) recover();
        else submitReady();
        return true;
    }

    private static EntryContent decoded(Entry entry) {
        if (entry.kind() == Entry.Kind.CONFIGURATION)
            return new EntryContent.DescriptorEntry(
                    ShardDescriptorCodec.INSTANCE.decode(entry.body()));
        WireReader in = new WireReader(entry.body());
        Command command = CommandCodec.INSTANCE.read(in);
        in.requireEnd();
        if (command instanceof Command.Merge merge) return new EntryContent.MergeEntry(merge);
        throw Invariant.violation("entry %s is not a merge", entry);
    }

    // ---- writing ----------------------------------------------------------------------------

    /// The name of this coordinator's next mutation.
    public Dot nextDot() {
        Invariant.check(!state.isOutdated, "%s may have used its next number", writer);
        return new Dot(writer, ++lastNumber);
    }

    @Override
    public WriterIncarnation writer() {
        return writer;
    }

    /// Whether a lost run may have used this epoch, and later ones.
    public boolean isOutdated() {
        return state.isOutdated;
    }

    public long lastNumber() {
        return lastNumber;
    }

    /// The listener receives every merge that is appended from now on, with its index.
    public void setAppendListener(ObjLongConsumer<Command.Merge> listener) {
        appendListener = listener;
    }

    /// Appends a merge; returns the ticket under which it is durable.
    public long append(Command.Merge merge) {
        WireWriter out = new WireWriter();
        CommandCodec.INSTANCE.write(merge, out);
        merge.mutations().forEach(pendingMutations::add);
        pendingMutations.addAll(merge.coveredMutations());
        appendListener.accept(merge, last + 1);
        return append(Entry.Kind.COMMAND, out.bytes(), new EntryContent.MergeEntry(merge));
    }

    /// Appends the descriptor that this replica now uses.
    public void appendDescriptor(ShardDescriptor descriptor) {
        append(
                Entry.Kind.CONFIGURATION,
                ShardDescriptorCodec.INSTANCE.encode(descriptor),
                new EntryContent.DescriptorEntry(descriptor));
    }

    private long append(Entry.Kind kind, Bytes body, EntryContent content) {
        lastStamp = HybridTime.max(state.now.hybrid(), lastStamp.next());
        Entry entry = new Entry(++last, writer.epoch(), lastStamp, kind, body);
        long ticket = state.out.persist(new LogRecord.Append(List.of(entry)));
        pending.add(new PendingEntry(last, ticket, state.now.hybrid(), lastStamp, content));
        return ticket;
    }

    /// Sends once everything written so far is durable here.
    public void sendWhenDurable(ActorAddress to, QuorumMessage message) {
        PendingEntry newest = pending.peekLast();
        if (newest == null) state.out.send(to, message);
        else state.out.sendWhenDurable(newest.ticket, to, message);
    }

    /// Sends once nothing that is numbered in this epoch can be numbered again.
    public void sendWhenEpochIsDurable(ActorAddress to, QuorumMessage message) {
        if (epochTicket <= durableTicket) state.out.send(to, message);
        else state.out.sendWhenDurable(epochTicket, to, message);
    }

    public void persisted(long ticket) {
        durableTicket = Math.max(durableTicket, ticket);
        while (!pending.isEmpty() && pending.element().ticket <= ticket) {
            PendingEntry done = pending.remove();
            durable = done.index;
            ready.add(done);
            if (done.content instanceof EntryContent.MergeEntry(Command.Merge merge))
                markHeld(merge);
        }
        if (submitted >= recoverTo) submitReady();
    }

    private void markHeld(Command.Merge merge) {
        merge.mutations()
                .forEach(dot -> {
                    heldMutations.add(dot);
                    pendingMutations.remove(dot);
                });
        if (merge.coveredMutations().isEmpty()) return;
        heldMutations.addAll(merge.coveredMutations());
        pendingMutations = pendingMutations.minus(heldMutations);
    }

    private void submitReady() {
        while (!ready.isEmpty()) {
            PendingEntry next = ready.remove();
            submit(next.index, writer.epoch(), next.stamp, next.content);
        }
    }

    private void submit(long index, long term, HybridTime stamp, EntryContent content) {
        Invariant.check(index == submitted + 1, "entry %s submitted after %s", index, submitted);
        submitted = index;
        Position at = new Position.LogIndex(index);
        switch (content) {
            case EntryContent.MergeEntry(Command.Merge merge) -> {
                markHeld(merge);
                state.out.apply(at, term, stamp, merge, ReplicaEvidence.NONE);
            }
            case EntryContent.DescriptorEntry(ShardDescriptor descriptor) ->
                    state.out.applyConfiguration(at, term, stamp, descriptor);
        }
    }

    public void applied(long index) {
        applied = index;
        if (applied - compacted < COMPACT_EVERY) return;
        compacted = applied;
        state.out.persist(new LogRecord.Compact(applied));
    }

    // ---- positions and held mutations -------------------------------------------------------

    /// Whether every entry found in the log at the start has been submitted to the store.
    public boolean isRecovered() {
        return submitted >= recoverTo;
    }

    /// Every entry appended at or before this time is durable.
    HybridTime durableTime() {
        PendingEntry oldest = pending.peek();
        return (oldest == null ? state.now.hybrid() : oldest.appendTime).previous();
    }

    /// Whether so many entries wait for the disk or the store that no mutation of another replica
    /// is accepted.
    public boolean isFull() {
        return pending.size() >= state.options.maxUncommittedEntries() || isStoreBehind();
    }

    @Override
    public boolean isStoreBehind() {
        return durable - applied >= state.options.maxUncommittedEntries();
    }

    /// The index of the newest entry with such a row that is not durable yet; else [#durable].
    public long indexCovering(Predicate<VersionedRow> wanted) {
        for (PendingEntry entry : pending.reversed())
            if (entry.content instanceof EntryContent.MergeEntry(Command.Merge merge))
                for (VersionedRow row : merge.rows()) if (wanted.test(row)) return entry.index;
        return durable;
    }

    /// Whether everything under this ticket is durable.
    public boolean isDurable(long ticket) {
        return ticket <= durableTicket;
    }

    @Override
    public long durable() {
        return durable;
    }

    @Override
    public long last() {
        return last;
    }

    @Override
    public long applied() {
        return applied;
    }

    /// The mutations that are durable here.
    public DotSet heldMutations() {
        return heldMutations;
    }

    /// Whether there are mutations that are not durable yet.
    public boolean hasPendingMutations() {
        return !pendingMutations.isEmpty();
    }

    /// Whether this replica holds the mutation, durable or not yet.
    public boolean isHeldOrPending(Dot dot) {
        return heldMutations.contains(dot) || pendingMutations.contains(dot);
    }

    @Override
    public boolean hasSeen(Dot dot) {
        WriterIncarnation of = dot.writer();
        long last =
                of.equals(writer)
                        ? lastNumber
                        : Math.max(heldMutations.last(of), pendingMutations.last(of));
        return dot.number() <= last;
    }

    /// Those of `theirs` that this replica lacks: neither durable nor about to be.
    public DotSet missingHere(DotSet theirs) {
        return theirs.minus(heldMutations).minus(pendingMutations);
    }

    public void checkInvariants() {
        Invariant.check(applied <= submitted, "applied %s, submitted %s", applied, submitted);
        Invariant.check(submitted <= durable, "submitted %s, durable %s", submitted, durable);
        Invariant.check(durable <= last, "durable %s, last %s", durable, last);
        Invariant.check(
                state.isOutdated || heldMutations.contiguous(writer) <= lastNumber,
                "%s held of %s numbered",
                heldMutations.contiguous(writer),
                lastNumber);
    }
}
