package io.capstan.node;

import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.replication.multiprimary.MultiPrimaryProtocol;
import io.capstan.replication.paxos.PaxosProtocol;
import io.capstan.replication.pbft.PbftProtocol;
import io.capstan.replication.primarybackup.PrimaryBackupProtocol;
import io.capstan.replication.quorum.QuorumProtocol;
import io.capstan.replication.raft.RaftProtocol;
import java.util.List;
import java.util.Optional;

/// Every replication protocol that a table can choose. An entry in [#ALL] is all that a new one
/// needs outside its package.
public final class Protocols {
    public static final List<ReplicationProtocol<?>> ALL =
            List.of(
                    new RaftProtocol(),
                    new QuorumProtocol(),
                    new MultiPrimaryProtocol(),
                    new PaxosProtocol(),
                    new PrimaryBackupProtocol(),
                    new PbftProtocol());

    /// Their options and guarantees, for modules that cannot import the protocols.
    public static final ProtocolRegistry REGISTRY =
            new ProtocolRegistry(ALL.stream().map(ReplicationProtocol::rules).toList());

    private Protocols() {}

    public static Optional<ReplicationProtocol<?>> named(String name) {
        for (ReplicationProtocol<?> protocol : ALL)
            if (protocol.name().equals(name)) return Optional.of(protocol);
        return Optional.empty();
    }

    /// All names, ascending, for messages.
    public static List<String> names() {
        return ALL.stream().map(ReplicationProtocol::name).sorted().toList();
    }
}
