package io.capstan.core.transaction;

/// Numbers one try to decide a three-phase commit. `owner` tells apart those who try in the same
/// round, so that a ballot never proposes two outcomes.
public record CommitBallot(long round, long owner) implements Comparable<CommitBallot> {
    /// Before every ballot.
    public static final CommitBallot NONE = new CommitBallot(0, 0);

    /// The ballot of the coordinators, which needs no election. They can share it, because it only
    /// ever proposes to commit, at a time that follows from the votes.
    public static final CommitBallot FIRST = new CommitBallot(1, 0);

    /// After every ballot. A vote that has elected it follows none.
    public static final CommitBallot LAST = new CommitBallot(Long.MAX_VALUE, 0);

    public CommitBallot next(long nextOwner) {
        return new CommitBallot(round + 1, nextOwner);
    }

    public boolean isAfter(CommitBallot other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(CommitBallot other) {
        int byRound = Long.compare(round, other.round);
        return byRound != 0 ? byRound : Long.compare(owner, other.owner);
    }
}
