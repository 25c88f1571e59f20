package io.capstan.replication.primarybackup;

import io.capstan.replication.log.Leader;
import io.capstan.replication.log.Progress;

/// Decides what one primary may apply and acknowledge.
///
/// An entry is *stable* once the whole in-sync set holds it; then no failover loses it. With
/// `ack=sync` only stable entries are committed. Otherwise the primary commits ahead, but tells its
/// backups only of stable entries, so that a failover does not leave them with lost ones applied.
///
/// Invariants: the primary commits ahead
/// 1. only after its first entry is stable, so that no later primary brings back what it has lost;
/// 2. only under its lease, so never after its successor has begun;
/// 3. by at most [#MAX_AHEAD] entries, and never over a change of members.
final class CommitRule {
    /// Beyond this many entries that are not stable, writes wait as with `ack=sync`.
    static final int MAX_AHEAD = 4096;

    private final PrimaryBackupReplica replica;
    private final PrimaryBackupState state;
    private final Leader leader;
    private final InSyncSet inSync;
    private long stable;

    CommitRule(
            PrimaryBackupReplica replica,
            PrimaryBackupState state,
            Leader leader,
            InSyncSet inSync) {
        this.replica = replica;
        this.state = state;
        this.leader = leader;
        this.inSync = inSync;
    }

    /// 0 until an entry of this epoch is stable.
    long stable() {
        return stable;
    }

    long committable() {
        long held = replica.replication.heldByQuorum();
        // Its node deletes a removed primary's rows, which must not be the only ones in sync.
        if (!state.isVoter() && !inSync.keepsVoter())
            held = Math.min(held, state.configurations.index() - 1);
        if (held >= leader.firstIndex) stable = Math.max(stable, held);
        if (!mayCommitAhead()) return stable;
        long ahead = Math.min(heldByEnough(), stable + MAX_AHEAD);
        if (state.configurations.index() > stable)
            ahead = Math.min(ahead, state.configurations.index() - 1);
        if (ahead > stable) state.mark(PrimaryBackupMark.ACKNOWLEDGED_AHEAD);
        return Math.max(stable, ahead);
    }

    private boolean mayCommitAhead() {
        return state.table.canLoseWrites()
                && stable > 0
                && leader.lease.holds(state.now)
                && !replica.isHandingOver();
    }

    private long heldByEnough() {
        if (state.table.ack() == PrimaryBackupOptions.Ack.ASYNC) return state.log.durable();
        long best = 0;
        for (Progress peer : leader.peers)
            if (state.row.inSync().contains(peer.member.replica()))
                best = Math.max(best, peer.match());
        return Math.min(best, state.log.durable());
    }
}
