package io.capstan.replication.raft;

import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.policy.RaftRules;
import io.capstan.core.wire.Codec;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.kernel.trace.CoverageMark;
import java.util.List;

/// Raft, complete. See the package's documentation.
public final class RaftProtocol implements ReplicationProtocol<RaftMessage> {
    @Override
    public ProtocolRules rules() {
        return RaftRules.INSTANCE;
    }

    @Override
    public Codec<RaftMessage> codec() {
        return RaftCodec.INSTANCE;
    }

    @Override
    public Replica<RaftMessage> open(ReplicaContext context, RecoveredState recovered) {
        return context.policy().has(Trait.IN_MEMORY)
                ? new MemoryReplica(new MemoryState(context, recovered), recovered)
                : new RaftReplica(context, recovered);
    }

    @Override
    public GroupInvariants<RaftMessage> groupInvariants() {
        return new HistoryInvariants();
    }

    @Override
    public List<CoverageMark> marks() {
        return RaftMark.all();
    }
}
