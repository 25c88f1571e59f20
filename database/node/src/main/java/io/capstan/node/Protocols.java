package io.capstan.node;

import io.capstan.core.protocol.ReplicationProtocol;
import io.capstan.replication.quorum.QuorumProtocol;
import io.capstan.replication.raft.RaftProtocol;
import java.util.List;
import java.util.Optional;

/// Every replication protocol that a table can choose, by the name in its policy. An entry here is
/// not enough for a new one: `PolicyOptions`, `Guarantees` and others also know each protocol.
public final class Protocols {
    public static final List<ReplicationProtocol<?>> ALL =
            List.of(new RaftProtocol(), new QuorumProtocol());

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
