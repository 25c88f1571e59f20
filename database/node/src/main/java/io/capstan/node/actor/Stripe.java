package io.capstan.node.actor;

import io.capstan.kernel.port.Loops;
import java.util.ArrayList;
import java.util.List;

/// Replicas that always have the same owner: the host, or during a [phase][Stripes] one loop.
///
/// Invariant: while it is lent to a loop, its replicas change the rest of the node only through
/// [#onHost].
public final class Stripe implements Loops.Task {
    private final Stripes all;
    private final List<Runnable> work = new ArrayList<>();

    /// Limited by the inputs, entries and reads of one turn.
    private final List<Runnable> effects = new ArrayList<>();

    private int size;
    private boolean isLent;
    private boolean wasUsed;
    private long lastTicket;

    Stripe(Stripes all) {
        this.all = all;
    }

    /// Whether the caller runs in a phase, beside other stripes. Throws unless it owns this one.
    public boolean isLent() {
        checkOwner();
        return isLent;
    }

    /// Exact in the simulator, where one stripe runs at a time.
    public void checkOwner() {
        if (!isLent) all.checkHost();
    }

    /// Has the host run the effect: at once, or in its order when the phase has ended.
    public void onHost(Runnable effect) {
        if (isLent()) effects.add(effect);
        else effect.run();
    }

    /// Whether a phase has had work for it since the last call.
    public boolean takeUsedFlag() {
        boolean was = wasUsed;
        wasUsed = false;
        return was;
    }

    /// Stripes may draw the same tickets in one phase, because one sync covers them all.
    long nextTicket() {
        return isLent() ? ++lastTicket : all.tickets.next();
    }

    /// Returns whether this is its first work of the phase.
    boolean add(Runnable more, int itsSize) {
        work.add(more);
        size += itsSize;
        return work.size() == 1;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public void run() {
        lastTicket = all.tickets.last();
        isLent = true;
        runWork();
        isLent = false;
    }

    void runWork() {
        wasUsed |= !work.isEmpty();
        for (Runnable each : work) each.run();
        work.clear();
        size = 0;
    }

    void returnToHost() {
        all.tickets.skipTo(lastTicket);
        for (Runnable effect : effects) effect.run();
        effects.clear();
    }
}
