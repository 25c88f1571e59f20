package io.capstan.replication.paxos;

import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.wire.Codec;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.replication.log.TermMessage;
import java.util.List;

/// Multi-Paxos with flexible quorums. See the package's documentation.
public final class PaxosProtocol implements ReplicationProtocol<TermMessage> {
    @Override
    public ProtocolRules rules() {
        return new PaxosRules();
    }

    @Override
    public Codec<TermMessage> codec() {
        return PaxosCodec.INSTANCE;
    }

    @Override
    public Replica<TermMessage> open(ReplicaContext context, RecoveredState recovered) {
        return new PaxosReplica(context, recovered);
    }

    @Override
    public GroupInvariants<TermMessage> groupInvariants() {
        return new PaxosGroupInvariants();
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(PaxosMark.values());
    }

    @Override
    public boolean acceptsOutOfOrder() {
        return true;
    }

    @Override
    public List<String> simulatedPolicies() {
        return List.of(
                "",
                "replicas=4,phase_two_quorum=2",
                "replicas=5,phase_one_quorum=4,phase_two_quorum=2",
                "replicas=4,grid_columns=2");
    }
}
