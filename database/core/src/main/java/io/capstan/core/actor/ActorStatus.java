package io.capstan.core.actor;

import io.capstan.core.id.NodeId;
import java.util.List;

/// The state of an actor for traces, the admin port and tests. Prints as one aligned line.
///
/// - `role`: the role's first letter (`L` leader, `F` follower, `C` candidate, `P` pre-candidate,
///   `N` learner, `Q` member of a leaderless group, `S` spare of a leaderless group), or a word.
/// - `term`: term, ballot, view or epoch.
/// - `commit`, `applied`, `last`: positions in the log.
/// - `leader`: the node believed to lead, or [NodeId#NONE].
/// - `detail`: more information, as `name=value` pairs or a progress list.
/// - `peers`: at a leader, the known progress of each other member; otherwise empty.
public record ActorStatus(
        String role,
        long term,
        long commit,
        long applied,
        long last,
        NodeId leader,
        String detail,
        List<PeerProgress> peers) {
    /// Another member of the group. Everything up to `match` is durable there.
    public record PeerProgress(NodeId node, long match) {}

    public ActorStatus {
        peers = List.copyOf(peers);
    }

    /// The status of an actor that is not a leader.
    public ActorStatus(
            String role,
            long term,
            long commit,
            long applied,
            long last,
            NodeId leader,
            String detail) {
        this(role, term, commit, applied, last, leader, detail, List.of());
    }

    public boolean isLeader() {
        return role.equals("L");
    }

    /// Whether it knows no leader, and its role does not show that it needs none. A replica that
    /// catches up has the role `N` in every kind of group, so also consult its table's policy.
    public boolean lacksLeader() {
        return leader.isNone() && !role.equals("Q") && !role.equals("S");
    }

    @Override
    public String toString() {
        return role
                + " term="
                + term
                + " commit="
                + commit
                + " applied="
                + applied
                + " last="
                + last
                + (detail.isEmpty() ? "" : " " + detail);
    }
}
