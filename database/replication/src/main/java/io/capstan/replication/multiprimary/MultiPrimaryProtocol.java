package io.capstan.replication.multiprimary;

import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.wire.Codec;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.kernel.trace.CoverageMark;
import java.util.List;

/// Replication in which every replica accepts writes by itself. See the package's documentation.
public final class MultiPrimaryProtocol implements ReplicationProtocol<MultiPrimaryMessage> {
    @Override
    public ProtocolRules rules() {
        return new MultiPrimaryRules();
    }

    @Override
    public Codec<MultiPrimaryMessage> codec() {
        return MultiPrimaryCodec.INSTANCE;
    }

    @Override
    public Replica<MultiPrimaryMessage> open(ReplicaContext context, RecoveredState recovered) {
        return new MultiPrimaryReplica(context, recovered);
    }

    @Override
    public GroupInvariants<MultiPrimaryMessage> groupInvariants() {
        return new MultiPrimaryGroupInvariants();
    }

    @Override
    public List<String> simulatedPolicies() {
        return List.of(
                "conflict=lww",
                "conflict=lww,version_age=5s",
                "conflict=lww,version_age=5s,ttl=3s",
                "conflict=siblings",
                "conflict=siblings,version_age=5s");
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(MultiPrimaryMark.values());
    }
}
