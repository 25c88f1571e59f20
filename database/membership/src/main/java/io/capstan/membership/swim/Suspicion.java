package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// A suspicion in progress: which members reported it, and when the suspect is declared dead unless
/// it refutes the suspicion.
///
/// A single accuser may itself be the unhealthy node, so the timeout starts long. Each further
/// accuser whose own probe failed shortens it, the first one the most.
///
/// Lifeguard, section IV.B (dynamic suspicion timeouts).
final class Suspicion {
    private final SortedSet<NodeId> accusers = new TreeSet<>();
    private final long shortestNanos;
    private final int confirmations;
    private long sinceNanos;

    /// `confirmations`: how many further accusers shorten the timeout; with 0 it has the shortest
    /// value from the start.
    Suspicion(NodeId accuser, long shortestNanos, int confirmations, long nowNanos) {
        accusers.add(accuser);
        this.shortestNanos = shortestNanos;
        this.confirmations = confirmations;
        sinceNanos = nowNanos;
    }

    /// Adds an accuser; returns whether it is new and still shortens the timeout.
    boolean confirm(NodeId accuser) {
        return accusers.size() <= confirmations && accusers.add(accuser);
    }

    boolean isOver(long nowNanos) {
        return nowNanos - sinceNanos >= timeoutNanos();
    }

    long timeoutNanos() {
        int confirmed = accusers.size() - 1;
        if (confirmed >= confirmations) return shortestNanos;
        double part = StrictMath.log(confirmed + 1.0) / StrictMath.log(confirmations + 1.0);
        double most = SwimOptions.UNCONFIRMED_FACTOR;
        return (long) (shortestNanos * (most - (most - 1) * part));
    }

    /// Excludes a pause of this node, during which it could not receive a refutation.
    void excludePause(long nanos) {
        sinceNanos += nanos;
    }

    List<NodeId> accusers() {
        return List.copyOf(accusers);
    }
}
