package io.capstan.replication.multiprimary;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.Timer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Tells the host which deletions it may remove. A deletion must stay until no write that it
/// replaces can arrive any more, and that every member holds it is not enough.
///
/// Example: all members hold the deletion of `k` from 12:00. At 12:05 a delayed retry of a put from
/// 11:59 reaches `b`, which is then cut off for a day. The put loses at `b`. At `a` it would win,
/// if the deletion were gone by then.
///
/// No replica accepts a write that began longer ago than `version_age`. So a deletion is released
/// once this replica holds all that the members accepted until that long after it.
final class TombstoneRelease {
    static final Timer RELEASE = new Timer("release");

    /// In multiples of the clocks' error: a stamp may be two ahead of a wall clock, a hybrid clock
    /// three.
    private static final int CLOCK_MARGIN = 6;

    private final PrimaryState state;
    private final MemberProgress members;
    private VersionVector released = VersionVector.EMPTY;

    /// The next writes to release, and since when they are stable.
    private @Nullable VersionVector next;

    private HybridTime stableSince = HybridTime.ZERO;
    private boolean isTimerSet;

    TombstoneRelease(PrimaryState state, MemberProgress members) {
        this.state = state;
        this.members = members;
    }

    /// Whether only reports are missing.
    boolean isDue() {
        return next != null && state.now.hybrid().isAfter(releaseTime());
    }

    private HybridTime releaseTime() {
        return stableSince.plusMillis(
                state.versionAgeMillis + CLOCK_MARGIN * state.options.maxClockErrorMillis());
    }

    /// A member that has joined since may still be copying the rows. Without the deletion, the put
    /// of the example would win there.
    private boolean allHold(VersionVector writes) {
        return state.otherMembers.stream()
                .allMatch(member -> members.heldBy(member).covers(writes));
    }

    void timerFired() {
        isTimerSet = false;
    }

    void advance() {
        if (next != null && members.completeUntil().isAfter(releaseTime()) && allHold(next)) {
            released = next;
            next = null;
            state.mark(MultiPrimaryMark.DELETIONS_RELEASED);
            state.out.markStable(released.dots().contiguous());
        }
        if (next == null && !released.covers(members.stable())) {
            next = members.stable();
            stableSince = state.now.hybrid();
        }
        if (next == null || isTimerSet || isDue()) return;
        isTimerSet = true;
        state.out.schedule(
                RELEASE,
                Duration.ofMillis(releaseTime().millis() - state.now.hybrid().millis() + 1));
    }
}
