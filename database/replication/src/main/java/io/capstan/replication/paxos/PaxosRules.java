package io.capstan.replication.paxos;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.OptionValues;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.policy.ProtocolOption;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.policy.ProtocolSettings;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The options and guarantees of `replication=paxos`.
final class PaxosRules implements ProtocolRules {
    private static final String PHASE_ONE = "phase_one_quorum";
    private static final String PHASE_TWO = "phase_two_quorum";
    private static final String COLUMNS = "grid_columns";
    private static final String MAJORITY = "majority";
    private static final String AUTO = "auto";
    private static final String WHY_FIXED =
            "a new leader finds the acknowledged writes by the quorums that chose them";

    @Override
    public String name() {
        return "paxos";
    }

    @Override
    public List<ProtocolOption> options() {
        return List.of(
                new ProtocolOption(
                        PHASE_ONE,
                        "N",
                        "Replicas that elect a leader: a number, majority, or auto for the fewest that meet every phase-two quorum (default: auto)."),
                new ProtocolOption(
                                PHASE_TWO,
                                "N",
                                "Replicas that hold a write before it is acknowledged: a number or majority (default: majority, or the fewest that meet a given phase one).")
                        .fixed(WHY_FIXED),
                new ProtocolOption(
                                COLUMNS,
                                "N",
                                "Arranges the replicas in a grid. One whole column acknowledges a write; an election also needs one replica of every column.")
                        .fixed(WHY_FIXED));
    }

    @Override
    public ProtocolSettings parse(OptionValues given, int replicas) {
        Map<String, String> options = new TreeMap<>();
        if (valueOf(given, COLUMNS).isPresent()) options.put(COLUMNS, parseGrid(given, replicas));
        else options.putAll(parseSizes(given, replicas));
        return new ProtocolSettings(Trait.ofConsensusLog(), options, Consistency.LINEARIZABLE);
    }

    /// A refused `table alter` calls an option that a table does not have `off`.
    private static Optional<String> valueOf(OptionValues given, String key) {
        return given.value(key).filter(value -> !value.equals("off"));
    }

    private static String parseGrid(OptionValues given, int replicas) {
        for (String size : List.of(PHASE_ONE, PHASE_TWO))
            if (valueOf(given, size).isPresent())
                throw given.refusal(
                        "a grid has its own quorums, so "
                                + size
                                + " cannot be given with "
                                + COLUMNS,
                        size + "=off");
        int columns = given.number(COLUMNS, 2, 2, PolicyOptions.MAX_REPLICAS / 2);
        if (replicas > 1 && !new QuorumSystem.Grid(columns).fits(replicas))
            throw given.refusal(
                    "replicas="
                            + replicas
                            + " do not fill two or more rows of "
                            + columns
                            + " columns",
                    "replicas=" + Math.max(2, replicas / columns) * columns);
        return Integer.toString(columns);
    }

    /// Refusals advise only what `table alter` can change, too: `replicas` and phase one.
    private static Map<String, String> parseSizes(OptionValues given, int replicas) {
        String one =
                size(
                        given,
                        PHASE_ONE,
                        replicas,
                        replicas == 1 ? PolicyOptions.MAX_REPLICAS : replicas);
        String two = size(given, PHASE_TWO, replicas, PolicyOptions.MAX_REPLICAS);
        if (two.equals(AUTO)) two = fewestToMeet(one, replicas);
        // One replica decides alone. `capstan recover` leaves one, and the options apply again
        // later.
        if (replicas > 1 && sizeOf(two) > replicas)
            throw given.refusal(
                    PHASE_TWO + "=" + two + " needs more replicas than " + replicas,
                    "replicas=" + two);
        var sizes = new QuorumSystem.Sizes(sizeOf(one), sizeOf(two));
        int least = sizes.phaseOneSize(replicas);
        if (!one.equals(AUTO) && QuorumSystem.Sizes.resolve(sizes.one(), replicas) < least)
            throw given.refusal(
                    PHASE_ONE
                            + "="
                            + one
                            + " and "
                            + PHASE_TWO
                            + "="
                            + two
                            + " need not share one of "
                            + replicas
                            + " replicas, so a new leader could miss acknowledged writes",
                    PHASE_ONE + "=" + least);
        if (two.equals(MAJORITY)) given.noteEvenReplicas(replicas);
        if (replicas > 1 && sizes.phaseTwoSize(replicas) == 1)
            given.note(
                    "a write is acknowledged by the leader alone, and is lost with the leader's disk");
        Map<String, String> options = new TreeMap<>();
        options.put(PHASE_ONE, one);
        options.put(PHASE_TWO, two);
        return options;
    }

