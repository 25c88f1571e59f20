package io.capstan.membership.swim;

import io.capstan.core.Invariant;

/// Estimates this member's own health as a multiplier from 1 (healthy) to [#MAX_MULTIPLIER]. The
/// member waits that many times longer for answers and probes that many times less often.
///
/// Lifeguard, section IV.A (local health multiplier).
final class LocalHealth {
    static final int MAX_MULTIPLIER = 8;

    private final boolean enabled;
    private int multiplier = 1;

    /// `counts`: whether the estimate is used; otherwise the multiplier stays 1.
    LocalHealth(boolean counts) {
        this.enabled = counts;
    }

    void improve() {
        multiplier = Math.max(1, multiplier - 1);
    }

    void worsen(int signs) {
        Invariant.check(signs >= 0, "%s signs of bad health", signs);
        if (enabled) multiplier = Math.min(MAX_MULTIPLIER, multiplier + signs);
    }

    int multiplier() {
        return multiplier;
    }
}
