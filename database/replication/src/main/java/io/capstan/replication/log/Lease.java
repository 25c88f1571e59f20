package io.capstan.replication.log;

import io.capstan.core.Invariant;
import io.capstan.kernel.time.CurrentTime;

/// The heartbeat rounds of a leader, and the lease that it gets from confirmed rounds.
///
/// A replica that answers a round promises not to help another leader for one election timeout. So
/// once a quorum has answered a round, there is no other leader for an election timeout after the
/// round *began*, shortened by the drift of clocks.
///
/// The monotonic clock stops while the machine is suspended, but the wall clock does not. So the
/// lease ends as soon as *one* of the two clocks says so. If somebody sets the wall clock forward,
/// the leader has no lease until the next round; if it is set back, nothing changes.
///
/// Invariants
/// 1. Round numbers rise and are never reused in a term, so a late answer confirms no later round.
/// 2. Once void, the lease stays void for the rest of the term: the replica that leadership was
///    transferred to may still be elected by votes in flight.
///
/// Raft thesis 6.4.1 (lease), 3.10 (transfer).
public final class Lease {
    /// The number of rounds whose start time is stored; an answer to an older round does not renew
    /// the lease.
    public static final int ROUNDS = 128;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long[] begunNanos = new long[ROUNDS];
    private final long[] begunWallMillis = new long[ROUNDS];
    private final long durationNanos;
    private long lastRound;
    private long confirmedRound;
    private long untilNanos;
    private long untilWallMillis;
    private boolean held;
    private boolean isVoid;

    /// `electionTimeoutNanos`: how long a follower keeps its promise by its own clock; `drift`: how
    /// far any clock's rate may be off.
    public Lease(long electionTimeoutNanos, double drift) {
        durationNanos = (long) (electionTimeoutNanos * (1 - drift) / (1 + drift));
    }

    public long begin(CurrentTime now) {
        lastRound++;
        begunNanos[(int) (lastRound % ROUNDS)] = now.monotonicNanos();
        begunWallMillis[(int) (lastRound % ROUNDS)] = now.wall().millis();
        return lastRound;
    }

    public long lastRound() {
        return lastRound;
    }

    public long confirmedRound() {
        return confirmedRound;
    }

    /// A quorum has answered this round or a later one. Returns whether that is new.
    public boolean confirm(long round) {
        Invariant.check(round <= lastRound, "round %s confirmed before %s began", round, lastRound);
        if (round <= confirmedRound) return false;
        confirmedRound = round;
        if (lastRound - round < ROUNDS && !isVoid) {
            untilNanos = begunNanos[(int) (round % ROUNDS)] + durationNanos;
            untilWallMillis =
                    begunWallMillis[(int) (round % ROUNDS)] + durationNanos / NANOS_PER_MILLI;
            held = true;
        }
        return true;
    }

    /// Whether it is certain that no other replica is leader now.
    public boolean holds(CurrentTime now) {
        return held
                && !isVoid
                && now.monotonicNanos() - untilNanos < 0
                && now.wall().millis() < untilWallMillis;
    }

    public boolean wasHeld() {
        return held;
    }

    /// Ends the lease until a new round is confirmed.
    public void expire() {
        held = false;
    }

    /// Ends the lease for the rest of the term.
    public void release() {
        isVoid = true;
        held = false;
    }

    /// The least true time for which a lease that holds will go on holding.
    public long remainingMillis(CurrentTime now, double drift) {
        long millis =
                Math.min(
                        (untilNanos - now.monotonicNanos()) / NANOS_PER_MILLI,
                        untilWallMillis - now.wall().millis());
        return (long) (millis / (1 + drift));
    }
}
