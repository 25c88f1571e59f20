package io.capstan.kafka.store;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.node.Protocols;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks a topic's configs, and derives the options of its table from them.
public final class TopicPolicy {
    /// A config `capstan.OPTION` gives an option of `capstan table create`.
    public static final String OPTION_PREFIX = "capstan.";

    private static final int MAX_VALUE_LENGTH = 4_096;

    private static final String MIN_IN_SYNC = "min_in_sync";

    /// Other values would lose records.
    private static final List<String> FIXED_OPTIONS =
            List.of("partitioning", "ttl", "durability", "type");

    private static final List<String> PLACEMENT_OPTIONS =
            List.of(Placement.PLACES, Placement.LEADER_PREFERENCE);

    private TopicPolicy() {}

    public static List<TopicDefinition.Config> normalize(SortedMap<String, String> configs) {
        return configs.entrySet().stream()
                .map(each ->
                        new TopicDefinition.Config(
                                each.getKey(), normalize(each.getKey(), each.getValue())))
                .toList();
    }

    private static String normalize(String key, String value) {
        if (value.length() > MAX_VALUE_LENGTH)
            throw Code.INVALID_CONFIG.because(
                    "a config has at most " + MAX_VALUE_LENGTH + " characters");
        if (key.startsWith(OPTION_PREFIX)) return value.strip();
        return TopicConfig.named(key)
                .orElseThrow(() -> Code.INVALID_CONFIG.because("Unknown topic config name: " + key))
                .normalize(value);
    }

    private static SortedMap<String, String> givenOptions(TopicDefinition topic) {
        SortedMap<String, String> options = new TreeMap<>();
        for (TopicDefinition.Config each : topic.configs())
            if (each.name().startsWith(OPTION_PREFIX))
                options.put(each.name().substring(OPTION_PREFIX.length()), each.value());
        return options;
    }

    /// `nodes` is how many can take replicas.
    static SortedMap<String, String> options(TopicDefinition topic, int nodes) {
        SortedMap<String, String> options = givenOptions(topic);
        options.put("partitioning", "prefix");
        if (topic.replicas() > 0)
            options.putIfAbsent("replicas", Integer.toString(topic.replicas()));
        // A power of two gives each shard as many partitions. Shards split when they grow.
        options.putIfAbsent(
                "shards",
                Integer.toString(
                        Integer.highestOneBit(2 * Math.min(topic.partitions(), nodes) - 1)));
        int replicas =
                topic.replicas() > 0
                        ? topic.replicas()
                        : Math.min(nodes, TablePolicy.DEFAULT.replicas());
        long inSync = Math.min(replicas, topic.number(TopicConfig.MIN_INSYNC_REPLICAS));
        if (inSync > replicas / 2 + 1 && !options.containsKey("replication")) {
            options.put("replication", inSyncProtocol());
            options.putIfAbsent(MIN_IN_SYNC, Long.toString(inSync));
        }
        return options;
    }

    /// The protocol that can wait for more than a majority of the replicas.
    private static String inSyncProtocol() {
        return Protocols.REGISTRY.withOption(MIN_IN_SYNC).getFirst().name();
    }

    /// Rejects a topic that cannot be created. Gives the policy of its table.
    public static TablePolicy checkNew(TopicDefinition topic, int nodes) {
        if (topic.replicas() > nodes)
            throw Code.INVALID_REPLICATION_FACTOR.because(
                    "a replication factor of "
                            + topic.replicas()
                            + " needs as many nodes, and the cluster has "
                            + nodes
                            + "; add nodes, or leave the factor out");
        for (String option : FIXED_OPTIONS)
            if (givenOptions(topic).containsKey(option))
                throw Code.INVALID_CONFIG.because(
                        "a topic cannot choose " + OPTION_PREFIX + option);
        SortedMap<String, String> options = options(topic, nodes);
        options.keySet().removeAll(PLACEMENT_OPTIONS);
        options.putIfAbsent(
                "replicas", Integer.toString(Math.min(nodes, TablePolicy.DEFAULT.replicas())));
        return switch (Protocols.REGISTRY.parse(options)) {
            case PolicyCheck.Refused refused -> throw Code.INVALID_CONFIG.because(refused.reason());
            case PolicyCheck.Accepted accepted -> check(topic, accepted.policy());
        };
    }

