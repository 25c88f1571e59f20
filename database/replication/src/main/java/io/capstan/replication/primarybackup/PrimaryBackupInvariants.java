package io.capstan.replication.primarybackup;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.replication.log.EntryLog;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogGroupInvariants;
import io.capstan.replication.log.TermMessage;
import java.util.TreeMap;

/// Checks over all replicas of one shard, after every step:
///
/// - No epoch has two primaries.
/// - Every replica that the newest known row calls in sync holds the newest stable entry, durably.
/// - With `ack=sync`, all that holds for a consensus log.
final class PrimaryBackupInvariants implements GroupInvariants<TermMessage> {
    private static final int MAX_EPOCHS = 1024;

    private final LogGroupInvariants<TermMessage> ofLog = new LogGroupInvariants<>();
    private final TreeMap<Long, ReplicaId> primaries = new TreeMap<>();
    private EpochRow newest = EpochRow.NONE;
    private long stableIndex;
    private long stableEpoch;

    @Override
    public void checkAfterStep(ReplicaId id, Replica<TermMessage> stepped) {
        if (!(stepped instanceof PrimaryBackupReplica replica)) return;
        PrimaryBackupState state = replica.own;
        if (!state.table.canLoseWrites()) ofLog.checkAfterStep(id, replica);
        if (state.row.revision() > newest.revision()) newest = state.row;
        if (state.role instanceof Leader) checkPrimary(id, replica);
        if (newest.inSync().contains(id)) checkHoldsStable(id, state.log);
    }

    private void checkPrimary(ReplicaId id, PrimaryBackupReplica replica) {
        long epoch = replica.state.term();
        ReplicaId known = primaries.computeIfAbsent(epoch, _ -> id);
        Invariant.check(
                known.equals(id), "epoch %s has two primaries: %s and %s", epoch, known, id);
        if (primaries.size() > MAX_EPOCHS) primaries.pollFirstEntry();
        if (replica.stable() <= stableIndex) return;
        stableIndex = replica.stable();
        stableEpoch = epoch;
    }

    private void checkHoldsStable(ReplicaId id, EntryLog log) {
        Invariant.check(
                stableIndex == 0
                        || stableIndex < log.previousIndex()
                        || (log.durable() >= stableIndex && log.termAt(stableIndex) == stableEpoch),
                "%s is in sync without entry %s of epoch %s; its log is %s",
                id,
                stableIndex,
                stableEpoch,
                log);
    }
}
