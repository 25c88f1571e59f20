package io.capstan.node.actor;

import io.capstan.core.Invariant;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.time.CurrentTime;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// One actor on the host: the inputs that wait for its next step, and the effects that it requested
/// in this turn.
///
/// An actor that breaks an invariant is never stepped again, and none of its effects of that turn
/// are carried out: to the outside, it stopped before the turn.
public final class ActorSlot<M extends Message> {
    /// How an actor's messages are sent: their codec, envelope kind and priority.
    public record MessageFormat<M extends Message>(Codec<M> codec, int kind, Priority priority) {}

    public final ActorAddress address;
    public final Actor<M> actor;
    public final MessageFormat<M> messageFormat;
    public final ActorOutbox<M> out;

    /// The epoch in the actor's messages: that of its newest descriptor; 0 for the node's own
    /// actors.
    public long epoch;

    /// What the actor's messages state as their remaining time; 0 but for the liveness actor.
    public long remainingMillis;

    private final RunQueue runQueue;
    private ArrayDeque<ActorInput<M>> inputs = new ArrayDeque<>();
    private ArrayDeque<ActorInput<M>> stepping = new ArrayDeque<>();
    private final ArrayDeque<Runnable> preparations = new ArrayDeque<>(0);
    private boolean isQueued;
    private boolean hasRequests;
    private @Nullable Throwable failure;
    private @Nullable ActorStatus status;

    public ActorSlot(
            ActorAddress address,
            Actor<M> actor,
            MessageFormat<M> messageFormat,
            ActorOutbox<M> out,
            RunQueue runQueue) {
        this.address = address;
        this.actor = actor;
        this.messageFormat = messageFormat;
        this.out = out;
        this.runQueue = runQueue;
    }

    /// Has the messages of the liveness actor state versions, as [Envelope] says.
    public void states(int newestSupported, int required) {
        epoch = newestSupported;
        remainingMillis = required;
    }

    /// Queues an input for the next step. An actor that has stopped takes none.
    public void offer(ActorInput<M> input) {
        if (failure != null) return;
        enqueue();
        inputs.add(input);
        hasRequests |= input instanceof ActorInput.RequestReceived;
    }

    /// Queues work that may offer inputs, for the loop that runs the next step.
    public void beforeNextStep(Runnable preparation) {
        if (failure != null) return;
        enqueue();
        preparations.add(preparation);
    }

    private void enqueue() {
        stripe().checkOwner();
        if (isQueued) return;
        isQueued = true;
        stripe().onHost(() -> runQueue.add(this));
    }

    public Stripe stripe() {
        return out.stripe;
    }

    /// Whether a request is among the inputs of the next step.
    public boolean hasRequests() {
        return hasRequests;
    }

    public int waitingInputs() {
        return inputs.size() + preparations.size();
    }

    /// The actor's status between two steps. Only a step changes it, so the reports of a node do
    /// not build it again for each idle shard.
    public ActorStatus status() {
        if (status == null) status = actor.status();
        return status;
    }

    /// Why the actor has stopped for good; null while it runs.
    public @Nullable Throwable failure() {
        return failure;
    }

    /// Stops the actor for good.
    public void stop(Throwable why) {
        failure = why;
        inputs.clear();
        preparations.clear();
        out.clear();
    }

    /// Passes all waiting inputs to the actor. Returns false if it failed.
    public boolean step(CurrentTime now, HostObserver observer) {
        while (!preparations.isEmpty()) preparations.remove().run();
        isQueued = false;
        hasRequests = false;
        status = null;
        ArrayDeque<ActorInput<M>> waiting = inputs;
        inputs = stepping;
        stepping = waiting;
        out.at(now.monotonicNanos());
        for (ActorInput<M> input = waiting.poll(); input != null; input = waiting.poll()) {
            try {
                actor.on(now, input, out);
                if (waiting.isEmpty()) actor.afterInputs(now, out);
            } catch (Invariant.Violation | MalformedDataException e) {
                waiting.clear();
                stop(e);
                return false;
            }
            observer.inputHandled(address, actor, input);
        }
        if (stripe().isLent()) out.sends.replaceAll(send -> send.encoded(messageFormat.codec()));
        return true;
    }
}
