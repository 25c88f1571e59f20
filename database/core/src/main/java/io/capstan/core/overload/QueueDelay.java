package io.capstan.core.overload;

/// Decides from the waiting times in one queue when to refuse work. It serves a node's queues and
/// the client's.
///
/// A request is *late* if it has waited longer than its *patience*, which is at most half of its
/// time. Shedding begins when requests leave late for an interval, and the queue has grown
/// meanwhile or requests expire in it. The queue of a closed loop does not grow, and that of a
/// burst or a pause shrinks, so these are only delayed.
///
/// While it sheds, it refuses on arrival whatever would wait longer than [#TARGET_NANOS]. For
/// example, a queue that serves 5,000 requests a second then holds 150.
///
/// Nichols and Jacobson, "Controlling Queue Delay" (2012).
public final class QueueDelay {
    private static final long MILLI = 1_000_000;

    /// What a refusal asks its client to wait.
    public static final long RETRY_AFTER_NANOS = 100 * MILLI;

    /// The waiting time of accepted requests while others are refused. A session's later writes to
    /// their rows wait as long, only to be refused then.
    private static final long TARGET_NANOS = 30 * MILLI;

    private static final long INTERVAL_NANOS = 100 * MILLI;

    /// Shedding ends after this long without a refusal.
    private static final long CALM_NANOS = 1_000 * MILLI;

    /// A large closed loop could keep up the shedding that something else began. So the queue may
    /// grow to half the patience at the end of each period; if that suffices, the shedding ends.
    private static final long TRIAL_PERIOD_NANOS = 20_000 * MILLI;

    private static final long TRIAL_NANOS = 2_000 * MILLI;

    /// A shorter queue refuses nothing, and a smaller change of its length is no growth.
    private static final int MIN_LENGTH = 8;

    private boolean isLate;
    private long lateSinceNanos;
    private int lengthWhenLate;
    private boolean expires;

    private boolean sheds;
    private long sheddingSinceNanos;
    private long lastRefusalNanos;

    private int served;
    private long servedSinceNanos;
    private double servedPerNano;

    public boolean isShedding(long nowNanos) {
        if (sheds && nowNanos - lastRefusalNanos > CALM_NANOS) sheds = false;
        return sheds;
    }

    /// Whether a request that finds `length` others waiting is refused.
    public boolean refuses(int length, long patienceNanos, long nowNanos) {
        if (!isShedding(nowNanos) || length < MIN_LENGTH) return false;
        boolean isTrial =
                (nowNanos - sheddingSinceNanos) % TRIAL_PERIOD_NANOS
                        > TRIAL_PERIOD_NANOS - TRIAL_NANOS;
        long allowed = isTrial ? patienceNanos / 2 : Math.min(TARGET_NANOS, patienceNanos / 2);
        if (length < allowed * servedPerNano) return false;
        lastRefusalNanos = nowNanos;
        return true;
    }

    /// A request has its turn, with `length` others behind it. Returns false if it is refused after
    /// all, because it is late and the queue sheds.
    public boolean serves(long waitedNanos, long patienceNanos, int length, long nowNanos) {
        if (waitedNanos <= patienceNanos) {
            isLate = false;
        } else {
            leftLate(length, nowNanos);
            if (isShedding(nowNanos)) {
                lastRefusalNanos = nowNanos;
                return false;
            }
        }
        countServed(nowNanos);
        return true;
    }

    /// A request's deadline has passed in the queue.
    public void expired(long nowNanos) {
        expires |= isLate && nowNanos - lateSinceNanos >= INTERVAL_NANOS;
    }

    private void leftLate(int length, long nowNanos) {
        if (!isLate) {
            isLate = true;
            expires = false;
            lateSinceNanos = nowNanos;
            lengthWhenLate = length;
            return;
        }
        boolean hasGrown = length > lengthWhenLate + lengthWhenLate / 8 + MIN_LENGTH;
        boolean persists = nowNanos - lateSinceNanos >= INTERVAL_NANOS;
        if (!persists || !(hasGrown || expires) || isShedding(nowNanos)) return;
        sheds = true;
        sheddingSinceNanos = nowNanos;
        lastRefusalNanos = nowNanos;
    }

    private void countServed(long nowNanos) {
        if (served++ == 0) servedSinceNanos = nowNanos;
        long elapsed = nowNanos - servedSinceNanos;
        if (elapsed < INTERVAL_NANOS) return;
        servedPerNano += ((double) (served - 1) / elapsed - servedPerNano) / 2;
        served = 1;
        servedSinceNanos = nowNanos;
    }
}
