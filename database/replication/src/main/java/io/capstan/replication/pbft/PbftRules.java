package io.capstan.replication.pbft;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.OptionValues;
import io.capstan.core.policy.ProtocolOption;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.policy.ProtocolSettings;
import io.capstan.core.shard.ShardDescriptor;
import java.util.EnumSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The options, traits and guarantees of tables with `replication=pbft`.
final class PbftRules implements ProtocolRules {
    static final PbftRules INSTANCE = new PbftRules();

    /// A third liar would need more replicas than any table may have.
    private static final int MAX_FAULTS = 2;

    private static final List<Consistency> LEVELS =
            List.of(
                    Consistency.LINEARIZABLE,
                    Consistency.CAUSAL,
                    Consistency.READ_YOUR_WRITES,
                    Consistency.MONOTONIC_READS,
                    Consistency.EVENTUAL);

    private PbftRules() {}

    @Override
    public String name() {
        return "pbft";
    }

    @Override
    public List<ProtocolOption> options() {
        return List.of();
    }

    @Override
    public int defaultReplicas() {
        return Members.MIN_VOTERS;
    }

    @Override
    public ProtocolSettings parse(OptionValues given, int replicas) {
        int nearest = 3 * Math.clamp(replicas / 3, 1, MAX_FAULTS) + 1;
        if (replicas != nearest)
            throw given.refusal(
                    "replication=pbft needs 3f+1 replicas to tolerate f liars: 4 or 7, not "
                            + replicas,
                    "replicas=" + nearest);
        return new ProtocolSettings(
                EnumSet.of(
                        Trait.ONE_ORDER,
                        Trait.LEADER,
                        Trait.LEADER_TRANSFER,
                        Trait.LEADER_CHANGES_MEMBERS,
                        Trait.BYZANTINE),
                new TreeMap<>(),
                Consistency.LINEARIZABLE);
    }

    @Override
    public Guarantees guarantees(TablePolicy policy) {
        int faults = Members.faults(policy.replicas());
        Guarantees ofLog =
                Guarantees.ofLog(this, policy, Members.quorum(policy.replicas()), faults, LEVELS);
        return new Guarantees(
                this,
                policy,
                ofLog.writeQuorum(),
                faults + 1,
                faults,
                policy.replicas() - faults - 1,
                LEVELS,
                ofLog.duringPartition(),
                ofLog.withoutPartition());
    }

    @Override
    public CardText card(Guarantees guarantees) {
        int replicas = guarantees.policy().replicas();
        int faults = guarantees.writeFaultTolerance();
        int quorum = guarantees.writeQuorum();
        int answers = guarantees.readQuorum();
        return CardText.ofLog(guarantees)
                .withHead("pbft N=" + replicas + " f=" + faults + ", quorum " + quorum)
                .withReads(
                        guarantees.policy().consistency()
                                + ", from "
                                + answers
                                + " equal answers; linearizable reads are ordered like writes; bounded is refused")
                .withSurvives(faults + " of " + replicas + " replicas down or lying")
                .withPartition(
                        "only a side with "
                                + quorum
                                + " replicas writes; eventual reads need "
                                + answers)
                .withNormally(
                        "a write takes four rounds among "
                                + quorum
                                + " replicas, and "
                                + answers
                                + " equal answers")
                .withTransaction("refused: their coordinator would have to be trusted")
                .with(
                        "trusts",
                        "every node as a writer and as the source of the catalog; the connected node for answers too, unless a Java client has "
                                + quorum
                                + " addresses");
    }

    @Override
    public String readers(Consistency level) {
        return switch (level) {
            case Consistency.Linearizable _, Consistency.Bounded _ ->
                    "f+1 equal answers, ordered like a write";
            case Consistency.Causal _, Consistency.ReadYourWrites _, Consistency.MonotonicReads _ ->
                    "f+1 equal answers at or past the session's position";
            case Consistency.Eventual _ -> "f+1 equal answers";
        };
    }

    @Override
    public boolean serves(TablePolicy policy, ShardDescriptor shard, Predicate<NodeId> up) {
        Members members = Members.of(shard);
        return members.voters().stream().map(members::nodeOf).filter(up).count()
                >= members.quorum();
    }
}
