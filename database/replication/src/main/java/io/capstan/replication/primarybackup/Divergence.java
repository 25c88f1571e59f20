package io.capstan.replication.primarybackup;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogMessage;

/// Repairs a replica that has applied entries which a failover has lost. Its rows cannot be rolled
/// back, so it gets a snapshot; and a snapshot must have a later index than the state it replaces.
///
/// Example: the old primary has applied up to 12, and the new one's log ends at 9. The old one
/// reports 12. The new one appends empty entries up to 13. Once they are stable, the old one asks
/// for a snapshot like a replica without state.
///
/// Invariant: a backup acknowledges nothing in an epoch before the row has shown that the epoch's
/// primary holds all that is committed here. The shared parts rely on that.
final class Divergence {
    /// The most empty entries for one report; the backup reports again at every heartbeat.
    private static final int MAX_PADDING = 1024;

    private final PrimaryBackupReplica replica;
    private final PrimaryBackupState state;
    private long checkedEpoch;

    Divergence(PrimaryBackupReplica replica, PrimaryBackupState state) {
        this.replica = replica;
        this.state = state;
    }

    /// Whether the shared parts may see this message of the current epoch.
    boolean admits(ActorAddress from, LogMessage message) {
        return switch (message) {
            case LogMessage.SnapshotRequest m -> check(from, m) && !isBehindState(m.chunk());
            case LogMessage.AppendRequest _, LogMessage.Heartbeat _ -> check(from, message);
            case LogMessage.ReadIndexResponse _, LogMessage.TimeoutNow _ ->
                    checkedEpoch == state.term() && !state.uninitialized;
            case LogMessage.AppendResponse _,
                    LogMessage.AppendRejected _,
                    LogMessage.HeartbeatResponse _,
                    LogMessage.ReadIndexRequest _,
                    LogMessage.SnapshotResponse _ ->
                    true;
        };
    }

    private boolean isBehindState(SnapshotChunk chunk) {
        return state.uninitialized && state.commit > 0 && chunk.index() <= state.commit;
    }

    private boolean check(ActorAddress from, LogMessage message) {
        if (checkedEpoch == state.term()) return true;
        replica.leadership.leaderHeard(from.replica());
        if (replica.snapshotReceiver.isInstalling()) return false;
        if (!state.uninitialized && state.commit > 0 && !mayContinue(from, message)) return false;
        if (state.uninitialized) state.verified = 0;
        checkedEpoch = state.term();
        return true;
    }

    private boolean mayContinue(ActorAddress from, LogMessage message) {
        if (state.row.endsEpoch() != state.term()) {
            state.respond(0, from, new PrimaryBackupMessage.RowRequest(state.term()));
            return false;
        }
        if (!state.row.hasLost(state.log.termAt(state.commit), state.commit)) return true;
        state.mark(PrimaryBackupMark.DIVERGED);
        if (!(message instanceof LogMessage.Heartbeat heartbeat)) return false;
        if (heartbeat.commit() > state.commit) {
            state.trace("diverged", "commit=" + state.commit);
            state.uninitialized = true;
            return true;
        }
        state.respond(0, from, new PrimaryBackupMessage.Diverged(state.term(), state.commit));
        return false;
    }

    /// At the primary: makes the log longer than what the backup has applied.
    void pad(Leader leader, long commit) {
        long missing = Math.min(commit + 1 - state.log.lastIndex(), MAX_PADDING);
        for (long i = 0; i < missing; i++)
            replica.replication.appendNoopAfter(leader, HybridTime.ZERO);
    }
}
