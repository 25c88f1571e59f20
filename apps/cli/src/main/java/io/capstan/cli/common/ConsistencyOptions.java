package io.capstan.cli.common;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.Table;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.policy.LevelResolver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The consistency level of reads, and their fallbacks.
public final class ConsistencyOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    /// The default level of reads in a shell session.
    private static final String VARIABLE = "CAPSTAN_CONSISTENCY";

    private Optional<Consistency> level = Optional.empty();

    @Option(
            names = {"--level", "--consistency"},
            paramLabel = "LEVEL",
            description =
                    "The consistency level: linearizable, bounded(5s), causal, read_your_writes,"
                            + " monotonic_reads or eventual (default: CAPSTAN_CONSISTENCY if set,"
                            + " otherwise the table's).")
    void level(String text) {
        level = Optional.of(parsed("--level", text));
    }

    @Option(
            names = "--fallback",
            paramLabel = "LEVEL",
            description =
                    "A weaker level to use if the one before it gives no answer within half of the"
                            + " time. May be repeated, from strong to weak.")
    private List<String> fallbacks = List.of();

    private Consistency parsed(String option, String text) {
        return switch (LevelChoice.parseLevel(text)) {
            case ParseResult.Value<Consistency>(Consistency named) -> named;
            case ParseResult.Invalid<Consistency>(String message) ->
                    throw usage(option + ": " + message);
        };
    }

    /// Reports errors that do not depend on the table's own level, before any node is contacted.
    public void check() {
        choice(level.or(this::ofSession).orElse(Consistency.LINEARIZABLE));
    }

    /// Whether the options allow an answer that needs no leader.
    boolean allowsWeakAnswer() {
        return !fallbacks.isEmpty()
                || level.or(this::ofSession)
                        .map(named -> !named.equals(Consistency.LINEARIZABLE))
                        .orElse(false);
    }

    /// The options of a read from this table. They name no level unless the user has, so a long
    /// scan follows the table to a copy with another one.
    public ReadOptions readOptions(Table table) {
        LevelChoice levels = choice(LevelResolver.resolve(level, ofSession(), table.policy()));
        return new ReadOptions(level.or(this::ofSession), levels.fallbacks(), Optional.empty());
    }

    private Optional<Consistency> ofSession() {
        return Optional.ofNullable(System.getenv(VARIABLE))
                .filter(text -> !text.isBlank())
                .map(text -> parsed(VARIABLE, text));
    }

    private LevelChoice choice(Consistency first) {
        List<Consistency> levels = new ArrayList<>(List.of(first));
        for (String fallback : fallbacks) levels.add(parsed("--fallback", fallback));
        return switch (LevelChoice.of(levels)) {
            case ParseResult.Value<LevelChoice>(LevelChoice choice) -> choice;
            case ParseResult.Invalid<LevelChoice>(String message) ->
                    throw usage("--fallback: " + message);
        };
    }

    private ParameterException usage(String problem) {
        return new ParameterException(mixee.commandLine(), problem);
    }
}
