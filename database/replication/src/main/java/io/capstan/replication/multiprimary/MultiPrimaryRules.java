package io.capstan.replication.multiprimary;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.OptionValues;
import io.capstan.core.policy.ProtocolOption;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.policy.ProtocolSettings;
import io.capstan.core.policy.QuorumOptions;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.members.MembershipTransition;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The options and guarantees of `replication=multi_primary`.
record MultiPrimaryRules() implements ProtocolRules {
    private static final List<Consistency> LEVELS =
            List.of(
                    Consistency.CAUSAL,
                    new Consistency.Bounded(Duration.ZERO),
                    Consistency.READ_YOUR_WRITES,
                    Consistency.MONOTONIC_READS,
                    Consistency.EVENTUAL);

    @Override
    public String name() {
        return "multi_primary";
    }

    @Override
    public List<ProtocolOption> options() {
        return List.of(QuorumOptions.CONFLICT, QuorumOptions.TTL);
    }

    @Override
    public ProtocolSettings parse(OptionValues given, int replicas) {
        QuorumPolicy merging =
                new QuorumPolicy(
                        ReplicaCount.ONE,
                        ReplicaCount.ONE,
                        QuorumOptions.conflict(given),
                        QuorumOptions.ttl(given));
        SortedMap<String, String> options = new TreeMap<>();
        options.put("conflict", merging.conflict().optionValue());
        if (!merging.ttl().isZero()) options.put("ttl", Durations.format(merging.ttl()));
        // With `causal`, a session that also uses other tables could not read while a replica is
        // down. Nearly every application does, and SQL always.
        return new ProtocolSettings(
                EnumSet.of(Trait.REQUEST_QUORUMS),
                options,
                Consistency.READ_YOUR_WRITES,
                Optional.of(merging));
    }

    @Override
    public Guarantees guarantees(TablePolicy policy) {
        int others = policy.replicas() - 1;
        boolean needsOthers = policy.consistency() instanceof Consistency.Bounded && others > 0;
        return new Guarantees(
                this,
                policy,
                1,
                1,
                others,
                others,
                LEVELS,
                needsOthers
                        ? Guarantees.PacelcChoice.CONSISTENCY
                        : Guarantees.PacelcChoice.AVAILABILITY,
                Guarantees.PacelcChoice.LATENCY);
    }

    @Override
    public CardText card(Guarantees guarantees) {
        TablePolicy policy = guarantees.policy();
        QuorumPolicy merging = policy.quorum().orElseThrow();
        String ttl =
                merging.ttl().isZero() ? "" : ", values live " + Durations.format(merging.ttl());
        return new CardText(
                        "multi_primary N="
                                + policy.replicas()
                                + ", conflict="
                                + merging.conflict().optionValue()
                                + ttl,
                        policy.consistency()
                                + " by default; any level up to causal and bounded, never linearizable",
                        guarantees.writeFaultTolerance()
                                + " of "
                                + policy.replicas()
                                + " replicas down, for reads and writes",
                        "accepts writes on every side that holds a replica; "
                                + concurrentWrites(merging.conflict()),
                        "answers after 1 replica: lowest latency, stale reads possible",
                        CardText.NO_TRANSACTIONS)
                .with(
                        "causal",
                        "answered on every side that has the session's causes; needs all replicas once the session has used other protocols")
                .with(
                        "loses",
                        "acknowledged writes that a replica has not passed on when its disk is lost");
    }

    private static String concurrentWrites(ConflictRule conflict) {
        return switch (conflict) {
            case CELLS -> "of two concurrent writes to one cell one is LOST";
            case LWW -> "of two concurrent writes to one row one is LOST";
            case SIBLINGS ->
                    "concurrent writes to one row are both kept until a client merges them";
            case CRDT ->
                    "concurrent updates of one row are merged, a register keeps the later; while a replica is away, a key takes about 1,000,000 updates of new clients";
        };
    }

    @Override
    public String readers(Consistency level) {
        return switch (level) {
            case Consistency.Linearizable _ -> "none";
            case Consistency.Bounded _ ->
                    "any replica that has heard from all others within the bound";
            case Consistency.Causal _ ->
                    "any replica that holds what the session has seen, and its causes";
            case Consistency.ReadYourWrites _, Consistency.MonotonicReads _ ->
                    "any replica that holds what the session has seen";
            case Consistency.Eventual _ -> "any replica";
        };
    }

    @Override
    public boolean serves(TablePolicy policy, ShardDescriptor shard, Predicate<NodeId> up) {
        return MembershipTransition.caughtUpReplicas(shard).stream()
                .anyMatch(replica -> shard.nodeOf(replica).filter(up).isPresent());
    }
}
