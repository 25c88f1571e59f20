package io.capstan.replication.raft;

import io.capstan.core.consistency.TableProtocol;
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
import io.capstan.replication.log.TermMessage;
import java.util.List;

/// Raft, complete. See the package's documentation.
public final class RaftProtocol implements ReplicationProtocol<TermMessage> {
    @Override
    public ProtocolRules rules() {
        return RaftRules.INSTANCE;
    }

    @Override
    public Codec<TermMessage> codec() {
        return RaftCodec.INSTANCE;
    }

    @Override
    public Replica<TermMessage> open(ReplicaContext context, RecoveredState recovered) {
        return TableProtocol.of(context.policy()).has(Trait.IN_MEMORY)
                ? new MemoryReplica(new MemoryState(context, recovered), recovered)
                : new RaftReplica(context, recovered);
    }

    @Override
    public GroupInvariants<TermMessage> groupInvariants() {
        return new HistoryInvariants();
    }

    @Override
    public List<CoverageMark> marks() {
        return RaftMark.all();
    }
}
