package io.capstan.replication.primarybackup;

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

/// Primary-backup replication. See the package's documentation.
public final class PrimaryBackupProtocol implements ReplicationProtocol<TermMessage> {
    @Override
    public ProtocolRules rules() {
        return PrimaryBackupRules.INSTANCE;
    }

    @Override
    public Codec<TermMessage> codec() {
        return PrimaryBackupCodec.INSTANCE;
    }

    @Override
    public Replica<TermMessage> open(ReplicaContext context, RecoveredState recovered) {
        return new PrimaryBackupReplica(context, recovered);
    }

    @Override
    public GroupInvariants<TermMessage> groupInvariants() {
        return new PrimaryBackupInvariants();
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(PrimaryBackupMark.values());
    }

    @Override
    public List<String> simulatedPolicies() {
        return List.of(
                "ack=sync",
                "ack=sync,min_in_sync=1",
                "ack=sync,replicas=2,min_in_sync=1",
                "ack=semi_sync",
                "ack=async");
    }
}
