package io.capstan.replication.quorum.write;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.time.Dot;
import io.capstan.replication.merge.MutationHeader;
import java.util.SortedSet;
import java.util.TreeSet;

/// A write that too few replicas have acknowledged so far.
final class PendingWrite {
    final RequestId id;
    final MutationHeader header;
    final Command.Merge merge;
    final int needed;

    /// Whether it also needs a majority of this region's replicas.
    final boolean local;

    /// Whether spares count for it.
    final boolean sloppy;

    final long ticket;
    final long deadlineNanos;

    /// Replicas and spares that hold it durably.
    final SortedSet<ReplicaId> holders = new TreeSet<>();

    final SortedSet<ReplicaId> sparesAsked = new TreeSet<>();

    /// The earliest time to ask spares, or to ask them again.
    long nextSparesNanos;

    PendingWrite(
            RequestId id,
            MutationHeader header,
            Command.Merge merge,
            int needed,
            boolean local,
            boolean sloppy,
            long ticket,
            long deadlineNanos) {
        this.id = id;
        this.header = header;
        this.merge = merge;
        this.needed = needed;
        this.local = local;
        this.sloppy = sloppy;
        this.ticket = ticket;
        this.deadlineNanos = deadlineNanos;
    }

    Dot dot() {
        return header.dot();
    }
}
