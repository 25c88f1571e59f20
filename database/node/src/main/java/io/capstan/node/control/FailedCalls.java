package io.capstan.node.control;

import io.capstan.node.control.job.ReplicaMove;

/// Decides when the learners of one shard are given up, by the failed calls to promote them.
///
/// Calls also time out while a large replica is being filled. So each attempt gets more calls than
/// all earlier ones together, and one of them is long enough: 3, 6, 12 and so on.
final class FailedCalls {

    private final long timeoutNanos;
    private long countsAgainNanos = Long.MIN_VALUE;
    private int ofThisAttempt;
    private int ofEarlierAttempts;

    FailedCalls(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /// One call counts per timeout: a shard that is still busy with a call refuses the next at
    /// once.
    void add(long askedNanos) {
        if (askedNanos < countsAgainNanos) return;
        countsAgainNanos = askedNanos + timeoutNanos;
        ofThisAttempt++;
    }

    boolean areTooMany() {
        return ofThisAttempt >= ReplicaMove.MAX_FAILURES + ofEarlierAttempts;
    }

    void endAttempt() {
        ofEarlierAttempts += ofThisAttempt;
        ofThisAttempt = 0;
    }
}
