package io.capstan.core.policy;

import static io.capstan.core.policy.PolicyOptions.MAX_REPLICAS;
import static io.capstan.core.policy.PolicyOptions.MAX_SHARDS;
import static io.capstan.core.policy.PolicyOptions.MAX_VERSION_AGE;
import static io.capstan.core.policy.PolicyOptions.MIN_VERSION_AGE;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.Suggestion;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.Partitioning;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Reads the options that all tables have, and lets the protocol read its own. Throws
/// [InvalidOptionException].
record PolicyParser(ProtocolRegistry protocols, OptionValues given) {
    private static final List<String> PLANNED = List.of("partition_key");

    PolicyCheck parse() {
        ProtocolRules rules = protocol();
        if (MemoryOptions.isWanted(given) && !rules.equals(RaftRules.INSTANCE))
            throw new InvalidOptionException(
                    MemoryOptions.NEEDS_RAFT, "replication=raft, or durability=log");
        for (String key : given.names()) requireKnown(key, rules);
        int replicas = given.number("replicas", rules.defaultReplicas(), 1, MAX_REPLICAS);
        ProtocolSettings settings = rules.parse(given, replicas);
        Partitioning partitioning = partitioning();
        Consistency usual = settings.defaultLevel();
        TablePolicy policy =
                new TablePolicy(
                        rules.name(),
                        replicas,
                        shards(partitioning),
                        partitioning,
                        versionAge(),
                        level("consistency", usual).orElse(usual),
                        level("consistency_floor", usual),
                        settings.merging(),
                        commitWait(settings.traits()),
                        keepsPrefixes());
        if (!ProtocolRegistry.BUILT_IN.all().contains(rules)
                || settings.traits().contains(Trait.IN_MEMORY))
            policy = described(policy, rules, settings);
        check(policy, rules, usual);
        return new PolicyCheck.Accepted(policy, given.notices());
    }

    private static TablePolicy described(
            TablePolicy policy, ProtocolRules rules, ProtocolSettings settings) {
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        traits.addAll(settings.traits());
        TablePolicy declared = policy.withProtocol(rules.name(), traits, settings.options());
        if (rules.guarantees(declared).supports(Consistency.LINEARIZABLE))
            traits.add(Trait.LINEARIZABLE);
        return policy.withProtocol(rules.name(), traits, settings.options());
    }

    private void check(TablePolicy policy, ProtocolRules rules, Consistency usual) {
        Guarantees guarantees = rules.guarantees(policy);
        policy.floor().ifPresent(least -> requireAboveFloor(guarantees, least));
        rules.check(policy, given);
        if (!guarantees.supports(policy.consistency()))
            throw new InvalidOptionException(
                    "with these options, replication="
                            + rules.name()
                            + " does not support reads at "
                            + policy.consistency(),
                    "consistency=" + usual);
    }

    private ProtocolRules protocol() {
        List<String> names = protocols.names();
        return protocols.named(given.oneOf("replication", names.getFirst(), names)).orElseThrow();
    }

    private void requireKnown(String key, ProtocolRules rules) {
        List<ProtocolRules> owners = protocols.withOption(key);
        if (PolicyOptions.COMMON.contains(key) || owners.contains(rules)) return;
        if (!owners.isEmpty())
            throw new InvalidOptionException(
                    key
                            + " is only valid with replication="
                            + OptionValues.alternatives(
                                    owners.stream().map(ProtocolRules::name).toList()),
                    "replication=" + owners.getFirst().name() + ", or omit " + key);
        if (key.equals(Placement.PLACES) || key.equals(Placement.LEADER_PREFERENCE))
            throw new InvalidOptionException(
                    key + " is not part of a table's policy",
                    "omit it, and then run: capstan table alter NAME --"
                            + key.replace('_', '-')
                            + " region=REGION");
        String known = String.join(", ", protocols.optionNames());
        if (PLANNED.contains(key))
            throw new InvalidOptionException(
                    "this release does not support the option " + key,
                    "omit it; the options are " + known);
        throw new InvalidOptionException(
                "unknown option '" + key + "'",
                Suggestion.closest(key, protocols.optionNames())
                        .map(nearest -> nearest + "=…")
                        .orElse("one of " + known));
    }

