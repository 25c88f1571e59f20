package io.capstan.node.actor;

/// The node's tickets: they rise from 1 and are never reused while the node runs.
public final class TicketSequence {
    private long last;

    long next() {
        return ++last;
    }

    /// The newest ticket drawn.
    public long last() {
        return last;
    }
}
