package io.capstan.replication.pbft;

import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.Codec;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.replication.pbft.message.PbftCodec;
import io.capstan.replication.pbft.message.PbftMessage;
import java.util.List;
import java.util.function.Supplier;

/// Practical Byzantine Fault Tolerance. See the package's documentation.
public final class PbftProtocol implements ReplicationProtocol<PbftMessage> {
    @Override
    public ProtocolRules rules() {
        return PbftRules.INSTANCE;
    }

    @Override
    public Codec<PbftMessage> codec() {
        return PbftCodec.INSTANCE;
    }

    @Override
    public Replica<PbftMessage> open(ReplicaContext context, RecoveredState recovered) {
        return new PbftReplica(context, recovered);
    }

    @Override
    public GroupInvariants<PbftMessage> groupInvariants() {
        return new PbftGroupInvariants();
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(PbftMark.values());
    }

    /// One batch changes all members at once, so no configuration is ever joint.
    @Override
    public List<String> untoleratedFaults() {
        return List.of("partition-joint-config");
    }

    @Override
    public List<String> simulatedPolicies() {
        return List.of("replicas=4", "replicas=7");
    }

    /// Seven replicas are slow to simulate, so the size of the cluster decides.
    @Override
    public Supplier<String> policyGenerator(Randomness run) {
        return () -> "";
    }
}
