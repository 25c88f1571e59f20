package io.capstan.kernel.actor;

/// What a replica does in its shard at the moment. Status pages, traces and scenario transcripts
/// show the role's letter, so a letter never changes.
public enum ReplicaRole {
    /// Orders the writes of its shard.
    LEADER("L"),

    /// A voter that copies the leader's log, or waits for a leader.
    FOLLOWER("F"),

    /// Asks the voters whether they would elect it.
    PRE_CANDIDATE("P"),

    /// Asks for votes.
    CANDIDATE("C"),

    /// Catches up, and counts for no quorum yet. Shards with and without leaders have learners.
    LEARNER("N"),

    /// A full member of a leaderless shard.
    QUORUM_MEMBER("Q"),

    /// Stores writes for the members of a leaderless shard that are down, and has no rows.
    SPARE("S"),

    /// None of these: the actor is not a replica, or a later release has reported a new role.
    OTHER("?");

    private final String letter;

    ReplicaRole(String letter) {
        this.letter = letter;
    }

    /// The role that a node has reported; [#OTHER] if this release does not know it.
    public static ReplicaRole ofLetter(String letter) {
        for (ReplicaRole role : values()) if (role.letter.equals(letter)) return role;
        return OTHER;
    }

    public String letter() {
        return letter;
    }

    public boolean leads() {
        return this == LEADER;
    }

    public boolean isCatchingUp() {
        return this == LEARNER;
    }

    public boolean isSpare() {
        return this == SPARE;
    }

    /// Whether only shards without leaders have this role. A learner does not show which kind its
    /// shard is; ask its table's policy.
    public boolean isLeaderless() {
        return switch (this) {
            case QUORUM_MEMBER, SPARE -> true;
            case LEADER, FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEARNER, OTHER -> false;
        };
    }
}
