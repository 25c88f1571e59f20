package io.capstan.node.statistics;

import io.capstan.core.statistics.Load;

/// Reads and writes per second, as exponentially weighted averages over whole seconds. It needs no
/// timer: the next request or question accounts for the seconds that have passed.
///
/// The averages start at zero, so they are divided by the weight of the seconds seen so far. After
/// one second with 500 reads the sum is 50 and the weight 0.1, which gives 500.
final class RequestRates {
    private static final long SECOND_NANOS = 1_000_000_000L;

    /// The share of its weight that a second keeps when another one ends.
    private static final double DECAY = 0.9;

    private long secondBeganNanos;
    private long seconds;
    private long reads;
    private long writes;
    private double readSum;
    private double writeSum;
    private double weight;

    RequestRates(long nowNanos) {
        secondBeganNanos = nowNanos;
    }

    void count(boolean isWrite, long nowNanos) {
        advance(nowNanos);
        if (isWrite) writes++;
        else reads++;
    }

    /// The recent requests per second; within the first second, their number so far.
    double perSecond() {
        return seconds == 0 ? (double) (reads + writes) : (readSum + writeSum) / weight;
    }

    Load load(long nowNanos) {
        advance(nowNanos);
        if (seconds == 0) return Load.NONE;
        return new Load(readSum / weight, writeSum / weight, seconds * 1000);
    }

    /// All counted requests fell into the first of the seconds that have ended.
    private void advance(long nowNanos) {
        if (nowNanos - secondBeganNanos < SECOND_NANOS) return;
        long ended = (nowNanos - secondBeganNanos) / SECOND_NANOS;
        double later = ended == 1 ? 1 : StrictMath.pow(DECAY, (double) (ended - 1));
        readSum = (readSum * DECAY + (double) reads * (1 - DECAY)) * later;
        writeSum = (writeSum * DECAY + (double) writes * (1 - DECAY)) * later;
        weight = 1 - (1 - weight) * DECAY * later;
        reads = 0;
        writes = 0;
        seconds += ended;
        secondBeganNanos += ended * SECOND_NANOS;
    }
}
