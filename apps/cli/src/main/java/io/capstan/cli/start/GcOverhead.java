package io.capstan.cli.start;

/// Decides from periodic samples whether the garbage collector leaves the program no time to run.
///
/// One sample never decides: a process that is suspended during a collection reports one very long
/// pause.
final class GcOverhead {
    static final int SAMPLES_IN_A_ROW = 5;

    private static final double MAX_PAUSED_SHARE = 0.8;
    private static final double MAX_USED_SHARE = 0.8;

    private long lastNanos;
    private long lastPausedMillis;
    private int excessiveSamples;

    GcOverhead(long nanos, long pausedMillis) {
        lastNanos = nanos;
        lastPausedMillis = pausedMillis;
    }

    /// `pausedMillis` is the sum of all pauses since the start; `usedShare` of the heap is 0 to 1.
    void record(long nanos, long pausedMillis, double usedShare) {
        double pausedShare = (pausedMillis - lastPausedMillis) * 1e6 / (nanos - lastNanos);
        boolean excessive = pausedShare > MAX_PAUSED_SHARE && usedShare > MAX_USED_SHARE;
        excessiveSamples = excessive ? excessiveSamples + 1 : 0;
        lastNanos = nanos;
        lastPausedMillis = pausedMillis;
    }

    boolean isExcessive() {
        return excessiveSamples >= SAMPLES_IN_A_ROW;
    }
}
