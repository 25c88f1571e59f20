package io.capstan.node.link;

/// Whether the frames that this node sends on one connection arrive. Frames are named by their
/// Lamport times. It counts rounds instead of time, so that a pause of this node blames nobody.
final class ConnectionProgress {
    /// A frame that arrives is confirmed after one round and a round trip.
    private static final int OVERDUE_ROUNDS = 2;

    /// Soon enough for relayed heartbeats to arrive before the peer declares this node dead.
    static final int STALLED_ROUNDS = 5;

    /// Longer than a usual pause of the peer, because a replaced connection loses its frames.
    static final int REPLACED_ROUNDS = 13;

    private long newestSent;
    private long newestConfirmed;
    private long partialBytes;
    private long waitedRounds;

    void sent(long lamport) {
        newestSent = lamport;
    }

    /// A part of a frame counts too: on a slow link, a large one takes many rounds. The first
    /// report after a silence ends no stall, since it confirms what arrived just before the cut.
    void reported(LinkReport.Arrivals arrivals, boolean followsSilence) {
        boolean hasGrown =
                arrivals.newestFrame() > newestConfirmed || arrivals.partialBytes() > partialBytes;
        if (hasGrown && !(followsSilence && isStalled())) waitedRounds = 0;
        newestConfirmed = Math.max(newestConfirmed, arrivals.newestFrame());
        partialBytes = arrivals.partialBytes();
    }

    /// Expects no confirmation of the frames sent so far.
    void stopWaiting() {
        newestSent = 0;
        waitedRounds = 0;
    }

    void roundEnded() {
        if (newestSent > newestConfirmed) waitedRounds++;
    }

    boolean isOverdue() {
        return waitedRounds >= OVERDUE_ROUNDS;
    }

    boolean isStalled() {
        return waitedRounds >= STALLED_ROUNDS;
    }

    boolean isDueForReplacement() {
        return waitedRounds > 0 && waitedRounds % REPLACED_ROUNDS == 0;
    }
}
