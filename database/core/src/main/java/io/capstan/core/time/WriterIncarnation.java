package io.capstan.core.time;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;

/// One incarnation of a replica that writes and numbers events. A replica may continue its
/// numbering only if it holds its last number durably. A crash may lose the last numbers, so a
/// replica starts every incarnation with a new epoch and counts from 1 again. No number is ever
/// used twice.
///
/// `epoch`: at least 1; rises every time the replica is opened.
public record WriterIncarnation(ReplicaId replica, long epoch)
        implements Comparable<WriterIncarnation> {
    public WriterIncarnation {
        Invariant.check(epoch > 0, "%s numbers in epoch %s", replica, epoch);
    }

    @Override
    public int compareTo(WriterIncarnation other) {
        int byReplica = replica.compareTo(other.replica);
        return byReplica != 0 ? byReplica : Long.compare(epoch, other.epoch);
    }

    @Override
    public String toString() {
        return replica + "/" + epoch;
    }
}
