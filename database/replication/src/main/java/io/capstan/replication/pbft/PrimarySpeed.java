package io.capstan.replication.pbft;

import io.capstan.replication.pbft.message.Batch;

/// Notices a primary that holds requests back, though never long enough for a timeout.
///
/// A request may have to wait for the batch before it. So a backup compares its wait with the time
/// that the replicas take to agree on a batch, which the primary does not control, and adds up the
/// excess. For example, with a heartbeat of 100 ms and agreement in 10 ms, a primary that waits 400
/// ms has an excess of 270 ms per batch. After four batches that exceeds the timeout of 1 s.
///
/// Clement et al., "Making Byzantine Fault Tolerant Systems Tolerate Byzantine Faults" (2009).
final class PrimarySpeed {
    /// So many agreements may pass before a request is proposed.
    private static final int ALLOWED_ROUNDS = 3;

    /// A primary can make quick batches at will. So they reduce the excess only by a share of the
    /// time that passes, not by their number.
    private static final int TIME_PER_CREDIT = 4;

    private final PbftState state;
    private long timedSequence;
    private long acceptedNanos;
    private long roundNanos;
    private long excessNanos;
    private long lastBatchNanos;

    PrimarySpeed(PbftState state) {
        this.state = state;
    }

    void accepted(Batch batch, long arrivalNanos) {
        long creditNanos = (state.nanos() - lastBatchNanos) / TIME_PER_CREDIT;
        lastBatchNanos = state.nanos();
        if (timedSequence == 0) {
            timedSequence = batch.sequence();
            acceptedNanos = state.nanos();
        }
        // Behind full batches requests wait without anybody's fault.
        if (batch.requests().size() >= state.maxBatchRequests
                || batch.weight() > state.options.maxAppendBytes() / 2) return;
        long waited = state.nanos() - Math.max(arrivalNanos, state.viewSinceNanos);
        long excess = waited - state.heartbeatNanos - ALLOWED_ROUNDS * roundNanos;
        // One long wait is a pause or a lost message.
        excessNanos =
                Math.clamp(
                        excessNanos
                                + Math.clamp(
                                        excess,
                                        -Math.max(0, creditNanos),
                                        state.timeoutNanos() / 3),
                        0,
                        2 * state.timeoutNanos());
    }

    void advance() {
        if (timedSequence == 0 || state.committed() < timedSequence) return;
        timedSequence = 0;
        roundNanos = Math.max(state.nanos() - acceptedNanos, roundNanos / 2);
    }

    boolean isTooSlow() {
        return excessNanos > state.timeoutNanos()
                && state.nanos() - lastBatchNanos < 2 * state.timeoutNanos();
    }

    void forgetView() {
        timedSequence = 0;
        excessNanos = 0;
    }
}
