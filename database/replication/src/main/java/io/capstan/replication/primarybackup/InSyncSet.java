package io.capstan.replication.primarybackup;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.Progress;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Keeps the in-sync set during one primary's epoch: drops the backups that do not keep up, and
/// adds the voters that have caught up. One change is proposed at a time.
///
/// Invariants
/// 1. The [#quorum] contains every replica that the row names or may come to name. So a replica
///    leaves it only after the system group has dropped it, and enters it before it is proposed.
/// 2. A replica is proposed only once it holds all that is committed, and has answered the round on
///    which the lease rests.
/// 3. A silent replica stays if fewer than `min_in_sync` voters would be left. Nothing is committed
///    then, so it can still be promoted if the primary fails next. It is dropped all the same if
///    the shard cannot get back to `min_in_sync` without a commit: it is being removed, or a member
///    has diverged.
/// 4. A primary that hears none of its backups may be the one that receives nothing. If it dropped
///    them, nobody could take over. So it first writes the row unchanged, and steps down unless it
///    sees that write.
final class InSyncSet {
    /// A primary steps down if the system group leaves a change open for so many election timeouts
    /// while writes wait for it.
    private static final int MAX_WAIT_TIMEOUTS = 2;

    private final PrimaryBackupReplica replica;
    private final PrimaryBackupState state;
    private final Leader leader;
    private final Backups backups;

    /// The voters on their way into the set, each with the index that it must reach.
    private final SortedMap<ReplicaId, Long> joining = new TreeMap<>();

    private final SortedSet<ReplicaId> givenUp = new TreeSet<>();
    private @Nullable EpochRow proposed;
    private long proposedNanos;
    private AllOf quorum;
    private long reviewedConfiguration = -1;
    private long configurationNanos;
    private int available;

    /// The primary has asked for the row since its backups fell silent; its appointment counts.
    private boolean hasCheckedLink = true;

    InSyncSet(
            PrimaryBackupReplica replica,
            PrimaryBackupState state,
            Leader leader,
            ReplicaId deposed) {
        this.replica = replica;
        this.state = state;
        this.leader = leader;
        backups = new Backups(state, leader, deposed);
        quorum = new AllOf(state.row.inSync());
    }

    Quorum quorum() {
        return quorum;
    }

    boolean isSettled() {
        return proposed == null
                && joining.isEmpty()
                && state.row.inSync().containsAll(state.configurations.configuration().voters());
    }

    boolean isStuck() {
        return proposed != null
                && state.nanos() - proposedNanos > MAX_WAIT_TIMEOUTS * state.electionTimeoutNanos
                && !quorum.members().stream().allMatch(backups::keepsUp);
    }

    /// Why a write cannot get enough copies now; null if it can.
    @Nullable Refusal refusalOfWrite() {
        if (available >= state.minInSync()) return null;
        state.mark(PrimaryBackupMark.WRITE_REFUSED_TOO_FEW);
        return new Refusal(
                ErrorCode.NO_QUORUM,
                "shard "
                        + state.shard()
                        + " has "
                        + available
                        + " of the "
                        + state.minInSync()
                        + " replicas in sync that min_in_sync asks for; retry, or start or replace the nodes that are down");
    }

    /// Whether the set has a voter, and still will after the open proposal.
    boolean keepsVoter() {
        return hasVoter(state.row) && (proposed == null || hasVoter(proposed));
    }

    private boolean hasVoter(EpochRow row) {
        return row.inSync().stream().anyMatch(state::isVoter);
    }

    /// Unless the member keeps up, it may be dropped below the minimum.
    void giveUp(ReplicaId member) {
        if (state.row.inSync().contains(member)) givenUp.add(member);
    }

    /// Only this primary changes the row in its epoch, so a new row is the proposed one.
    void rowChanged() {
        proposed = null;
        givenUp.retainAll(state.row.inSync());
        joining.keySet().removeAll(state.row.inSync());
        if (state.row.inSync().size() < state.minInSync()) {
            // The waiting commands will be committed now, with too few copies to acknowledge them.
            state.mark(PrimaryBackupMark.DROPPED_BELOW_MINIMUM);
            replica.leadership.answerPendingUnknown();
        }
        review();
    }

