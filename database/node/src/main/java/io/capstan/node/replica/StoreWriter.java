package io.capstan.node.replica;

import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.actor.ResourcePressure.Level;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.actor.Stripe;
import io.capstan.node.actor.Stripes;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.shard.ShardStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Writes applied state into the store: one batch per turn for all shards. Flushes the store when
/// the log waits for it, and tells the log what is durable.
///
/// If the store is busy or full, its batch waits and is retried after a pause. Meanwhile nothing is
/// applied, so the order is kept.
public final class StoreWriter {
    /// The most entries applied in one turn; the rest waits for the next one. [AppliedBytes] limits
    /// their bytes.
    static final int MAX_APPLIED_PER_TURN = 8_192;

    private static final long RETRY_NANOS = 10_000_000L;

    /// The log index up to which a replica's state will be durable once a flush is complete.
    private record FlushedReplica(ShardId shard, ReplicaId replica, long index) {}

    private record PendingFlush(long ticket, List<FlushedReplica> replicas) {}

    /// A state with unwritten changes. `own`: those that its loop has collected already.
    private record ChangedState(ShardStore state, @Nullable KvBatch own) {}

    private final Stripes stripes;
    private final KvStore store;
    private final NodeLog log;
    private final ClusterVersion version;
    private final long flushAfterBytes;
    private final AppliedBytes applied;
    final MemoryTables memory;
    private final Set<ReplicaSlot<?>> backlog = new LinkedHashSet<>();
    private final List<ChangedState> writing = new ArrayList<>();
    private final List<ShardStore> created = new ArrayList<>();
    private final ArrayDeque<PendingFlush> flushes = new ArrayDeque<>();
    private final List<KeyRange> emptied = new ArrayList<>();
    private @Nullable KvBatch pendingBatch;
    private KvBatch nextBatch = new KvBatch();
    private Level level = Level.NORMAL;
    private long retryAtNanos = Long.MAX_VALUE;
    private long lastFlush;
    private long flushedTicket;
    private long requestedFlush;
    private boolean postponed;

    public StoreWriter(
            KvStore store,
            NodeLog log,
            ClusterVersion version,
            long flushAfterBytes,
            MemoryTables memory,
            AppliedBytes applied,
            Stripes stripes) {
        this.stripes = stripes;
        this.applied = applied;
        this.memory = memory;
        this.store = store;
        this.log = log;
        this.version = version;
        this.flushAfterBytes = flushAfterBytes;
    }

    /// The replica has entries to apply.
    public void enqueue(ReplicaSlot<?> slot) {
        stripes.checkHost();
        if (slot.hasSteps()) backlog.add(slot);
    }

    public void forget(ReplicaSlot<?> slot) {
        slot.forgetSteps();
        backlog.remove(slot);
    }

    /// Adds a newly created state to the next batch. It is durable once [#isFlushed] is true for
    /// the returned ticket.
    long create(ShardStore made) {
        created.add(made);
        requestedFlush = lastFlush + 1;
        return requestedFlush;
    }

    /// The next batch, for changes that belong to no running replica.
    public KvBatch nextBatch() {
        stripes.checkHost();
        return nextBatch;
    }

    /// Lets the store free the space of these ranges of its keys once their deletions are written.
    void compactAfterNextBatch(List<KeyRange> ranges) {
        emptied.addAll(ranges);
    }

    /// Requests a flush that covers everything written until the end of this turn, and returns its
    /// ticket.
    public long requestFlush() {
        stripes.checkHost();
        requestedFlush = lastFlush + 1;
        return requestedFlush;
    }

    boolean isFlushed(long ticket) {
        return ticket <= flushedTicket;
    }

    public long unflushedBytes() {
        return store.unflushedBytes();
    }

    /// See [KvStore#backlog].
    public double storeBacklog() {
        return store.backlog();
    }

    /// Whether the next turn has something to apply or write.
    public boolean hasWork() {
        return pendingBatch == null && !backlog.isEmpty() && !postponed;
    }

    /// Whether there are entries to apply, and nothing waits for any of them.
    public boolean mayApplyLater() {
        for (ReplicaSlot<?> slot : backlog) if (!slot.mayApplyLater()) return false;
        return !backlog.isEmpty();
    }

    /// Whether [#apply] leaves the waiting entries for a later turn.
    public void postpone(boolean later) {
        postponed = later;
    }

    /// Whether a batch is waiting that the store did not take: then nothing may be applied or
    /// installed.
    boolean isBlocked() {
        return pendingBatch != null;
    }

