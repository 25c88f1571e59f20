package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import java.util.List;

/// The probe of one member during one period. It pings the member repeatedly until it answers, and
/// also through other members if the answer is late.
final class Probe {
    final NodeId target;
    final long number;
    private long startNanos;
    private long pingedNanos;
    private final long retryNanos;
    private final long timeoutNanos;
    private final long periodNanos;
    private List<NodeId> relays = List.of();
    private boolean relayed;
    private int nacks;
    private NodeId answeredBy = NodeId.NONE;

    /// `patience`: the factor by which all timeouts are extended.
    Probe(NodeId target, long number, SwimOptions options, int patience, long nowNanos) {
        this.target = target;
        this.number = number;
        startNanos = nowNanos;
        pingedNanos = nowNanos;
        retryNanos = options.timeout().toNanos();
        timeoutNanos = retryNanos * patience;
        periodNanos = options.period().toNanos() * patience;
    }

    /// Records the first answer; `from` is the target or a member that was asked to ping it.
    void acked(NodeId from) {
        if (answeredBy.isNone()) answeredBy = from;
    }

    void nacked() {
        nacks++;
    }

    boolean isAnswered() {
        return !answeredBy.isNone();
    }

    /// Whether another ping is due. Waiting longer helps if the answer is slow, but a lost answer
    /// never arrives.
    boolean isPingDue(long nowNanos) {
        if (isAnswered() || nowNanos - pingedNanos < retryNanos) return false;
        pingedNanos = nowNanos;
        return true;
    }

    boolean areRelaysDue(long nowNanos) {
        return !isAnswered() && !relayed && nowNanos - startNanos >= timeoutNanos;
    }

    void relayedBy(List<NodeId> asked) {
        relays = asked;
        relayed = true;
    }

    boolean isOver(long nowNanos) {
        return nowNanos - startNanos >= periodNanos;
    }

    void excludePause(long nanos) {
        startNanos += nanos;
    }

    /// How strongly the missing answer suggests that this member itself is unhealthy. If no other
    /// member could be asked, the fault may be on either side, which counts as 1. Otherwise every
    /// member that was asked and sent neither an ack nor a nack counts.
    int healthPenalty() {
        return relays.isEmpty() ? 1 : Math.max(0, relays.size() - nacks);
    }

    ProbeResult result() {
        return new ProbeResult(relays, answeredBy, nacks);
    }
}
