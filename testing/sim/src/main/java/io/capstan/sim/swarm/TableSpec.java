package io.capstan.sim.swarm;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.shard.Partitioning;
import io.capstan.node.Protocols;
import io.capstan.recording.scenario.SampleOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A table of the run, with its policy.
public record TableSpec(String name, TablePolicy policy) {
    /// The options that distinguish the policies of tables that merge writes.
    private static final List<String> SHOWN_OPTIONS =
            List.of(
                    "conditional",
                    "conflict",
                    "consistency",
                    "read_quorum",
                    "sloppy",
                    "write_quorum");

    /// Default values, which [#policyText] leaves out.
    private static final List<String> DEFAULT_OPTIONS =
            List.of("conditional=off", "conflict=lww", "consistency=eventual", "sloppy=off");

    /// A table of the default protocol.
    public TableSpec(String name, int shards, int replicas) {
        this(
                name,
                new TablePolicy(
                        TablePolicy.DEFAULT.replication(),
                        replicas,
                        shards,
                        Partitioning.HASH,
                        TablePolicy.DEFAULT.versionAge(),
                        Consistency.LINEARIZABLE,
                        Optional.empty()));
    }

    /// A table with the same size, partitioning and version age, this protocol and these options,
    /// and defaults for all others. It gets the protocol's usual number of replicas if it cannot
    /// keep its own.
    TableSpec withPolicy(String protocol, Map<String, String> options) {
        ProtocolRules rules = SimulatedProtocol.named(protocol).declared().rules();
        SortedMap<String, String> all = SampleOptions.complete(rules, options);
        all.put("shards", Integer.toString(policy.shards()));
        if (policy.partitioning() == Partitioning.RANGE)
            all.put("partitioning", policy.partitioningOption());
        all.putIfAbsent("version_age", Durations.format(policy.versionAge()));
        all.putIfAbsent("replicas", Integer.toString(policy.replicas()));
        if (Protocols.REGISTRY.parse(all) instanceof PolicyCheck.Accepted accepted)
            return new TableSpec(name, accepted.policy());
        if (!options.containsKey("replicas")) all.remove("replicas");
        return new TableSpec(name, Protocols.REGISTRY.parse(all).orElseThrow());
    }

    /// The same table with the protocol of the other, and that protocol's own options.
    public TableSpec withProtocolOf(TableSpec other) {
        SortedMap<String, String> options = new TreeMap<>(other.policy.protocolOptions());
        if (!options.isEmpty()) options.put("replicas", Integer.toString(other.policy.replicas()));
        return withPolicy(other.policy.replication(), options);
    }

    /// The same table with these options changed. Throws [IllegalArgumentException] if they are not
    /// valid together.
    public TableSpec withOptions(Map<String, String> options) {
        if (options.isEmpty()) return this;
        SortedMap<String, String> all = PolicyOptions.toOptions(policy);
        all.putAll(options);
        return new TableSpec(name, Protocols.REGISTRY.parse(all).orElseThrow());
    }

    /// A small table with the same policy.
    public TableSpec smallCopy(String other) {
        TableSpec copy = new TableSpec(other, policy).withOptions(SampleOptions.parse("shards=1"));
        SortedMap<String, String> three = PolicyOptions.toOptions(copy.policy);
        three.put("replicas", "3");
        return policy.replicas() > 3
                        && Protocols.REGISTRY.parse(three) instanceof PolicyCheck.Accepted smaller
                ? new TableSpec(other, smaller.policy())
                : copy;
    }

    public boolean has(Trait trait) {
        return policy.has(trait);
    }

    /// Whether it has the default protocol.
    public boolean isDefault() {
        return policy.replication().equals(TablePolicy.DEFAULT.replication());
    }

    /// Whether a cluster at the first version would refuse it.
    public boolean needsNewVersion() {
        return ProtocolRegistry.BUILT_IN.named(policy.replication()).isEmpty();
    }

    /// Whether it supports linearizable reads.
    public boolean isLinearizable() {
        return has(Trait.LINEARIZABLE);
    }

    /// The guarantees of its policy.
    public Guarantees guarantees() {
        if (Protocols.REGISTRY.guarantees(policy)
                instanceof ParseResult.Value<Guarantees>(var promised)) return promised;
        throw new IllegalStateException("invalid table: " + this);
    }

    /// The options in which it differs from other tables of its protocol, such as
    /// `read_quorum=one,write_quorum=one`; empty if there are none.
    public String policyText() {
        if (has(Trait.ONE_ORDER)) return SampleOptions.format(policy.protocolOptions(), ",");
        return PolicyOptions.toOptions(policy).entrySet().stream()
                .filter(option -> SHOWN_OPTIONS.contains(option.getKey()))
                .map(option -> option.getKey() + "=" + option.getValue())
                .filter(option -> !DEFAULT_OPTIONS.contains(option))
                .collect(Collectors.joining(","));
    }
}
