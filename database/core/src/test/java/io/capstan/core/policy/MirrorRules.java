package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A protocol for tests. With `ack=later` it has neither transactions nor linearizable reads.
record MirrorRules() implements ProtocolRules {
    @Override
    public String name() {
        return "mirror";
    }

    @Override
    public List<ProtocolOption> options() {
        return List.of(
                new ProtocolOption("ack", "WHEN", "now or later."),
                new ProtocolOption("copies", "N", "How many hold a write."),
                new ProtocolOption("log", "HOW", "on or off.").fixed("it decides what is stored"));
    }

    @Override
    public ProtocolSettings parse(OptionValues given, int replicas) {
        Map<String, String> own = new TreeMap<>();
        own.put("ack", given.oneOf("ack", "now", List.of("now", "later")));
        own.put("copies", Integer.toString(given.number("copies", 2, 1, replicas)));
        if (given.isOn("log")) own.put("log", "on");
        return own.containsValue("now")
                ? new ProtocolSettings(Trait.ofConsensusLog(), own, Consistency.LINEARIZABLE)
                : new ProtocolSettings(
                        Trait.setOf(Trait.ONE_ORDER, Trait.LEADER), own, Consistency.EVENTUAL);
    }

    @Override
    public Guarantees guarantees(TablePolicy policy) {
        int copies = Integer.parseInt(policy.protocolOptions().getOrDefault("copies", ""));
        return policy.has(Trait.TRANSACTIONS)
                ? Guarantees.ofLog(this, policy, copies, copies - 1)
                : Guarantees.ofLog(this, policy, copies, copies - 1, List.of(Consistency.EVENTUAL));
    }

    @Override
    public CardText card(Guarantees guarantees) {
        return CardText.ofLog(guarantees).with("trusted", "the catalog");
    }
}
