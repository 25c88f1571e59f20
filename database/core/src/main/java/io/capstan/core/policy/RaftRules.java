package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import java.util.List;
import java.util.TreeMap;

/// The rules of `replication=raft`. They are not in the protocol's package, because the public API
/// checks such policies without a node.
public record RaftRules() implements ProtocolRules {
    public static final RaftRules INSTANCE = new RaftRules();

    @Override
    public String name() {
        return "raft";
    }

    @Override
    public List<ProtocolOption> options() {
        return List.of();
    }

    @Override
    public ProtocolSettings parse(OptionValues given, int replicas) {
        given.noteEvenReplicas(replicas);
        return new ProtocolSettings(
                Trait.ofConsensusLog(), new TreeMap<>(), Consistency.LINEARIZABLE);
    }

    @Override
    public Guarantees guarantees(TablePolicy policy) {
        int majority = policy.replicas() / 2 + 1;
        return Guarantees.ofLog(this, policy, majority, policy.replicas() - majority);
    }

    @Override
    public boolean keepsWritesInNewestLog() {
        return true;
    }
}