    private boolean commitWait(Set<Trait> traits) {
        String value = given.value("commit_wait").orElse("off");
        if (value.equals("off")) return false;
        if (!value.equals("on"))
            throw new InvalidOptionException(
                    "commit_wait must be on or off, not '" + value + "'", "commit_wait=off");
        if (traits.contains(Trait.TRANSACTIONS)) return true;
        throw new InvalidOptionException(
                traits.contains(Trait.LEADER)
                        ? "commit_wait=on needs a table with isolation"
                        : "commit_wait=on needs a leader that gives all writes their timestamps",
                traits.contains(Trait.IN_MEMORY)
                        ? "commit_wait=off"
                        : "replication=raft, or commit_wait=off");
    }

    private Partitioning partitioning() {
        String value = given.value("partitioning").orElse("hash");
        return switch (value) {
            case "hash" -> Partitioning.HASH;
            case "range", "prefix" -> Partitioning.RANGE;
            case "directory" ->
                    throw new InvalidOptionException(
                            "partitioning=directory cannot be used here; create such a table with capstan table create",
                            "partitioning=range");
            default ->
                    throw new InvalidOptionException(
                            "partitioning cannot be '" + value + "'", "partitioning=hash");
        };
    }

    private boolean keepsPrefixes() {
        return given.value("partitioning").filter("prefix"::equals).isPresent();
    }

    private int shards(Partitioning partitioning) {
        boolean whole = partitioning == Partitioning.RANGE && !keepsPrefixes();
        int shards =
                given.number("shards", whole ? 1 : TablePolicy.DEFAULT.shards(), 1, MAX_SHARDS);
        if (whole && shards != 1)
            throw new InvalidOptionException(
                    "a range table starts with one shard, because nothing is known yet about its"
                            + " keys; shards="
                            + shards,
                    "shards=1");
        return shards;
    }

    private Duration versionAge() {
        Optional<String> text = given.value("version_age");
        if (text.isEmpty()) return TablePolicy.DEFAULT.versionAge();
        return switch (Durations.parse(text.get())) {
            case ParseResult.Invalid<Duration>(String message) ->
                    throw new InvalidOptionException("version_age: " + message, "version_age=10m");
            case ParseResult.Value<Duration>(Duration age) -> requireWithinBounds(age);
        };
    }

    private static Duration requireWithinBounds(Duration age) {
        boolean tooShort = age.compareTo(MIN_VERSION_AGE) < 0;
        if (!tooShort && age.compareTo(MAX_VERSION_AGE) <= 0) return age;
        throw new InvalidOptionException(
                "version_age="
                        + Durations.format(age)
                        + " is not within "
                        + Durations.format(MIN_VERSION_AGE)
                        + " to "
                        + Durations.format(MAX_VERSION_AGE),
                "version_age=" + Durations.format(tooShort ? MIN_VERSION_AGE : MAX_VERSION_AGE));
    }

    private Optional<Consistency> level(String key, Consistency nearest) {
        Optional<String> text = given.value(key);
        if (text.isEmpty()) return Optional.empty();
        return switch (LevelChoice.parseLevel(text.get())) {
            case ParseResult.Invalid<Consistency>(String message) ->
                    throw new InvalidOptionException(key + ": " + message, key + "=" + nearest);
            case ParseResult.Value<Consistency>(Consistency level) -> Optional.of(level);
        };
    }

    private static void requireAboveFloor(Guarantees guarantees, Consistency floor) {
        Consistency consistency = guarantees.policy().consistency();
        if (consistency.isAtLeast(floor)) return;
        throw new InvalidOptionException(
                "consistency="
                        + consistency
                        + " is not at least consistency_floor="
                        + floor
                        + ", so requests without a level would be refused",
                guarantees.supports(floor)
                        ? "consistency=" + floor
                        : "consistency_floor=" + consistency);
    }
}
