package io.capstan.node.actor;

/// The node's tickets: they rise from 1 and no later turn draws one again.
public final class TicketSequence {
    private long last;

    long next() {
        return ++last;
    }

    /// A stripe has drawn the tickets up to this one.
    void skipTo(long ticket) {
        last = Math.max(last, ticket);
    }

    /// The newest ticket drawn.
    public long last() {
        return last;
    }
}
