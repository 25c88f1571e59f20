package io.capstan.kernel.actor;

import io.capstan.core.id.NodeId;
import io.capstan.core.time.VectorClock;
import java.util.List;

/// The state of an actor for traces, the admin port and tests. Prints as one aligned line.
///
/// - `role`: the role of a replica; [ReplicaRole#OTHER] for all other actors.
/// - `label`: what is printed for it: the role's letter, or a word for what another actor does.
/// - `term`: term, ballot, view or epoch.
/// - `commit`, `applied`, `last`: positions in the log.
/// - `leader`: the node believed to lead, or [NodeId#NONE].
/// - `detail`: more information, as `name=value` pairs or a progress list.
/// - `peers`: at a leader, the known progress of each other member; otherwise empty.
/// - `repair`: what a replica does to get rows that it may lack.
/// - `holds`: without a leader, the mutations of each writer that it has without a gap.
public record ActorStatus(
        ReplicaRole role,
        String label,
        long term,
        long commit,
        long applied,
        long last,
        NodeId leader,
        String detail,
        List<PeerProgress> peers,
        Repair repair,
        VectorClock holds) {
    public enum Repair {
        NONE,
        COMPARING,
        REFILLING
    }

    /// Another member of the group. Everything up to `match` is durable there.
    public record PeerProgress(NodeId node, long match) {}

    public ActorStatus {
        peers = List.copyOf(peers);
    }

    /// The status of a replica.
    public ActorStatus(
            ReplicaRole role,
            long term,
            long commit,
            long applied,
            long last,
            NodeId leader,
            String detail,
            List<PeerProgress> peers) {
        this(
                role,
                role.letter(),
                term,
                commit,
                applied,
                last,
                leader,
                detail,
                peers,
                Repair.NONE,
                VectorClock.EMPTY);
    }

    /// The status of a replica that is not a leader.
    public ActorStatus(
            ReplicaRole role,
            long term,
            long commit,
            long applied,
            long last,
            NodeId leader,
            String detail) {
        this(role, term, commit, applied, last, leader, detail, List.of());
    }

    /// The status of an actor that is not a replica. `activity` is a word such as `idle`.
    public ActorStatus(
            String activity,
            long term,
            long commit,
            long applied,
            long last,
            NodeId leader,
            String detail) {
        this(
                ReplicaRole.OTHER,
                activity,
                term,
                commit,
                applied,
                last,
                leader,
                detail,
                List.of(),
                Repair.NONE,
                VectorClock.EMPTY);
    }

    public ActorStatus with(Repair now) {
        return with(now, holds);
    }

    public ActorStatus with(Repair now, VectorClock held) {
        return new ActorStatus(
                role, label, term, commit, applied, last, leader, detail, peers, now, held);
    }

    public boolean isLeader() {
        return role.leads();
    }

    /// Whether it knows no leader, and its role does not show that it needs none. Every kind of
    /// group has learners, so also consult its table's policy.
    public boolean lacksLeader() {
        return leader.isNone() && !role.isLeaderless();
    }

    @Override
    public String toString() {
        return label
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
