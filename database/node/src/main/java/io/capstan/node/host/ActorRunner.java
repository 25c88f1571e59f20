package io.capstan.node.host;

import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.HostPart;
import io.capstan.node.actor.RunQueue;
import io.capstan.node.actor.Stripes;
import io.capstan.node.dispatch.ReplicaEvents;
import io.capstan.node.replica.ReplicaSlot;
import java.util.List;

/// Steps the actors that have inputs ([#run]), and later in the turn carries out their effects
/// ([#carryOut]).
final class ActorRunner implements HostPart {
    private final Stripes stripes;
    private final RunQueue runQueue;
    private final ActorSlot<?> coordinator;
    private final OutboxExecutor outboxes;
    private final StateApplier applier;
    private final ReplicaEvents events;
    private final Lifecycle lifecycle;
    private final HostObserver observer;
    private List<ActorSlot<?>> stepped = List.of();

    ActorRunner(
            Stripes stripes,
            RunQueue runQueue,
            ActorSlot<?> coordinator,
            OutboxExecutor outboxes,
            StateApplier applier,
            ReplicaEvents events,
            Lifecycle lifecycle,
            HostObserver observer) {
        this.stripes = stripes;
        this.runQueue = runQueue;
        this.coordinator = coordinator;
        this.outboxes = outboxes;
        this.applier = applier;
        this.events = events;
        this.lifecycle = lifecycle;
        this.observer = observer;
    }

    @Override
    public void run(CurrentTime now) {
        stepped = runQueue.take();
        stripes.runPhase(
                stepped, ActorSlot::stripe, ActorSlot::waitingInputs, slot -> step(slot, now));
    }

    private void step(ActorSlot<?> slot, CurrentTime now) {
        if (slot.failure() == null && !slot.step(now, observer))
            slot.stripe().onHost(() -> reportFailure(slot));
    }

    @Override
    public boolean hasWork() {
        return !runQueue.isEmpty();
    }

    /// Writes the records of the stepped actors to the log, and then carries out the rest.
    void carryOut(CurrentTime now) {
        if (!outboxes.persist(stepped, now.monotonicNanos())) {
            lifecycle.stopForDisk("a write to the log");
            return;
        }
        outboxes.sendDurable();
        for (ActorSlot<?> slot : stepped) {
            if (slot.failure() != null) continue;
            ReplicaSlot<?> replica = events.replicaOf(slot);
            if (replica == null && !slot.address.shard().isNone()) continue;
            outboxes.carryOut(slot, replica);
            if (replica != null) applier.stepped(replica);
        }
    }

    /// Steps the coordinator of transactions alone. It persists nothing, so its effects need not
    /// wait for the log.
    void runCoordinator(CurrentTime now) {
        if (!runQueue.take(coordinator) || coordinator.failure() != null) return;
        if (coordinator.step(now, observer)) outboxes.carryOut(coordinator, null);
        else reportFailure(coordinator);
    }

    private void reportFailure(ActorSlot<?> slot) {
        ReplicaSlot<?> replica = events.replicaOf(slot);
        Throwable why = slot.failure();
        if (why == null) return;
        if (replica != null) events.failed(replica, why);
        else observer.actorStopped(slot.address, why);
    }
}
