package io.capstan.replication.primarybackup;

import io.capstan.core.actor.Replica;
import io.capstan.core.log.RecoveredState;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.protocol.GroupInvariants;
import io.capstan.core.protocol.ReplicaContext;
import io.capstan.core.protocol.ReplicationProtocol;
import io.capstan.core.trace.CoverageMark;
import io.capstan.core.wire.Codec;
import java.util.List;

/// Primary-backup replication. See the package's documentation.
public final class PrimaryBackupProtocol implements ReplicationProtocol<PrimaryBackupMessage> {
    @Override
    public ProtocolRules rules() {
        return PrimaryBackupRules.INSTANCE;
    }

    @Override
    public Codec<PrimaryBackupMessage> codec() {
        return PrimaryBackupCodec.INSTANCE;
    }

    @Override
    public Replica<PrimaryBackupMessage> open(ReplicaContext context, RecoveredState recovered) {
        return new PrimaryBackupReplica(context, recovered);
    }

    @Override
    public GroupInvariants<PrimaryBackupMessage> groupInvariants() {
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
