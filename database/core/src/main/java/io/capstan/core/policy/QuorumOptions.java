package io.capstan.core.policy;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.version.ConflictRule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The options that only tables with `replication=quorum` have.
///
/// Such a table must say how it resolves conflicts, so that no write is lost silently.
public final class QuorumOptions {
    /// The shortest time to live of a value.
    static final Duration MIN_TTL = Duration.ofSeconds(1);

    static final Duration MAX_TTL = Duration.ofDays(365);

    /// Other protocols that merge writes declare it too, and read it with [#conflict].
    public static final ProtocolOption CONFLICT =
            new ProtocolOption(
                            "conflict",
                            "HOW",
                            "How to resolve concurrent writes to a row. lww: the later one wins;"
                                    + " siblings: both are kept until a client merges them; crdt: counters, sets, maps and registers merge by themselves;"
                                    + " cells: rows merge column by column. Required.")
                    .fixed("replicas with different rules would keep different values");

    public static final ProtocolOption TTL =
            new ProtocolOption("ttl", "TIME", "The lifetime of a value (default: unlimited).");

    static final List<ProtocolOption> ALL =
            List.of(
                    new ProtocolOption(
                            "read_quorum",
                            "N",
                            "How many replicas must answer a read; one, local_majority, majority,"
                                    + " all or a number (default: majority)."),
                    new ProtocolOption(
                            "write_quorum",
                            "N",
                            "How many replicas must store a write before it is acknowledged"
                                    + " (default: majority)."),
                    CONFLICT,
                    new ProtocolOption(
                                    "sloppy",
                                    "HOW",
                                    "on lets other nodes accept writes for replicas that are down"
                                            + " (default: off).")
                            .fixed(
                                    "a node must know from the start whether a table has spares",
                                    AlterRules.RESTORE),
                    new ProtocolOption(
                                    "conditional",
                                    "HOW",
                                    "on supports kv cas on every row (default: off).")
                            .fixed(
                                    "plain writes would bypass the consensus of a row",
                                    AlterRules.RESTORE),
                    TTL);

    private final OptionValues given;
    private final int replicas;

    QuorumOptions(OptionValues given, int replicas) {
        this.given = given;
        this.replicas = replicas;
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
                        conflict(given),
                        ttl(given),
                        given.isOn("conditional"),
                        given.isOn("sloppy"));

        if (policy.sloppy() && policy.writeQuorum().isLocal())
            throw new InvalidOptionException(
                    "write_quorum=local_majority counts the replicas of one region, and spares"
                            + " cannot stand in for them",
                    "sloppy=off");
        return policy;
    }

    private ReplicaCount replicaCount(String key) {
        String value = given.value(key).orElse("majority");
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

    public static ConflictRule conflict(OptionValues given) {
        String value =
                given.value("conflict")
                        .orElseThrow(() ->
                                new InvalidOptionException(
                                        "with replication="
                                                + given.value("replication").orElse("")
                                                + " two clients may write the same row"
                                                + " concurrently; the option conflict must say how"
                                                + " to resolve this",
                                        "conflict=lww (the later write wins)"));
        return switch (value) {
            case "lww" -> ConflictRule.LWW;
            case "siblings" -> ConflictRule.SIBLINGS;
            case "crdt" -> ConflictRule.CRDT;
            case "cells" -> CellOptions.checked(given);
            default ->
                    throw new InvalidOptionException(
                            "conflict cannot be '" + value + "'", "conflict=lww");
        };
    }

    /// [Duration#ZERO] if values live until they are replaced.
    public static Duration ttl(OptionValues given) {
        Duration ttl = parseTtl(given);
        if (ttl.isZero() || conflict(given) == ConflictRule.LWW) return ttl;
        if (conflict(given) == ConflictRule.CRDT)
            throw new InvalidOptionException(
                    "conflict=crdt does not allow a ttl: replicas must merge alike whatever their clocks say",
                    "ttl=none, or conflict=lww");
        throw new InvalidOptionException(
                "this release does not support ttl with conflict=siblings: expired values would"
                        + " remain beside the live ones",
                "ttl=none, or conflict=lww");
    }

    private static Duration parseTtl(OptionValues given) {
        Optional<String> text = given.value("ttl");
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
}