    /// Applies waiting entries, as far as the store allows; adds the replicas concerned to
    /// `touched`.
    public void apply(
            long nowNanos,
            ReplicaSlot.OutcomeReceiver outcomes,
            ReplicaSlot.ApplyListener listener,
            TouchedReplicas touched) {
        if (pendingBatch != null && !retry(nowNanos)) return;
        if (!backlog.isEmpty() && !postponed) applyBacklog(outcomes, listener, touched);
        drain(nowNanos);
        if (pendingBatch == null) applied.written();
        if (pendingBatch != null || emptied.isEmpty()) return;
        for (KeyRange range : emptied) store.compact(range.from(), range.until());
        emptied.clear();
    }

    private void applyBacklog(
            ReplicaSlot.OutcomeReceiver outcomes,
            ReplicaSlot.ApplyListener listener,
            TouchedReplicas touched) {
        LongUnaryOperator addEntries = stripes.loops().newCounter();
        applied.beginTurn();
        stripes.runPhase(
                new ArrayList<>(backlog),
                this::stripeToApply,
                ReplicaSlot::waitingSteps,
                slot -> {
                    int room = MAX_APPLIED_PER_TURN - (int) addEntries.applyAsLong(0);
                    if (room <= 0 || applied.isTurnFull()) return;
                    long _ =
                            addEntries.applyAsLong(
                                    slot.applySteps(room, applied, outcomes, listener));
                    KvBatch own = slot.stripe().isLent() ? ownChanges(slot) : null;
                    slot.stripe().onHost(() -> hasApplied(slot, own, touched));
                });
    }

    /// A split creates another replica, which only the host may do.
    private Stripe stripeToApply(ReplicaSlot<?> slot) {
        return slot.changesShard() ? stripes.ofHost() : slot.stripe();
    }

    private @Nullable KvBatch ownChanges(ReplicaSlot<?> slot) {
        if (slot.failure() != null || slot.memory != null || !slot.store.hasPending()) return null;
        KvBatch own = new KvBatch();
        slot.store.drainOwnTo(own, version);
        return own;
    }

    private void hasApplied(ReplicaSlot<?> slot, @Nullable KvBatch own, TouchedReplicas touched) {
        touched.add(slot);
        // A replica that catches up goes to the end, so that it does not take every turn.
        backlog.remove(slot);
        if (slot.failure() != null) return;
        if (slot.store.hasPending()) {
            if (slot.memory == null) writing.add(new ChangedState(slot.store, own));
            else memory.write(slot.memory);
        }
        enqueue(slot);
    }

    private void drain(long nowNanos) {
        for (ShardStore made : created) writing.add(new ChangedState(made, null));
        created.clear();
        if (writing.isEmpty() && nextBatch.isEmpty()) return;
        KvBatch batch = nextBatch;
        nextBatch = new KvBatch();
        for (ChangedState each : writing) {
            if (each.own == null) each.state.drainOwnTo(batch, version);
            else batch.addAll(each.own);
            each.state.drainSharedTo(batch);
        }
        pendingBatch = batch;
        retry(nowNanos);
    }

    private boolean retry(long nowNanos) {
        KvBatch batch = pendingBatch;
        if (batch == null) return true;
        if (retryAtNanos != Long.MAX_VALUE && nowNanos < retryAtNanos) return false;
        switch (store.write(batch)) {
            case DONE -> {
                level = Level.NORMAL;
                retryAtNanos = Long.MAX_VALUE;
                pendingBatch = null;
                for (ChangedState each : writing) each.state.written();
                writing.clear();
                applied.written();
                return true;
            }
            case STALLED -> level = Level.STALLED;
            case FULL -> level = Level.FULL;
        }
        retryAtNanos = nowNanos + RETRY_NANOS;
        return false;
    }

    /// Starts a flush if one is due. `all`: the replicas whose state it will make durable.
    public void flushIfDue(Iterable<ReplicaSlot<?>> all) {
        if (pendingBatch != null) return;
        if (requestedFlush <= lastFlush && !isFlushDue()) return;
        List<FlushedReplica> covered = new ArrayList<>();
        for (ReplicaSlot<?> slot : all)
            covered.add(
                    new FlushedReplica(slot.shard(), slot.replica(), slot.store.writtenIndex()));
        flushes.add(new PendingFlush(++lastFlush, covered));
        store.flush(lastFlush);
    }

    /// The log may look at every replica for its answer, so it is asked last.
    private boolean isFlushDue() {
        if (!flushes.isEmpty()) return false;
        long unflushed = store.unflushedBytes();
        return unflushed > flushAfterBytes || log.wantsStoreFlush(unflushed);
    }

    /// The flush with this ticket is complete, and so are all earlier ones.
    public void flushed(long ticket) {
        while (!flushes.isEmpty() && flushes.element().ticket <= ticket) {
            PendingFlush done = flushes.remove();
            flushedTicket = done.ticket;
            for (FlushedReplica each : done.replicas)
                log.storeDurableUpTo(each.shard, each.replica, each.index);
        }
    }

    /// The store's current pressure level.
    public Level level() {
        return level;
    }

    public long nextRetryNanos() {
        return retryAtNanos;
    }
}
