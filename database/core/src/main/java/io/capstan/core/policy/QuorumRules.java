package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The rules of `replication=quorum`. They are not in the protocol's package, because the public
/// API checks such policies without a node.
public record QuorumRules() implements ProtocolRules {
    public static final QuorumRules INSTANCE = new QuorumRules();

    @Override
    public String name() {
        return "quorum";
    }

    @Override
    public List<ProtocolOption> options() {
        return QuorumOptions.ALL;
    }

    @Override
    public ProtocolSettings parse(OptionValues given, int replicas) {
        QuorumPolicy quorum = new QuorumOptions(given, replicas).parse();
        if (quorum.sloppy() && quorum.writeQuorum().resolve(replicas) == 1)
            given.note(
                    "sloppy=on has no effect with write_quorum=one: the single replica that holds"
                            + " a write is its coordinator, never a spare");
        return new ProtocolSettings(
                Trait.setOf(Trait.REQUEST_QUORUMS),
                new TreeMap<>(),
                quorum.conditional() ? Consistency.LINEARIZABLE : Consistency.EVENTUAL,
                Optional.of(quorum));
    }

    @Override
    public void check(TablePolicy policy, OptionValues given) {
        LinearizableOptions.check(policy, policy.quorum().orElseThrow());
    }

    @Override
    public Guarantees guarantees(TablePolicy policy) {
        return QuorumGuarantees.of(policy);
    }

    @Override
    public CardText card(Guarantees guarantees) {
        QuorumPolicy quorum = guarantees.policy().quorum().orElseThrow();
        QuorumSizes sizes = new QuorumSizes(guarantees.policy());
        if (sizes.supportsLinearizable()) return new LinearizableGuaranteeText(guarantees).text();
        return sizes.hasLocalQuorum()
                ? new LocalGuaranteeText(guarantees, quorum).text()
                : new QuorumGuaranteeText(guarantees, quorum).text();
    }

    @Override
    public String readers(Consistency level) {
        return LevelReplicas.describeQuorum(level);
    }

    @Override
    public Optional<PolicyCheck.Refused> refusalToAlter(TablePolicy from, TablePolicy to) {
        if (from.has(Trait.LINEARIZABLE) == to.has(Trait.LINEARIZABLE)) return Optional.empty();
        return Optional.of(
                new PolicyCheck.Refused(
                        AlterRules.withAdvice(
                                "the consistency of a quorum table cannot change to or from"
                                        + " linearizable: that level needs another kind of write",
                                AlterRules.RESTORE),
                        "consistency=" + from.consistency()));
    }
}
