package io.capstan.replication.merge;

import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.WriterIncarnation;

/// The log of one leaderless replica. Its indexes mean nothing to other replicas.
public interface LocalLog {
    /// The tag of a merge that no client awaits.
    RequestTag NO_CLIENT = new RequestTag(new RequestId(new ClientId(0), 0), 0, HybridTime.ZERO);

    /// The writer in the dots that this replica gives out.
    WriterIncarnation writer();

    /// Whether this replica has seen the mutation or a later one of the same writer, so that it
    /// does exist.
    boolean hasSeen(Dot dot);

    long last();

    /// The newest index whose effect a read here must see: it covers everything that was
    /// acknowledged.
    long durable();

    long applied();

    /// Whether the store falls behind the disk: entries that it has not applied stay in memory.
    boolean isStoreBehind();
}