    /// Rejects a change that the topic's table cannot follow.
    public static void checkChange(Topic before, TopicDefinition after) {
        if (!givenOptions(before.definition()).equals(givenOptions(after)))
            throw Code.INVALID_CONFIG.because(
                    "the configs "
                            + OPTION_PREFIX
                            + "* are chosen with a new topic; change them with 'capstan table alter "
                            + before.table().name()
                            + "'");
        TablePolicy policy = before.table().policy();
        checkLags(after);
        // The table may have changed since, and that must not prevent other changes.
        long asked = inSyncOf(after, policy);
        long askedBefore = inSyncOf(before.definition(), policy);
        if (asked > askedBefore) checkInSync(after, policy);
        if (asked < askedBefore && copiesOf(policy) > Math.max(asked, policy.replicas() / 2 + 1))
            throw Code.INVALID_CONFIG.because(
                    "the topic's table would still wait for "
                            + copiesOf(policy)
                            + " replicas; first run 'capstan table alter "
                            + before.table().name()
                            + " --min-in-sync "
                            + Math.max(asked, policy.replicas() / 2 + 1)
                            + "'");
    }

    /// The configs as the table has them, which `capstan table alter` may have changed.
    public static TopicDefinition asInForce(TopicDefinition topic, TablePolicy policy) {
        SortedMap<String, String> inForce = new TreeMap<>();
        PolicyOptions.toOptions(policy)
                .forEach((option, value) -> inForce.put(OPTION_PREFIX + option, value));
        if (inSyncOf(topic, policy) > copiesOf(policy))
            inForce.put(TopicConfig.MIN_INSYNC_REPLICAS.key(), Integer.toString(copiesOf(policy)));
        return topic.revised(
                topic.partitions(),
                topic.configs().stream()
                        .map(each ->
                                new TopicDefinition.Config(
                                        each.name(),
                                        inForce.getOrDefault(each.name(), each.value())))
                        .toList());
    }

    /// Rejects a table that was there before its topic, and could not keep its records.
    static void checkExisting(TableEntry table) {
        if (!table.policy().has(Trait.TRANSACTIONS))
            throw occupied(table, table.policy().decisiveOption());
    }

    /// Rejects a new topic that asks for other options than its existing table has.
    static TopicDefinition checkFits(Topic topic) {
        TablePolicy policy = topic.table().policy();
        TopicDefinition asked = topic.definition();
        if (asked.replicas() > 0 && asked.replicas() != policy.replicas())
            throw occupied(topic.table(), "replicas=" + policy.replicas());
        if (!PolicyOptions.toOptions(policy).entrySet().containsAll(givenOptions(asked).entrySet()))
            throw occupied(topic.table(), "other options");
        checkInSync(asked, policy);
        return asked;
    }

    private static Rejection occupied(TableEntry table, String options) {
        return Code.INVALID_CONFIG.because(
                "the table "
                        + table.name()
                        + " exists already, with "
                        + options
                        + "; if you need none of its rows, run 'capstan table drop "
                        + table.name()
                        + "'");
    }

    private static TablePolicy check(TopicDefinition topic, TablePolicy policy) {
        if (!policy.runsPrograms())
            throw Code.INVALID_CONFIG.because(
                    "a table with "
                            + policy.decisiveOption()
                            + " cannot hold a topic; use "
                            + OPTION_PREFIX
                            + "replication=raft");
        checkLags(topic);
        checkInSync(topic, policy);
        return policy;
    }

    private static void checkLags(TopicDefinition topic) {
        if (topic.number(TopicConfig.MIN_COMPACTION_LAG_MS)
                > topic.number(TopicConfig.MAX_COMPACTION_LAG_MS))
            throw Code.INVALID_CONFIG.because(
                    "min.compaction.lag.ms must not exceed max.compaction.lag.ms");
    }

    private static long inSyncOf(TopicDefinition topic, TablePolicy policy) {
        return Math.min(topic.number(TopicConfig.MIN_INSYNC_REPLICAS), policy.replicas());
    }

    /// So many replicas have each acknowledged record.
    private static int copiesOf(TablePolicy policy) {
        return Optional.ofNullable(policy.protocolOptions().get(MIN_IN_SYNC))
                .map(Integer::valueOf)
                .orElse(policy.replicas() / 2 + 1);
    }

    private static void checkInSync(TopicDefinition topic, TablePolicy policy) {
        if (inSyncOf(topic, policy) > copiesOf(policy))
            throw Code.INVALID_CONFIG.because(
                    "the topic's table acknowledges with "
                            + copiesOf(policy)
                            + " replicas; for a higher min.insync.replicas it needs replication="
                            + inSyncProtocol()
                            + " and that min_in_sync");
    }
}