    /// Phase two is settled when the table is created. If it followed phase one, a shard with a
    /// voter less would acknowledge writes with a copy less.
    private static String fewestToMeet(String one, int replicas) {
        if (one.equals(AUTO)) return MAJORITY;
        int fewest = replicas - QuorumSystem.Sizes.resolve(sizeOf(one), replicas) + 1;
        return fewest == replicas / 2 + 1 ? MAJORITY : Integer.toString(fewest);
    }

    private static String size(OptionValues given, String key, int replicas, int most) {
        String text = valueOf(given, key).orElse(AUTO);
        if (text.matches("-?\\d+")) return Integer.toString(given.number(key, replicas, 1, most));
        if (text.equals(AUTO) || text.equals(MAJORITY)) return text;
        throw given.refusal(
                key + " cannot be '" + text + "'; it is a number, majority or auto",
                key + "=" + (text.equals("all") ? Integer.toString(replicas) : MAJORITY));
    }

    private static int sizeOf(String text) {
        if (text.equals(AUTO)) return QuorumSystem.Sizes.AUTO;
        return text.equals(MAJORITY) ? QuorumSystem.Sizes.MAJORITY : Integer.parseInt(text);
    }

    static QuorumSystem quorumsOf(TablePolicy policy) {
        Map<String, String> options = TableProtocol.of(policy).options();
        String columns = options.get(COLUMNS);
        if (columns != null) return new QuorumSystem.Grid(Integer.parseInt(columns));
        return new QuorumSystem.Sizes(
                sizeOf(options.getOrDefault(PHASE_ONE, AUTO)),
                sizeOf(options.getOrDefault(PHASE_TWO, MAJORITY)));
    }

    @Override
    public Guarantees guarantees(TablePolicy policy) {
        int replicas = policy.replicas();
        return switch (effectiveQuorums(policy)) {
            case QuorumSystem.Sizes sizes ->
                    Guarantees.ofLog(
                            this,
                            policy,
                            sizes.phaseTwoSize(replicas),
                            replicas - neededToLead(sizes, replicas));
            case QuorumSystem.Grid(int columns) ->
                    Guarantees.ofLog(
                            this,
                            policy,
                            replicas / columns,
                            Math.min(replicas / columns, columns) - 1);
        };
    }

    private static QuorumSystem effectiveQuorums(TablePolicy policy) {
        return policy.replicas() == 1 ? QuorumSystem.Sizes.MAJORITIES : quorumsOf(policy);
    }

    private static int neededToLead(QuorumSystem.Sizes sizes, int replicas) {
        return Math.max(sizes.phaseOneSize(replicas), sizes.phaseTwoSize(replicas));
    }

    @Override
    public CardText card(Guarantees guarantees) {
        CardText text = CardText.ofLog(guarantees);
        int replicas = guarantees.policy().replicas();
        int writers = guarantees.writeQuorum();
        return switch (effectiveQuorums(guarantees.policy())) {
            case QuorumSystem.Sizes sizes when neededToLead(sizes, replicas) == writers -> text;
            case QuorumSystem.Sizes sizes ->
                    text.withHead(text.head() + ", election " + neededToLead(sizes, replicas))
                            .withPartition(
                                    partitionLine(
                                            writers + " of " + replicas + " replicas",
                                            neededToLead(sizes, replicas) + " replicas"));
            case QuorumSystem.Grid(int columns) ->
                    text.withHead(
                                    "paxos N="
                                            + replicas
                                            + ", grid of "
                                            + columns
                                            + " columns of "
                                            + writers)
                            .withPartition(
                                    partitionLine(
                                            "a whole column",
                                            "a whole column and one replica of every other"))
                            .withNormally(
                                    "a write is acknowledged once a whole column holds it durably"
                                            + text.normally()
                                                    .substring(text.normally().indexOf(';')));
        };
    }

    private static String partitionLine(String toGoOn, String toElect) {
        return "the leader continues with "
                + toGoOn
                + "; a new one needs "
                + toElect
                + "; other sides refuse writes and linearizable reads";
    }

    /// A committed slot may be in no survivor's log, but among its detached slots.
    @Override
    public boolean keepsWritesInNewestLog() {
        return false;
    }

    @Override
    public boolean serves(TablePolicy policy, ShardDescriptor shard, Predicate<NodeId> up) {
        return quorumsOf(policy)
                .toLead(shard.configuration())
                .isMetBy(replica -> shard.nodeOf(replica).filter(up).isPresent());
    }
}