    /// The heartbeat is due.
    void tick() {
        if (proposed != null) state.propose(proposed);
        review();
    }

    /// After every step: a change of members or a joining replica need not wait for the heartbeat.
    void stepped() {
        if (!joining.isEmpty() || reviewedConfiguration != state.configurations.index()) review();
    }

    void review() {
        if (reviewedConfiguration != state.configurations.index())
            configurationNanos = state.nanos();
        reviewedConfiguration = state.configurations.index();
        backups.observe();
        if (!replica.reconfiguration.isPending()) givenUp.removeIf(backups::keepsUp);
        updateJoining();
        if (!backups.areAllSilent()) hasCheckedLink = false;
        else if (proposed == null && !hasCheckedLink) checkLink();
        if (proposed == null) proposeChange();
        available = Math.min(state.row.inSync().size(), backups.answering());
        updateQuorum();
    }

    private void updateJoining() {
        joining.keySet().removeIf(member -> !state.isVoter(member) || !backups.keepsUp(member));
        for (Progress peer : leader.peers) {
            ReplicaId member = peer.member.replica();
            if (state.isVoter(member)
                    && !state.row.inSync().contains(member)
                    && backups.hasCaughtUp(peer))
                joining.putIfAbsent(member, Math.max(state.commit, leader.firstIndex));
        }
    }

    private void checkLink() {
        state.mark(PrimaryBackupMark.LINK_CHECKED);
        hasCheckedLink = true;
        propose(state.row.inSync());
    }

    private void proposeChange() {
        SortedSet<ReplicaId> next = new TreeSet<>(state.row.inSync());
        joining.forEach((member, index) -> {
            if (!isReady(member, index)) return;
            state.mark(PrimaryBackupMark.BACKUP_REJOINED);
            next.add(member);
        });
        for (ReplicaId member : dropCandidates()) {
            boolean drops = mayDrop(member, next);
            state.mark(
                    drops
                            ? PrimaryBackupMark.BACKUP_DROPPED
                            : PrimaryBackupMark.BACKUP_KEPT_FOR_MINIMUM);
            if (drops) next.remove(member);
        }
        if (!next.equals(state.row.inSync())) propose(next);
    }

    private void propose(SortedSet<ReplicaId> set) {
        proposed = state.row.withInSync(set);
        proposedNanos = state.nanos();
        state.propose(proposed);
    }

    private boolean isReady(ReplicaId member, long index) {
        Progress peer = leader.peer(member);
        return peer != null
                && peer.match() >= index
                && peer.answeredRound >= leader.lease.confirmedRound();
    }

    /// First those that are given up, so that no other one is dropped in their place.
    private List<ReplicaId> dropCandidates() {
        return state.row.inSync().stream()
                .filter(member -> !member.equals(state.self))
                .filter(member -> !state.isVoter(member) || !backups.keepsUp(member))
                .sorted(Comparator.comparing(member -> !isGivenUp(member)))
                .toList();
    }

    private boolean mayDrop(ReplicaId member, SortedSet<ReplicaId> set) {
        long left =
                set.stream().filter(other -> !other.equals(member) && state.isVoter(other)).count();
        return left >= (isGivenUp(member) ? 1 : state.minInSync());
    }

    /// The successor of a removed member gets an election timeout to join.
    private boolean isGivenUp(ReplicaId member) {
        if (leader.peer(member) == null)
            return state.nanos() - configurationNanos > state.electionTimeoutNanos;
        return givenUp.contains(member) && !backups.keepsUp(member);
    }

    private void updateQuorum() {
        SortedSet<ReplicaId> members = new TreeSet<>(state.row.inSync());
        if (proposed != null) members.addAll(proposed.inSync());
        members.addAll(joining.keySet());
        if (members.equals(quorum.members())) return;
        quorum = new AllOf(members);
        replica.heartbeats.confirmRound(leader);
    }
}
