package io.capstan.replication.multiprimary;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.replication.merge.LocalLog;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The log of one replica: its own writes and those of others, in the order in which it delivered
/// them. The order differs between replicas, but each write follows all that its origin held.
///
/// Invariants
/// 1. `applied <= durable <= last`.
/// 2. Only durable writes are acknowledged, read, sent or reported. So a crash loses no write that
///    anybody knows of, and its number may be used again.
final class DeliveryLog implements LocalLog {
    /// Entries are never replaced, so they need no terms.
    private static final long TERM = 1;

    /// Is told of every entry after the compacted ones, when it is appended or read back.
    interface Listener {
        void added(@Nullable Delivery delivery, LogPrefix after);
    }

    /// An entry that is not durable yet; `submit` passes it to the store.
    private record PendingEntry(long ticket, LogPrefix after, Runnable submit) {}

    private final PrimaryState state;
    private final ArrayDeque<PendingEntry> pending = new ArrayDeque<>();
    private final long recoverTo;
    private Listener listener = (_, _) -> {};
    private HardState hardState;
    private LogPrefix appended;
    private LogPrefix durable;
    private long applied;
    private long submitted;
    private long readBack;
    private long fetching;
    private long startTicket = Long.MAX_VALUE;
    private long promiseTicket;
    private long durableTicket;
    private HybridTime lastStamp;

    DeliveryLog(PrimaryState state, RecoveredState recovered, HybridTime appliedStamp) {
        this.state = state;
        hardState =
                recovered.hardState().map(HardState::decode).orElse(HardState.FIRST).restarted();
        appended = hardState.compacted();
        durable = appended;
        recoverTo = recovered.lastIndex();
        applied = recovered.appliedIndex();
        submitted = applied;
        readBack = Math.min(applied, appended.index());
        lastStamp = appliedStamp;
    }

    /// The first step after a start: reads back the entries after the compacted ones, and those
    /// that the store lacks.
    void open(Listener ofEntries) {
        listener = ofEntries;
        startTicket = store(hardState);
        if (applied < recoverTo) state.mark(MultiPrimaryMark.LOG_REPLAYED);
        readBack();
    }

    boolean isRecovered() {
        return readBack >= recoverTo && startTicket <= durableTicket;
    }

    private void readBack() {
        if (readBack < recoverTo) fetching = fetchAfter(readBack, recoverTo);
    }

    /// Fetches a batch of the entries after `index`, at most up to `last`.
    long fetchAfter(long index, long last) {
        long until = Math.min(last, index + state.options.maxAppendEntries()) + 1;
        return state.out.fetch(
                new FetchRequest.Entries(index + 1, until, state.options.maxAppendBytes()));
    }

    /// Whether the ticket was ours.
    boolean fetched(long ticket, FetchResult answer) {
        if (ticket != fetching) return false;
        if (!(answer instanceof FetchResult.Entries(List<Entry> entries)))
            throw Invariant.violation("entries after %s cannot be read back: %s", readBack, answer);
        entries.forEach(this::recover);
        readBack();
        return true;
    }

    private void recover(Entry entry) {
        readBack = entry.index();
        lastStamp = HybridTime.max(lastStamp, entry.stamp());
        Delivery delivery =
                entry.kind() == Entry.Kind.COMMAND ? Delivery.decode(entry.body()) : null;
        if (entry.index() > appended.index()) add(delivery);
        durable = appended;
        if (entry.index() > submitted) submit(entry, delivery);
    }

    void append(Delivery delivery) {
        append(Entry.Kind.COMMAND, delivery.body(), delivery);
    }

    void appendDescriptor(ShardDescriptor descriptor) {
        promiseTicket =
                append(
                        Entry.Kind.CONFIGURATION,
                        ShardDescriptorCodec.INSTANCE.encode(descriptor),
                        null);
    }

    private long append(Entry.Kind kind, Bytes body, @Nullable Delivery delivery) {
        lastStamp = HybridTime.max(state.now.hybrid(), lastStamp.next());
        Entry entry = new Entry(last() + 1, TERM, lastStamp, kind, body);
        long ticket = state.out.persist(new LogRecord.Append(List.of(entry)));
        add(delivery);
        pending.add(new PendingEntry(ticket, appended, () -> submit(entry, delivery)));
        return ticket;
    }

    private void add(@Nullable Delivery delivery) {
        appended = delivery == null ? appended.withDescriptor() : appended.with(delivery);
        listener.added(delivery, appended);
    }

    private void submit(Entry entry, @Nullable Delivery delivery) {
        Invariant.check(entry.index() == submitted + 1, "%s submitted after %s", entry, submitted);
        submitted++;
        Position at = new Position.LogIndex(submitted);
        if (delivery != null)
            state.out.apply(at, TERM, entry.stamp(), delivery.merge(), ReplicaEvidence.NONE);
        else
            state.out.applyConfiguration(
                    at, TERM, entry.stamp(), ShardDescriptorCodec.INSTANCE.decode(entry.body()));
    }

    void persisted(long ticket) {
        durableTicket = Math.max(durableTicket, ticket);
        while (!pending.isEmpty() && pending.element().ticket <= ticket) {
            PendingEntry done = pending.remove();
            durable = done.after;
            done.submit.run();
        }
    }

    void applied(long index) {
        applied = index;
    }

    HardState hardState() {
        return hardState;
    }

    long store(HardState next) {
        hardState = next;
        return state.out.persist(new LogRecord.HardState(next.encode()));
    }

    void seal() {
        promiseTicket = store(hardState.sealedIn(state.epoch()));
    }

    /// Whether the epoch in use and its seal are durable, and with them all entries before. Until
    /// then the replica reports nothing: a crash would undo what a report promises.
    boolean mayReport() {
        return promiseTicket <= durableTicket;
    }

    /// The name for this replica's next write.
    VersionVector.Latest nextName() {
        VersionVector.Latest own = appended.held().latest(state.self);
        return new VersionVector.Latest(
                state.self,
                own.number() + 1,
                HybridTime.max(state.now.hybrid(), own.time().next()));
    }

    /// All writes of this replica up to this time are durable.
    HybridTime closedTime() {
        if (state.isOutdated) return HybridTime.ZERO;
        HybridTime own = durable.held().latest(state.self).time();
        return appended.held().latest(state.self).time().equals(own)
                ? state.now.hybrid().previous()
                : own;
    }

    boolean isOutdated() {
        return state.isOutdated;
    }

    LogPrefix appended() {
        return appended;
    }

    LogPrefix durablePrefix() {
        return durable;
    }

    /// The writes that are durable here.
    VersionVector held() {
        return durable.held();
    }

    /// Whether so much waits for the disk or the store that nothing more is appended.
    boolean isFull() {
        return pending.size() >= state.options.maxUncommittedEntries()
                || appended.bytes() - durable.bytes() >= state.options.maxUncommittedBytes()
                || isStoreBehind();
    }

    @Override
    public boolean isStoreBehind() {
        return durable() - applied >= state.options.maxUncommittedEntries();
    }

    @Override
    public WriterIncarnation writer() {
        return VersionVector.writerOf(state.self);
    }

    @Override
    public boolean hasSeen(Dot dot) {
        ReplicaId origin = dot.writer().replica();
        return dot.writer().equals(VersionVector.writerOf(origin))
                && dot.number() <= held().latest(origin).number();
    }

    @Override
    public long last() {
        return appended.index();
    }

    @Override
    public long durable() {
        return durable.index();
    }

    @Override
    public long applied() {
        return applied;
    }
}
