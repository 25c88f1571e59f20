package io.capstan.core.policy;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.policy.PolicyOptions.InvalidOptionException;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.version.ConflictRule;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;

/// The options that only tables with `replication=quorum` have.
///
/// Such a table must say how it resolves conflicts, so that no write is lost silently.
final class QuorumOptions {
    /// The shortest time to live of a value.
    static final Duration MIN_TTL = Duration.ofSeconds(1);

    static final Duration MAX_TTL = Duration.ofDays(365);

    private static final List<String> KEYS =
            List.of("read_quorum", "write_quorum", "conflict", "sloppy", "conditional", "ttl");

    private final SortedMap<String, String> options;
    private final int replicas;

    QuorumOptions(SortedMap<String, String> given, int replicas) {
        this.options = given;
        this.replicas = replicas;
    }

    /// Refuses these options for tables with another protocol.
    static Optional<QuorumPolicy> requireAbsent(SortedMap<String, String> given) {
        for (String key : KEYS)
            if (given.containsKey(key))
                throw new InvalidOptionException(
                        key + " is only valid with replication=quorum",
                        "replication=quorum, or omit " + key);
        return Optional.empty();
    }

    static void addTo(QuorumPolicy policy, SortedMap<String, String> options) {
        options.put("read_quorum", policy.readQuorum().toString());
        options.put("write_quorum", policy.writeQuorum().toString());
        options.put("conflict", policy.conflict().optionValue());
        if (policy.conditional()) options.put("conditional", "on");
        if (policy.sloppy()) options.put("sloppy", "on");
        if (!policy.ttl().isZero()) options.put("ttl", Durations.format(policy.ttl()));
    }

    QuorumPolicy parse() {
        QuorumPolicy policy =
                new QuorumPolicy(
                        replicaCount("read_quorum"),
                        replicaCount("write_quorum"),
                        conflict(),
                        ttl(),
                        isOn("conditional"),
                        isOn("sloppy"));
        if (policy.conflict() == ConflictRule.SIBLINGS && !policy.ttl().isZero())
            throw new InvalidOptionException(
                    "this release does not support ttl with conflict=siblings: expired values would"
                            + " remain beside the live ones",
                    "ttl=none, or conflict=lww");
        if (policy.sloppy() && policy.writeQuorum().isLocal())
            throw new InvalidOptionException(
                    "write_quorum=local_majority counts the replicas of one region, and spares"
                            + " cannot stand in for them",
                    "sloppy=off");
        return policy;
    }

    private boolean isOn(String key) {
        String value = value(key).orElse("off");
        return switch (value) {
            case "on" -> true;
            case "off" -> false;
            default ->
                    throw new InvalidOptionException(
                            key + " cannot be '" + value + "'; it is on or off", key + "=off");
        };
    }

    private ReplicaCount replicaCount(String key) {
        String value = value(key).orElse("majority");
        return switch (value) {
            case "one" -> ReplicaCount.ONE;
            case "majority" -> ReplicaCount.MAJORITY;
            case "local_majority" -> ReplicaCount.LOCAL_MAJORITY;
            case "all" -> ReplicaCount.ALL;
            default -> number(key, value);
        };
    }

    private ReplicaCount number(String key, String value) {
        if (!value.matches("-?\\d{1,9}"))
            throw new InvalidOptionException(
                    key
                            + " must be one, local_majority, majority, all or a number, not '"
                            + value
                            + "'",
                    key + "=majority");
        int number = Integer.parseInt(value);
        if (number >= 1 && number <= replicas) return ReplicaCount.exactly(number);
        throw new InvalidOptionException(
                key + "=" + number + " is more than replicas=" + replicas,
                key + "=" + Math.clamp(number, 1, replicas));
    }

    private ConflictRule conflict() {
        String value =
                value("conflict")
                        .orElseThrow(() ->
                                new InvalidOptionException(
                                        "with replication=quorum two clients may write the same row"
                                                + " concurrently; the option conflict must say how"
                                                + " to resolve this",
                                        "conflict=lww (the later write wins)"));
        return switch (value) {
            case "lww" -> ConflictRule.LWW;
            case "siblings" -> ConflictRule.SIBLINGS;
            case "crdt" ->
                    throw new InvalidOptionException(
                            "this release does not support conflict=crdt; use lww or siblings",
                            "conflict=siblings");
            default ->
                    throw new InvalidOptionException(
                            "conflict cannot be '" + value + "'", "conflict=lww");
        };
    }

    private Duration ttl() {
        Optional<String> text = value("ttl");
        if (text.isEmpty() || text.get().equals("none")) return Duration.ZERO;
        return switch (Durations.parse(text.get())) {
            case ParseResult.Invalid<Duration>(String message) ->
                    throw new InvalidOptionException("ttl: " + message, "ttl=1h");
            case ParseResult.Value<Duration>(Duration ttl) -> {
                if (ttl.compareTo(MIN_TTL) >= 0 && ttl.compareTo(MAX_TTL) <= 0) yield ttl;
                Duration nearest = ttl.compareTo(MIN_TTL) < 0 ? MIN_TTL : MAX_TTL;
                throw new InvalidOptionException(
                        "ttl="
                                + Durations.format(ttl)
                                + " is not within "
                                + Durations.format(MIN_TTL)
                                + " to "
                                + Durations.format(MAX_TTL),
                        "ttl=" + Durations.format(nearest));
            }
        };
    }

    private Optional<String> value(String key) {
        return Optional.ofNullable(options.get(key))
                .map(value -> value.strip().toLowerCase(Locale.ROOT));
    }
}
