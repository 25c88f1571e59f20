package io.capstan.kernel.time;

import io.capstan.core.time.HybridTime;

/// A node's hybrid logical clock. It never falls behind its own earlier readings or behind a time
/// received from another node.
///
/// Invariants
/// 1. Readings of [#tick] strictly increase.
/// 2. After [#observe] of a time t, every reading is greater than t.
/// 3. The clock is ahead of the wall clock by at most `maxLeadMillis`: [#observe] refuses times
///    further ahead, so that one broken clock cannot move the whole cluster into the future.
///
/// Kulkarni et al. (2014), figure 5.
public final class HybridClock {
    /// The harm of a smaller error ends by itself within this time.
    private static final long FAR_MILLIS = 5_000;

    private final long maxLeadMillis;

    /// One thread at a time changes it, and any may read it.
    private volatile HybridTime last = HybridTime.ZERO;

    /// `maxLeadMillis`: how far a received time may be ahead of this node's wall clock, in
    /// milliseconds.
    public HybridClock(long maxLeadMillis) {
        this.maxLeadMillis = maxLeadMillis;
    }

    /// Returns a new reading, given the wall clock's milliseconds.
    public HybridTime tick(long wallMillis) {
        last = HybridTime.max(HybridTime.ofMillis(wallMillis), last.next());
        return last;
    }

    /// Whether a clock or a stamp with this lead is far beyond what correct clocks allow.
    public boolean isFar(long leadMillis) {
        return leadMillis > maxLeadMillis + FAR_MILLIS;
    }

    /// The latest reading.
    public HybridTime last() {
        return last;
    }

    /// Advances the clock to a received time. Returns false and changes nothing if the time is too
    /// far ahead of the wall clock.
    public boolean observe(HybridTime received, long wallMillis) {
        if (received.millis() > wallMillis + maxLeadMillis) return false;
        last = HybridTime.max(last, received);
        return true;
    }
}
