package io.capstan.node.actor;

import java.util.ArrayList;
import java.util.List;

/// The actors with waiting inputs, in the order in which their first input arrived.
public final class RunQueue {
    private List<ActorSlot<?>> waiting = new ArrayList<>();
    private List<ActorSlot<?>> running = new ArrayList<>();

    void add(ActorSlot<?> slot) {
        waiting.add(slot);
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Takes this actor alone; false if it has no waiting inputs.
    public boolean take(ActorSlot<?> slot) {
        return waiting.remove(slot);
    }

    /// Takes all actors that can run now. The list is valid until the next call.
    public List<ActorSlot<?>> take() {
        List<ActorSlot<?>> ready = waiting;
        waiting = running;
        waiting.clear();
        running = ready;
        return ready;
    }
}
