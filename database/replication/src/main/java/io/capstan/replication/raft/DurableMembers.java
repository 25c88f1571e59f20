package io.capstan.replication.raft;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.log.HardState;

/// What a replica in memory keeps of its log on disk: the term of its last entry, and the
/// descriptor in force there. Entries that change either are acknowledged only once this is
/// durable.
///
/// These entries alone form a Raft log, and (`term`, epoch) orders such logs as (term, index) does.
/// So the winner of a [ResetElection] knows every committed change of members.
///
/// Schultz et al., "Design and Analysis of a Logless Dynamic Reconfiguration Protocol" (2021).
///
/// @param committed a descriptor that is known to be committed; `latest` may never be
record DurableMembers(long term, ShardDescriptor latest, ShardDescriptor committed) {
    boolean isAheadOf(long otherTerm, long otherEpoch) {
        return term != otherTerm ? term > otherTerm : latest.epoch() > otherEpoch;
    }

    boolean isBehind(long otherTerm, long otherEpoch) {
        return term != otherTerm ? term < otherTerm : latest.epoch() < otherEpoch;
    }

    /// As a voter, or to commit its own removal (thesis 4.2.2).
    boolean mayLead(ReplicaId replica) {
        return latest.configuration().isVoter(replica)
                || committed.configuration().isVoter(replica);
    }

    /// The replica's whole hard state.
    Bytes encodeAfter(HardState shared) {
        WireWriter out = shared.write(new WireWriter()).varint(term);
        ShardDescriptorCodec.INSTANCE.write(latest, out);
        ShardDescriptorCodec.INSTANCE.write(committed, out);
        return out.bytes();
    }

    static DurableMembers decode(Bytes hardState) {
        WireReader in = new WireReader(hardState);
        HardState.read(in);
        DurableMembers read =
                new DurableMembers(
                        in.varint(),
                        ShardDescriptorCodec.INSTANCE.read(in),
                        ShardDescriptorCodec.INSTANCE.read(in));
        in.requireEnd();
        return read;
    }
}
