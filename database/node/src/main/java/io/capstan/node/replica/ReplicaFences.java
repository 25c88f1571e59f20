package io.capstan.node.replica;

import io.capstan.core.catalog.ConfirmedSteps.Step;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.router.CopyGate;
import io.capstan.storage.shard.TransactionStateMachine;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Drains this node's replicas of a table that is fenced for the switch to its copy. No request for
/// rows reaches them any more; the node confirms the fence once nothing else is left to happen.
///
/// | replica | is drained when |
/// | --- | --- |
/// | any | it runs, and has answered the requests that it had accepted |
/// | with isolation | it has applied its whole log, and no commit is prepared or unfinished |
/// | leaderless | since the fence, all other members have reported the same writes |
/// | a spare | all replicas hold the writes that it stored |
public final class ReplicaFences {

    /// A plain write that has no answer by then, for example behind a lock, has an unknown outcome.
    private static final long MAX_WRITE_WAIT_MILLIS = 500;

    /// How often a replica asks the others.
    public static final long CHECK_MILLIS = 20;

    private final NodeId self;
    private final Catalog catalog;
    private final Replicas replicas;

    /// Since when each fence is known here.
    private final Map<Step, HybridTime> fences = new LinkedHashMap<>();

    private final Set<Step> drained = new LinkedHashSet<>();
    private long nextCheckNanos = Long.MAX_VALUE;

    public ReplicaFences(NodeId self, Catalog catalog, Replicas replicas) {
        this.self = self;
        this.catalog = catalog;
        this.replicas = replicas;
    }

    /// Call it when the catalog has changed. Returns whether there is a new fence.
    public boolean follow(CurrentTime now) {
        List<Step> fenced = catalog.copies().stepsToDrain();
        fences.keySet().retainAll(fenced);
        drained.retainAll(fenced);
        boolean isNew = !fences.keySet().containsAll(fenced);
        for (Step step : fenced) fences.putIfAbsent(step, now.hybrid());
        if (isNew) nextCheckNanos = now.monotonicNanos();
        return isNew;
    }

    /// The fences that need nothing more of this node's replicas.
    public Set<Step> drained(CurrentTime now, ReplicaSlot.OutcomeReceiver outcomes) {
        boolean asks = now.monotonicNanos() >= nextCheckNanos;
        fences.forEach((step, since) -> {
            if (!drained.contains(step) && drain(step, since, now, asks, outcomes))
                drained.add(step);
        });
        if (asks)
            nextCheckNanos =
                    drained.size() == fences.size()
                            ? Long.MAX_VALUE
                            : now.monotonicNanos() + CHECK_MILLIS * 1_000_000;
        return drained;
    }

    public long nextCheckNanos() {
        return fences.isEmpty() ? Long.MAX_VALUE : nextCheckNanos;
    }

    private boolean drain(
            Step step,
            HybridTime since,
            CurrentTime now,
            boolean asks,
            ReplicaSlot.OutcomeReceiver outcomes) {
        boolean isDrained = true;
        for (ShardDescriptor shard : catalog.shardsOf(step.table()).values()) {
            ReplicaSlot<?> slot = replicas.running(shard.shard());
            if (slot == null) {
                isDrained &= shard.replicaOn(self).isEmpty();
                continue;
            }
            boolean isLate = now.hybrid().isAfter(since.plusMillis(MAX_WRITE_WAIT_MILLIS));
            isDrained &= endRequests(slot, isLate, outcomes) && isAtRest(slot, since);
            if (asks) slot.actor.offer(new ActorInput.TimerFired<>(Timer.EXCHANGE));
        }
        return isDrained && catalog.hasAllShards(step.table());
    }

    /// Returns whether no request for rows waits any more. The step of a commit always gets its
    /// real answer, because its coordinator would otherwise find that out after the fence.
    private static boolean endRequests(
            ReplicaSlot<?> slot, boolean isLate, ReplicaSlot.OutcomeReceiver outcomes) {
        for (Request request : slot.waiting.matching(each -> CopyGate.usesRows(each.operation()))) {
            if (request.operation() instanceof Query)
                slot.send(
                        request.id(),
                        new Refusal(
                                ErrorCode.SHARD_MOVED,
                                slot.shard() + " is switching to a copy; retry"),
                        outcomes);
            else if (isLate && !request.operation().isTransactional())
                slot.send(
                        request.id(),
                        new Outcome.Unknown(slot.shard() + " is switching to a copy"),
                        outcomes);
        }
        return slot.waiting.count(each -> CopyGate.usesRows(each.operation())) == 0;
    }

    private static boolean isAtRest(ReplicaSlot<?> slot, HybridTime since) {
        if (!slot.protocol().isSettledSince(since)) return false;
        if (!slot.tableProtocol().has(Trait.TRANSACTIONS)) return true;
        ActorStatus status = slot.protocol().status();
        TransactionStateMachine transactions = slot.store.transactions();
        return !status.lacksLeader()
                && slot.store.appliedIndex() == status.last()
                && transactions.prepared().isEmpty()
                && !transactions.outcomes().hasUnfinished();
    }
}
