package io.capstan.sim.swarm;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.shard.Partitioning;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A table of the run, with its policy.
public record TableSpec(String name, TablePolicy policy) {
    /// The options that distinguish the policies of quorum tables.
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

    /// A table with Raft replication.
    public TableSpec(String name, int shards, int replicas) {
        this(
                name,
                new TablePolicy(
                        "raft",
                        replicas,
                        shards,
                        Partitioning.HASH,
                        TablePolicy.DEFAULT.versionAge(),
                        Consistency.LINEARIZABLE,
                        Optional.empty()));
    }

    /// A table with the same size and version age, this protocol and these options, and defaults
    /// for all others.
    TableSpec withPolicy(String protocol, Map<String, String> options) {
        SortedMap<String, String> all = new TreeMap<>(options);
        all.put("replication", protocol);
        all.put("replicas", Integer.toString(policy.replicas()));
        all.put("shards", Integer.toString(policy.shards()));
        all.putIfAbsent("version_age", Durations.format(policy.versionAge()));
        if (protocol.equals("quorum")) all.putIfAbsent("conflict", "lww");
        return new TableSpec(name, PolicyOptions.parse(all).orElseThrow());
    }

    /// The same table with these options changed. Throws [IllegalArgumentException] if they are not
    /// valid together.
    public TableSpec withOptions(Map<String, String> options) {
        if (options.isEmpty()) return this;
        SortedMap<String, String> all = PolicyOptions.toOptions(policy);
        all.putAll(options);
        return new TableSpec(name, PolicyOptions.parse(all).orElseThrow());
    }

    /// A small table with the same policy.
    public TableSpec smallCopy(String other) {
        return new TableSpec(other, policy)
                .withOptions(CampaignOverrides.parseOptions("replicas=3,shards=1"));
    }

    /// Whether it supports linearizable reads.
    public boolean isLinearizable() {
        return policy.quorum().isEmpty() || new QuorumSizes(policy).supportsLinearizable();
    }

    /// Whether it supports conditional writes.
    public boolean isConditional() {
        return policy.quorum().map(QuorumPolicy::conditional).orElse(true);
    }

    /// The guarantees of its policy.
    public Guarantees guarantees() {
        if (Guarantees.of(policy) instanceof ParseResult.Value<Guarantees>(var promised))
            return promised;
        throw new IllegalStateException("invalid table: " + this);
    }

    /// The options in which it differs from other tables of its protocol, such as
    /// `read_quorum=one,write_quorum=one`; empty for a Raft table.
    public String policyText() {
        if (policy.quorum().isEmpty()) return "";
        return PolicyOptions.toOptions(policy).entrySet().stream()
                .filter(option -> SHOWN_OPTIONS.contains(option.getKey()))
                .map(option -> option.getKey() + "=" + option.getValue())
                .filter(option -> !DEFAULT_OPTIONS.contains(option))
                .collect(Collectors.joining(","));
    }
}
