package io.capstan.cli.verify;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.node.Protocols;
import io.capstan.server.local.LocalRegions;
import io.capstan.verify.live.WireTable;
import io.capstan.verify.live.wire.Frontend;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `capstan verify` for a run through the protocol of another database. Wrong usage
/// is an [IllegalArgumentException].
final class ThroughOptions {
    /// The claim that every node serves every request.
    private static final String AVAILABLE = "available";

    @Option(
            names = "--through",
            paramLabel = "PROTOCOL",
            description =
                    "sql, cql, dynamodb, etcd, redis, zookeeper or kafka: check the table's card for this protocol, with what it promises to keep answering (default: use the Java client).")
    private @Nullable Frontend frontend;

    @Option(
            names = "--regions",
            paramLabel = "N",
            description =
                    "With --through: divide the nodes among eu, us, asia, africa and oceania, in turn.")
    private int regions;

    @Option(
            names = "--placement",
            paramLabel = "PLACES",
            description = "With --regions: where the table's replicas are, such as region=eu.")
    private String placement = "";

    Optional<Frontend> frontend() {
        return Optional.ofNullable(frontend);
    }

    /// Empty without `--through`. `policy`: the options that the user gave. `claim`: empty for the
    /// true card.
    Optional<WireTable> table(SortedMap<String, String> policy, int nodes, String claim) {
        require(regions == 0 || frontend != null, "--regions needs --through");
        int most = Math.min(nodes, LocalRegions.MAX);
        require(
                regions >= 0 && regions <= most,
                "with " + nodes + " nodes, --regions takes 1 to " + most + ", not " + regions);
        List<Locality> localities =
                IntStream.range(0, regions == 0 ? 0 : nodes)
                        .mapToObj(new LocalRegions(regions)::localityOf)
                        .toList();
        SortedMap<String, String> options = withPlacement(policy);
        return frontend()
                .map(through -> {
                    requireOptionsOf(through, options);
                    UnaryOperator<FrontendCard> claimed = claimed(claim);
                    return new WireTable(
                            through,
                            options,
                            localities,
                            (stored, places) ->
                                    claimed.apply(
                                            FrontendCard.of(
                                                            stored.name(),
                                                            guarantees(stored),
                                                            places)
                                                    .orElseThrow()));
                });
    }

    private Guarantees guarantees(TableEntry table) {
        return value(Protocols.REGISTRY.guarantees(table.policy()), "");
    }

    private SortedMap<String, String> withPlacement(SortedMap<String, String> policy) {
        if (placement.isEmpty()) return policy;
        require(regions > 0, "--placement needs --through and --regions");
        SortedMap<String, String> options = new TreeMap<>(policy);
        options.putAll(
                value(Placement.NONE.with(Map.of(Placement.PLACES, placement)), "").options());
        return options;
    }

    private void requireOptionsOf(Frontend through, SortedMap<String, String> options) {
        for (String option : options.keySet()) {
            boolean isKnown =
                    switch (through) {
                        case SQL, DYNAMODB, KAFKA -> true;
                        case CQL -> option.equals("replicas");
                        case ETCD, REDIS, ZOOKEEPER -> false;
                    };
            require(
                    isKnown,
                    "the clients of " + through.word() + " cannot choose " + option + "; omit it");
        }
    }

    private UnaryOperator<FrontendCard> claimed(String claim) {
        if (claim.isEmpty()) return card -> card;
        if (claim.equals(AVAILABLE)) return FrontendCard::claimingAvailability;
        Consistency level =
                value(LevelChoice.parseLevel(claim), "; --claim also takes " + AVAILABLE);
        return card -> card.claiming(level);
    }

    private <T> T value(ParseResult<T> parsed, String hint) {
        return switch (parsed) {
            case ParseResult.Value<T>(T value) -> value;
            case ParseResult.Invalid<T>(String why) ->
                    throw new IllegalArgumentException(why + hint);
        };
    }

    private void require(boolean holds, String problem) {
        if (!holds) throw new IllegalArgumentException(problem);
    }
}
