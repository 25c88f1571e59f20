package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import java.util.EnumSet;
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
        return MemoryOptions.DECLARED;
    }

    @Override
    public ProtocolSettings parse(OptionValues given, int replicas) {
        given.noteEvenReplicas(replicas);
        EnumSet<Trait> traits = Trait.ofConsensusLog();
        if (!MemoryOptions.isWanted(given)) {
            MemoryOptions.requireAbsent(given);
            return new ProtocolSettings(traits, new TreeMap<>(), Consistency.LINEARIZABLE);
        }
        traits.removeAll(List.of(Trait.TRANSACTIONS, Trait.SPLITS));
        traits.add(Trait.IN_MEMORY);
        return new ProtocolSettings(traits, MemoryOptions.parse(given), Consistency.LINEARIZABLE);
    }

    @Override
    public void check(TablePolicy policy, OptionValues given) {
        if (policy.has(Trait.IN_MEMORY)) MemoryOptions.check(policy, given);
    }

    @Override
    public CardText card(Guarantees guarantees) {
        return guarantees.policy().has(Trait.IN_MEMORY)
                ? MemoryOptions.card(guarantees)
                : CardText.ofLog(guarantees);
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
