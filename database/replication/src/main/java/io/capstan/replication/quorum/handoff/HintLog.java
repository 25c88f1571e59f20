package io.capstan.replication.quorum.handoff;

import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.shard.Position;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;

/// The hints that a spare stores: the entries of its log after the applied index, one write per
/// entry, in the order of arrival. Only their positions are in memory; the writes are read back
/// when they are sent.
///
/// Applying an entry means that it is no longer needed. No row changes, and the log is compacted
/// like any other. So the hints survive a restart without another record.
///
/// Invariants
/// 1. `deliveredUpTo <= durable <= last`, and an entry is done only when all entries before it are.
/// 2. At most [#MAX_ENTRIES] and [#MAX_BYTES] are stored; further writes are not accepted.
final class HintLog {
    /// The most writes stored for one shard; beyond that, coordinators ask another spare.
    static final int MAX_ENTRIES = 1 << 16;

    /// The most bytes stored for one shard, by weight.
    static final long MAX_BYTES = 64L << 20;

    /// How many finished entries accumulate before the log is compacted.
    private static final int COMPACT_EVERY = 512;

    private static final int FETCH_ENTRIES = 512;

    /// The term of every entry. A spare needs no new term after a restart, because a durable index
    /// is never reused.
    private static final long TERM = 1;

    /// `coordinatorTime`: when the coordinator numbered the write.
    private record HintEntry(
            long index, long ticket, HybridTime stamp, HybridTime coordinatorTime, int weight) {}

    private final QuorumState state;
    private final ArrayDeque<HintEntry> hints = new ArrayDeque<>();
    private final ArrayDeque<HintEntry> unsynced = new ArrayDeque<>();
    private final long recoverTo;
    private HybridTime lastStamp = HybridTime.ZERO;
    private long bytes;
    private long recovered;
    private long fetching;
    private long durable;
    private long last;
    private long deliveredUpTo;
    private long applied;
    private long compacted;
    private long expired;

    HintLog(QuorumState state, RecoveredState recovered) {
        this.state = state;
        last = recovered.lastIndex();
        recoverTo = last;
        durable = last;
        deliveredUpTo = recovered.appliedIndex();
        applied = deliveredUpTo;
        this.recovered = deliveredUpTo;
        compacted = recovered.previousIndex();
    }

    // ---- after a restart --------------------------------------------------------------------

    void open() {
        if (!isRecovered()) state.mark(QuorumMark.SPARE_RECOVERED);
        recover();
    }

    private void recover() {
        if (!isRecovered())
            fetching = fetch(recovered + 1, Math.min(recoverTo, recovered + FETCH_ENTRIES));
    }

    /// Whether every hint from before the restart has been read back.
    boolean isRecovered() {
        return recovered >= recoverTo;
    }

    /// Whether the ticket was ours.
    boolean fetched(long ticket, FetchResult answer) {
        if (ticket != fetching) return false;
        fetching = 0;
        for (Entry entry : entries(answer)) {
            lastStamp = HybridTime.max(lastStamp, entry.stamp());
            add(entry, 0, merge(entry));
            recovered = entry.index();
        }
        recover();
        return true;
    }

    static List<Entry> entries(FetchResult answer) {
        Invariant.check(
                answer instanceof FetchResult.Entries,
                "the hints of a spare are unreadable: %s",
                answer);
        return ((FetchResult.Entries) answer).entries();
    }

    static Command.Merge merge(Entry entry) {
        if (CommandCodec.INSTANCE.decode(entry.body()) instanceof Command.Merge merge) return merge;
        throw Invariant.violation("entry %s is not a merge", entry);
    }

    // ---- storing ----------------------------------------------------------------------------

    /// Appends a write; returns the ticket under which it is durable, or empty if there is no room.
    OptionalLong append(Command.Merge merge) {
        if (!isRecovered() || hints.size() >= MAX_ENTRIES || bytes >= MAX_BYTES)
            return OptionalLong.empty();
        WireWriter out = new WireWriter();
        CommandCodec.INSTANCE.write(merge, out);
        lastStamp = HybridTime.max(state.now.hybrid(), lastStamp.next());
        Entry entry = new Entry(++last, TERM, lastStamp, Entry.Kind.COMMAND, out.bytes());
        long ticket = state.out.persist(new LogRecord.Append(List.of(entry)));
        unsynced.add(add(entry, ticket, merge));
        return OptionalLong.of(ticket);
    }

    private HintEntry add(Entry entry, long ticket, Command.Merge merge) {
        HintEntry place =
                new HintEntry(
                        entry.index(),
                        ticket,
                        entry.stamp(),
                        coordinatorTime(merge),
                        entry.weight());
        hints.add(place);
        bytes += place.weight;
        return place;
    }

    /// When the coordinator numbered the write; this decides when the hint is too old.
    static HybridTime coordinatorTime(Command.Merge merge) {
        for (VersionedRow row : merge.rows())
            for (RowVersion version : row.versions())
                if (isMutationOf(merge, version.dot())) return version.coordinatorTime();
        return HybridTime.ZERO;
    }

    private static boolean isMutationOf(Command.Merge merge, Dot dot) {
        return merge.mutations().contains(dot);
    }

    void persisted(long ticket) {
        while (!unsynced.isEmpty() && unsynced.element().ticket <= ticket)
            durable = unsynced.remove().index;
    }

    // ---- sending and removing ---------------------------------------------------------------

    /// Reads the entries from `from` to `to`, both included.
    long fetch(long from, long to) {
        return state.out.fetch(
                new FetchRequest.Entries(from, to + 1, state.options.maxAppendBytes()));
    }

    /// The first index that is still needed; after [#durable] if there is none.
    long firstUndelivered() {
        return deliveredUpTo + 1;
    }

    /// The last durable index. Later entries are not sent, because their index could mean another
    /// write after a crash.
    long durable() {
        return durable;
    }

    /// Every replica holds the entries up to this one.
    void delivered(long upTo) {
        while (!hints.isEmpty() && hints.element().index <= Math.min(upTo, durable)) removeFirst();
    }

    /// Drops hints that are too old for any replica to accept.
    void dropExpired() {
        while (!hints.isEmpty()
                && hints.element().index <= durable
                && state.isTooOld(hints.element().coordinatorTime)) removeFirst();
    }

    private void removeFirst() {
        HintEntry place = hints.remove();
        bytes -= place.weight;
        if (state.isTooOld(place.coordinatorTime)) {
            expired++;
            state.mark(QuorumMark.SPARE_GAVE_UP);
        }
        deliveredUpTo = place.index;
        state.out.skip(new Position.LogIndex(deliveredUpTo), TERM, place.stamp);
    }

    void applied(long index) {
        applied = index;
        if (applied - compacted < COMPACT_EVERY) return;
        compacted = applied;
        state.out.persist(new LogRecord.Compact(applied));
    }

    // ---- status and invariants --------------------------------------------------------------

    boolean isEmpty() {
        return hints.isEmpty() && isRecovered();
    }

    /// How many writes became too old before every replica had acknowledged them.
    long expired() {
        return expired;
    }

    int entries() {
        return hints.size();
    }

    long bytes() {
        return bytes;
    }

    long last() {
        return last;
    }

    long applied() {
        return applied;
    }

    void checkInvariants() {
        Invariant.check(applied <= deliveredUpTo, "applied %s, done %s", applied, deliveredUpTo);
        Invariant.check(deliveredUpTo <= durable, "done %s, durable %s", deliveredUpTo, durable);
        Invariant.check(durable <= last, "durable %s, last %s", durable, last);
    }
}
