package io.capstan.replication.multiprimary;

import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.replication.merge.ReplicaProgress;

/// The progress of a multi-primary replica, from the members' reports.
record PrimaryProgress(DeliveryLog log, MemberProgress members, Reports reports)
        implements ReplicaProgress {
    @Override
    public HybridTime completeUntil() {
        return members.completeUntil();
    }

    @Override
    public VectorClock held() {
        return log.appended().held().dots().contiguous();
    }

    @Override
    public VectorClock stable() {
        return members.stable().dots().contiguous();
    }

    @Override
    public void askMembers() {
        reports.requestRound();
    }
}
