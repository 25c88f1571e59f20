package io.capstan.sim.swarm;

import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Guarantees;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.node.Protocols;
import io.capstan.recording.scenario.SampleOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A registered protocol as the simulator sees it: only what it declares.
public record SimulatedProtocol(ReplicationProtocol<?> declared) {
    /// Throws [IllegalArgumentException] if there is none of this name.
    public static SimulatedProtocol named(String name) {
        return new SimulatedProtocol(
                Protocols.named(name)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "there is no protocol '"
                                                + name
                                                + "'; there are "
                                                + Protocols.names())));
    }

    public static List<SimulatedProtocol> all() {
        return Protocols.ALL.stream().map(SimulatedProtocol::new).toList();
    }

    public String name() {
        return declared.name();
    }

    /// Each declared policy once.
    public List<String> policies() {
        return declared.simulatedPolicies().stream().distinct().toList();
    }

    /// A table of one shard with these options.
    public TableSpec table(String options) {
        return new TableSpec("t", 1, declared.rules().defaultReplicas())
                .withPolicy(name(), SampleOptions.parse(options));
    }

    /// Whether its first policy has the trait.
    public boolean has(Trait trait) {
        return table(policies().getFirst()).has(trait);
    }

    /// Of the policies whose guarantees differ only in numbers, the first.
    public List<String> policiesWithDistinctGuarantees() {
        Map<List<Object>, String> kinds = new LinkedHashMap<>();
        for (String options : policies()) {
            TableSpec table = table(options);
            Guarantees promised = table.guarantees();
            boolean leaderAlone = table.has(Trait.LEADER) && promised.writeQuorum() == 1;
            kinds.putIfAbsent(
                    List.of(promised.levels(), promised.readsMeetWrites(), leaderAlone), options);
        }
        return List.copyOf(kinds.values());
    }

    /// The name with the options, as a heading.
    public String title(String options) {
        return options.isEmpty() ? name() : name() + ", " + options.replace(',', ' ');
    }
}
