package io.capstan.replication.quorum.repair;

import io.capstan.core.random.Randomness;
import io.capstan.core.shard.Member;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.Optional;

/// Decides when this replica compares its rows with another member although all members report the
/// same mutations. After the shard has changed and the members agree again, it waits three to six
/// times the table's `version_age` (half an hour to an hour by default). It takes one member each
/// time, in turn. A shard that does not change is not compared again.
public final class ScheduledComparison {
    /// The latest time of a comparison, in multiples of `version_age`.
    private static final int MAX_VERSION_AGES = 6;

    private final QuorumState state;
    private final Randomness random;
    private boolean changed;
    private long dueNanos = Long.MAX_VALUE;
    private int turn;

    public ScheduledComparison(QuorumState state) {
        this.state = state;
        random = state.random.stream("verify");
    }

    /// This replica holds more mutations.
    public void rowsChanged() {
        changed = true;
    }

    /// All members have reported the same mutations. The delay is random, so that shards that were
    /// written together are not compared together.
    void allMembersAgreed() {
        if (!changed || dueNanos != Long.MAX_VALUE) return;
        long half = MAX_VERSION_AGES * state.versionAgeMillis * 1_000_000 / 2;
        dueNanos = state.nanos() + half + random.below(half + 1);
    }

    /// When to call [#nextPeer]; [Long#MAX_VALUE] if nothing is scheduled.
    long dueNanos() {
        return dueNanos;
    }

    /// The member to compare with now. If it is dead, the comparison is made up for after all
    /// members have agreed again.
    Optional<Member> nextPeer() {
        if (state.nanos() < dueNanos) return Optional.empty();
        dueNanos = Long.MAX_VALUE;
        if (state.otherMembers.isEmpty()) return Optional.empty();
        Member next = state.otherMembers.get(turn++ % state.otherMembers.size());
        changed = state.isDead(next);
        return changed ? Optional.empty() : Optional.of(next);
    }
}
