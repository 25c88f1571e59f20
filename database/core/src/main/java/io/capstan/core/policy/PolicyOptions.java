package io.capstan.core.policy;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts a table's policy from and to the `key=value` options that users write.
///
/// [Parsing][ProtocolRegistry#parse] the options that [#toOptions] returns gives the same policy.
public final class PolicyOptions {
    /// The most copies of a shard. Every copy makes every write more expensive.
    public static final int MAX_REPLICAS = 9;

    /// The most shards of one table. One command creates all rows of a table in the system table,
    /// and a command has at most [io.capstan.core.request.Command#MAX_PARTS] parts.
    public static final int MAX_SHARDS = 1000;

    /// Versions must stay readable for at least this long, so that a read at a closed timestamp
    /// finds them.
    public static final Duration MIN_VERSION_AGE = Duration.ofSeconds(1);

    public static final Duration MAX_VERSION_AGE = Duration.ofDays(7);

    /// The options that tables of every protocol have.
    static final List<String> COMMON =
            List.of(
                    "replication",
                    "replicas",
                    "shards",
                    "partitioning",
                    "version_age",
                    "consistency",
                    "consistency_floor",
                    "durability",
                    "commit_wait");

    /// Among the protocol's options of a draft, it says that the user has named no number.
    private static final String DEFAULT_REPLICAS = "default_replicas";

    private PolicyOptions() {}

    /// The options of the [built-in protocols][ProtocolRegistry#BUILT_IN].
    public static List<String> names() {
        return ProtocolRegistry.BUILT_IN.optionNames();
    }

    /// Refuses all but the [built-in protocols][ProtocolRegistry#BUILT_IN].
    public static PolicyCheck parse(Map<String, String> options) {
        return ProtocolRegistry.BUILT_IN.parse(options);
    }

    /// The policy that a client sends to a node. For a protocol that is not built in, only the
    /// common options are checked, and the policy has no traits: the node completes or refuses it.
    public static PolicyCheck draft(Map<String, String> options) {
        OptionValues given = new OptionValues(options);
        String name = given.value("replication").orElse(TablePolicy.DEFAULT.replication());
        if (ProtocolRegistry.BUILT_IN.named(name).isPresent()) return parse(options);
        for (Map.Entry<String, String> option : new TreeMap<>(options).entrySet())
            if (option.toString().contains(";"))
                return new PolicyCheck.Refused(
                        "the option " + option + " has a semicolon", "omit it");
        if (given.value("durability").equals(Optional.of("memory")))
            return new PolicyCheck.Refused(MemoryOptions.NEEDS_RAFT, "replication=raft");
        SortedMap<String, String> own = new TreeMap<>(options);
        own.keySet().removeAll(COMMON);
        if (!options.containsKey("replicas")) own.put(DEFAULT_REPLICAS, "on");
        SortedMap<String, String> common = new TreeMap<>(options);
        common.keySet().retainAll(COMMON);
        common.remove("replication");
        PolicyCheck check = parse(common);
        if (!(check instanceof PolicyCheck.Accepted accepted)) return check;
        return new PolicyCheck.Accepted(
                accepted.policy().withProtocol(name, EnumSet.noneOf(Trait.class), own), List.of());
    }

    /// The options of a policy that a client has sent, without the defaults that a [#draft] has
    /// taken from another protocol.
    public static SortedMap<String, String> ofRequest(TablePolicy policy, boolean namesLevel) {
        SortedMap<String, String> options = toOptions(policy);
        if (policy.describesProtocol() && !namesLevel) options.remove("consistency");
        if (options.remove(DEFAULT_REPLICAS) != null) options.remove("replicas");
        return options;
    }

    /// All options of the policy, sorted by name.
    public static SortedMap<String, String> toOptions(TablePolicy policy) {
        SortedMap<String, String> options = new TreeMap<>();
        options.put("replication", policy.replication());
        options.put("replicas", Integer.toString(policy.replicas()));
        options.put("shards", Integer.toString(policy.shards()));
        options.put("partitioning", policy.partitioningOption());
        options.put("consistency", policy.consistency().toString());
        policy.floor().ifPresent(floor -> options.put("consistency_floor", floor.toString()));
        options.put("version_age", Durations.format(policy.versionAge()));
        if (policy.describesProtocol()) policy.protocolOptions().forEach(options::putIfAbsent);
        else policy.quorum().ifPresent(quorum -> QuorumOptions.addTo(quorum, options));
        if (policy.commitWait()) options.put("commit_wait", "on");
        return options;
    }
}
