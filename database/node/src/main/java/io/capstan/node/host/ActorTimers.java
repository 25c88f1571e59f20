package io.capstan.node.host;

import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.HostPart;
import io.capstan.node.actor.Timers;
import io.capstan.node.dispatch.NodeActors;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import org.jspecify.annotations.Nullable;

/// Passes each due timer to the actor that set it.
record ActorTimers(Timers timers, NodeActors actors, Replicas replicas) implements HostPart {
    @Override
    public void run(CurrentTime now) {
        long nanos = now.monotonicNanos();
        for (Timers.DueTimer due = timers.poll(nanos); due != null; due = timers.poll(nanos)) {
            ActorSlot<?> owner = owner(due.owner());
            if (owner != null) fire(owner, due);
        }
    }

    /// Null if the actor's replica is gone.
    private @Nullable ActorSlot<?> owner(ActorAddress address) {
        if (address.shard().isNone()) return actors.at(address.replica());
        ReplicaSlot<?> slot = replicas.of(address.shard());
        return slot != null && slot.replica().equals(address.replica()) ? slot.actor : null;
    }

    private static <M extends Message> void fire(ActorSlot<M> owner, Timers.DueTimer due) {
        owner.offer(new ActorInput.TimerFired<>(due.timer()));
    }

    @Override
    public long nextTimerNanos() {
        return timers.nextDeadline();
    }
}
