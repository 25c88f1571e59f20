package io.capstan.node.feed;

import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/// The polls that wait at this node's replicas. A poll gets a step when it arrives, when its
/// replica has applied entries, and when it is due.
///
/// Each poll is in its replica's `WaitingRequests` too, which limit their number. Writers never
/// wait for a reader: a turn spends a bounded time here, and memory has one limit for all shards.
public final class Feeds implements HostPart {
    /// After so many versions the remaining polls wait for the next turn. A step counts as some.
    private static final int MAX_EXAMINED_PER_TURN = 2_048;

    private static final int EXAMINED_PER_STEP = 8;

    /// The shards with readers share so many bytes of recent changes, and each has at most so many
    /// pages of them. A reader that is further behind is served from the store.
    private static final long MAX_RECENT_BYTES = 64L << 20;

    private static final long MAX_RECENT_PAGES = 12;

    /// A shard without a poll for so long forgets its recent changes.
    private static final long IDLE_NANOS = 15_000_000_000L;

    private static final long SWEEP_NANOS = 1_000_000_000L;

    private final NodeId self;
    private final ClientId proofs;
    private final Catalog catalog;
    private final Replicas replicas;
    private final ReplicaSlot.OutcomeReceiver outcomes;
    private final Map<ReplicaSlot<?>, ShardFeed> shards = new LinkedHashMap<>();
    private final LinkedHashSet<WaitingPoll> ready = new LinkedHashSet<>();
    private final TreeSet<WaitingPoll> notDue = new TreeSet<>(WaitingPoll.BY_DUE_TIME);
    private long lastProof;
    private long nextSweepNanos = Long.MAX_VALUE;

    /// `proofs`: an id for this node's own requests.
    public Feeds(
            NodeId self,
            ClientId proofs,
            Catalog catalog,
            Replicas replicas,
            ReplicaSlot.OutcomeReceiver outcomes) {
        this.self = self;
        this.proofs = proofs;
        this.catalog = catalog;
        this.replicas = replicas;
        this.outcomes = outcomes;
    }

    /// A new poll waits at the replica.
    public void requested(ReplicaSlot<?> slot, RequestId id, FeedPoll poll, CurrentTime now) {
        if (poll.asksOnlyForResolvedTime() && !slot.store.mergesConcurrentWrites()) {
            slot.answer(id, ShardFeed.resolvedTime(slot), outcomes);
            return;
        }
        Optional<NodeOutcome> refusal = ShardFeed.refusal(slot, poll, now);
        if (refusal.isPresent()) {
            slot.answer(id, refusal.get(), outcomes);
            return;
        }
        ShardFeed shard = shards.computeIfAbsent(slot, _ -> new ShardFeed(slot, catalog));
        shard.lastPollNanos = now.monotonicNanos();
        shard.maxPageBytes = Math.max(shard.maxPageBytes, poll.maxBytes());
        WaitingPoll earlier = shard.polls.get(id);
        if (earlier != null) remove(earlier);
        WaitingPoll waiting = new WaitingPoll(shard, id, poll, now.monotonicNanos());
        shard.polls.put(id, waiting);
        ready.add(waiting);
        notDue.add(waiting);
        nextSweepNanos = Math.min(nextSweepNanos, now.monotonicNanos() + SWEEP_NANOS);
    }

    /// Whether any shard was polled lately.
    public boolean hasReaders() {
        return !shards.isEmpty();
    }

    /// The replica may have applied entries.
    public void touched(ReplicaSlot<?> slot) {
        ShardFeed shard = shards.isEmpty() ? null : shards.get(slot);
        if (shard == null || shard.seenIndex == slot.store.writtenIndex()) return;
        shard.seenIndex = slot.store.writtenIndex();
        ready.addAll(shard.polls.values());
    }

    /// A replica has answered a request. Returns whether that was a [proof][ResolvedTime]. The
    /// polls that wait for a proof share its failure, and so find the new leader.
    public boolean takesOutcome(ReplicaSlot<?> slot, RequestId id, NodeOutcome outcome) {
        if (!id.client().equals(proofs)) return false;
        ShardFeed shard = shards.get(slot);
        if (shard == null) return true;
        if (outcome instanceof Outcome.Done done) shard.resolved.proved(done.stamp());
        for (WaitingPoll waiting : List.copyOf(shard.polls.values())) {
            if (waiting.timeToProve == null) continue;
            if (outcome instanceof Outcome.Done) ready.add(waiting);
            else answer(waiting, outcome);
        }
        return true;
    }

    @Override
    public void run(CurrentTime now) {
        if (shards.isEmpty()) return;
        if (now.monotonicNanos() >= nextSweepNanos) sweep(now.monotonicNanos());
        while (!notDue.isEmpty() && notDue.first().dueNanos <= now.monotonicNanos())
            ready.add(notDue.removeFirst());
        int examined = 0;
        while (!ready.isEmpty() && examined < MAX_EXAMINED_PER_TURN) {
            WaitingPoll waiting = ready.removeFirst();
            waiting.shard.examined = 0;
            step(waiting, now);
            examined += EXAMINED_PER_STEP + waiting.shard.examined;
        }
    }

    private void step(WaitingPoll waiting, CurrentTime now) {
        ShardFeed shard = waiting.shard;
        if (!shard.slot.waiting.contains(waiting.id)) {
            remove(waiting);
            return;
        }
        keepRecentChanges(shard);
        Optional<NodeOutcome> outcome = shard.step(waiting, now);
        if (outcome.isPresent()) answer(waiting, outcome.get());
        else if (waiting.timeToProve != null && !shard.resolved.isProving())
            shard.resolved.prove(
                    waiting.timeToProve, new RequestId(proofs, ++lastProof), self, now);
    }

    private void keepRecentChanges(ShardFeed shard) {
        long share = MAX_RECENT_BYTES / shards.size();
        long pages = MAX_RECENT_PAGES * shard.maxPageBytes;
        shard.slot.store.rows().changes().keepRecent(Math.min(share, pages));
    }

    private void answer(WaitingPoll waiting, NodeOutcome outcome) {
        remove(waiting);
        waiting.shard.slot.answer(waiting.id, outcome, outcomes);
    }

    private void remove(WaitingPoll waiting) {
        waiting.shard.polls.remove(waiting.id);
        ready.remove(waiting);
        notDue.remove(waiting);
    }

    /// Forgets the shards that nobody reads. A poll that is overdue has lost its proof or its
    /// replica, and its next step deals with that.
    private void sweep(long nowNanos) {
        for (ShardFeed shard : List.copyOf(shards.values())) {
            boolean isClosed = replicas.running(shard.slot.shard()) != shard.slot;
            if (isClosed) List.copyOf(shard.polls.values()).forEach(this::remove);
            if (isClosed
                    || (shard.polls.isEmpty() && nowNanos - shard.lastPollNanos > IDLE_NANOS)) {
                shard.slot.store.rows().changes().forgetRecent();
                shards.remove(shard.slot);
            } else {
                keepRecentChanges(shard);
                for (WaitingPoll each : shard.polls.values())
                    if (each.dueNanos <= nowNanos) ready.add(each);
            }
        }
        nextSweepNanos = shards.isEmpty() ? Long.MAX_VALUE : nowNanos + SWEEP_NANOS;
    }

    @Override
    public boolean hasWork() {
        return !ready.isEmpty();
    }

    @Override
    public long nextTimerNanos() {
        return notDue.isEmpty()
                ? nextSweepNanos
                : Math.min(nextSweepNanos, notDue.first().dueNanos);
    }
}
