package io.capstan.replication.quorum;

import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.policy.QuorumRules;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.Codec;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.replication.quorum.handoff.SpareReplica;
import io.capstan.replication.quorum.message.QuorumCodec;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.QuorumMark;
import java.util.List;
import java.util.function.Supplier;

/// Leaderless replication by quorums. See the package's documentation.
public final class QuorumProtocol implements ReplicationProtocol<QuorumMessage> {
    @Override
    public ProtocolRules rules() {
        return QuorumRules.INSTANCE;
    }

    @Override
    public Codec<QuorumMessage> codec() {
        return QuorumCodec.INSTANCE;
    }

    /// A replica never changes between being a spare and holding rows.
    @Override
    public Replica<QuorumMessage> open(ReplicaContext context, RecoveredState recovered) {
        boolean spare = recovered.descriptor().configuration().isSpare(context.self());
        return spare ? new SpareReplica(context, recovered) : new QuorumReplica(context, recovered);
    }

    @Override
    public GroupInvariants<QuorumMessage> groupInvariants() {
        return new QuorumGroupInvariants();
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(QuorumMark.values());
    }

    @Override
    public List<String> simulatedPolicies() {
        return SimulatedQuorumPolicies.all();
    }

    @Override
    public Supplier<String> policyGenerator(Randomness run) {
        return new SimulatedQuorumPolicies(run);
    }
}
