package io.capstan.replication.multiprimary;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import java.time.Duration;
import java.util.Optional;

/// A read, and what this replica must hold before it answers.
final class PendingRead {
    final Request request;
    final Query query;
    final long deadlineNanos;

    /// The writes that its session has made or read, if its level needs them.
    final LatestWrites seen;

    /// All writes that its level needs.
    LatestWrites required;

    /// For `bounded`: no write before this time may be missing.
    final HybridTime oldestAllowed;

    /// The first round that began after the read arrived; 0 if it has needed none.
    long round;

    /// What this replica could prove when it began to read the rows.
    VersionVector held = VersionVector.EMPTY;

    HybridTime completeUntil = HybridTime.ZERO;
    Optional<Duration> staleness = Optional.empty();

    /// `latestMillis`: the latest time that the clock of any member can show now.
    PendingRead(Request request, Query query, long latestMillis, long deadlineNanos) {
        this.request = request;
        this.query = query;
        this.deadlineNanos = deadlineNanos;
        SessionPast session =
                switch (request.level()) {
                    case Consistency.Causal _,
                            Consistency.ReadYourWrites _,
                            Consistency.MonotonicReads _ ->
                            SessionPast.of(request.token());
                    case Consistency.Linearizable _,
                            Consistency.Bounded _,
                            Consistency.Eventual _ ->
                            SessionPast.of(SessionToken.NONE);
                };
        seen = session.seen();
        required = isCausal() ? session.causal() : seen;
        oldestAllowed =
                request.level() instanceof Consistency.Bounded(Duration bound)
                        ? HybridTime.ofMillis(Math.max(0, latestMillis - bound.toMillis()))
                        : HybridTime.ZERO;
    }

    boolean isCausal() {
        return request.level() instanceof Consistency.Causal;
    }
}
