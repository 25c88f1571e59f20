package io.capstan.membership.swim;

import io.capstan.core.Invariant;
import java.time.Duration;

/// The timing of the probes.
///
/// - `tick`: how often [SwimMember#tick] is called; whatever becomes due in between waits for the
///   next call.
/// - `period`: one member is probed per period.
/// - `timeout`: how long to wait for the member's own answer before others are asked to ping it.
/// - `lifeguard`: whether to use Lifeguard, which also takes the member's own health into account.
///   Without it, this is SWIM as in its paper, for comparison.
public record SwimOptions(Duration tick, Duration period, Duration timeout, boolean lifeguard) {
    /// How many others are asked to ping a member that does not answer.
    static final int RELAYS = 3;

    /// A suspicion lasts this many periods, multiplied by the decimal logarithm of the number of
    /// members.
    static final int SUSPICION_PERIODS = 4;

    /// The factor by which an unconfirmed suspicion lasts longer (Lifeguard).
    static final int UNCONFIRMED_FACTOR = 6;

    /// The number of confirmations after which a suspicion has its shortest duration (Lifeguard).
    static final int CONFIRMATIONS = 3;

    private static final int TICKS_PER_PERIOD = 10;

    public SwimOptions {
        Invariant.check(
                tick.compareTo(timeout) < 0 && timeout.compareTo(period) < 0,
                "ticks every %s, answers within %s, probes every %s",
                tick,
                timeout,
                period);
    }

    /// One probe every ten ticks; the last five are left for indirect pings.
    public static SwimOptions ofTick(Duration tick, boolean lifeguard) {
        Duration period = tick.multipliedBy(TICKS_PER_PERIOD);
        return new SwimOptions(tick, period, period.dividedBy(2), lifeguard);
    }

    /// The shortest time between suspecting a member and declaring it dead.
    long suspicionNanos(int members) {
        double scale = Math.max(1, StrictMath.log10(members));
        return (long) (SUSPICION_PERIODS * scale * period.toNanos());
    }
}
