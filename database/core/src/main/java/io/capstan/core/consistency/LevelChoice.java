package io.capstan.core.consistency;

import io.capstan.core.Invariant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The level that a request asks for, and the levels it accepts instead if that one is unavailable:
/// `linearizable else bounded(5s) else eventual`.
///
/// Invariants: there is at least one level and at most [#MAX_LEVELS]; each level is weaker than the
/// one before it. Levels that are not comparable, such as `causal` and `bounded(d)`, cannot replace
/// each other, because the caller would get a different kind of guarantee.
public record LevelChoice(List<Consistency> levels) {
    /// The most levels in one choice; [#parse] refuses more.
    public static final int MAX_LEVELS = 4;

    private static final String NAMES =
            "linearizable, bounded(5s), causal, read_your_writes, monotonic_reads, eventual";

    public LevelChoice {
        levels = List.copyOf(levels);
        Invariant.check(!levels.isEmpty() && levels.size() <= MAX_LEVELS, "a choice of %s", levels);
        Invariant.check(firstNotWeaker(levels).isEmpty(), "%s are not from strong to weak", levels);
    }

    public static LevelChoice of(Consistency level) {
        return new LevelChoice(List.of(level));
    }

    /// The level to try first.
    public Consistency first() {
        return levels.getFirst();
    }

    /// The levels to try after it, in this order.
    public List<Consistency> fallbacks() {
        return levels.subList(1, levels.size());
    }

    /// Parses levels joined by `else`.
    public static ParseResult<LevelChoice> parse(String text) {
        List<Consistency> levels = new ArrayList<>();
        for (String part : text.strip().split("\\s+(?i:else)\\s+", -1)) {
            switch (parseLevel(part)) {
                case ParseResult.Value<Consistency>(Consistency level) -> levels.add(level);
                case ParseResult.Invalid<Consistency>(String message) -> {
                    return new ParseResult.Invalid<>(message);
                }
            }
        }
        return of(levels);
    }

    /// The choice of these levels, in this order.
    public static ParseResult<LevelChoice> of(List<Consistency> levels) {
        if (levels.isEmpty())
            return new ParseResult.Invalid<>("no consistency level given; the levels are " + NAMES);
        if (levels.size() > MAX_LEVELS)
            return new ParseResult.Invalid<>(
                    levels.size()
                            + " consistency levels"
                            + " given; at most "
                            + MAX_LEVELS
                            + " are allowed");
        Optional<Consistency> misplaced = firstNotWeaker(levels);
        if (misplaced.isPresent())
            return new ParseResult.Invalid<>(
                    misplaced.get()
                            + " is not weaker than the level before it; order levels from strong"
                            + " to weak, such as 'linearizable else bounded(5s)'");
        return new ParseResult.Value<>(new LevelChoice(levels));
    }

    /// Parses the name of one level.
    public static ParseResult<Consistency> parseLevel(String text) {
        String name = text.strip().toLowerCase(Locale.ROOT);
        return switch (name) {
            case "linearizable" -> new ParseResult.Value<>(Consistency.LINEARIZABLE);
            case "causal" -> new ParseResult.Value<>(Consistency.CAUSAL);
            case "read_your_writes" -> new ParseResult.Value<>(Consistency.READ_YOUR_WRITES);
            case "monotonic_reads" -> new ParseResult.Value<>(Consistency.MONOTONIC_READS);
            case "eventual" -> new ParseResult.Value<>(Consistency.EVENTUAL);
            default -> parseBounded(text.strip(), name);
        };
    }

    /// @deprecated use [#parseLevel]
    @Deprecated
    public static ParseResult<Consistency> level(String text) {
        return parseLevel(text);
    }

    private static ParseResult<Consistency> parseBounded(String text, String name) {
        if (!name.startsWith("bounded"))
            return new ParseResult.Invalid<>(
                    "unknown consistency level '" + text + "'; the levels are " + NAMES);
        if (!name.startsWith("bounded(") || !name.endsWith(")"))
            return new ParseResult.Invalid<>(
                    "'" + text + "' needs a staleness bound; write bounded(5s)");
        return switch (Durations.parse(name.substring("bounded(".length(), name.length() - 1))) {
            case ParseResult.Invalid<Duration>(String message) ->
                    new ParseResult.Invalid<>(message);
            case ParseResult.Value<Duration>(Duration staleness) ->
                    staleness.compareTo(Consistency.Bounded.MAX_STALENESS) < 0
                            ? new ParseResult.Value<>(new Consistency.Bounded(staleness))
                            : new ParseResult.Invalid<>(
                                    "'" + text + "' allows a year or more; use eventual instead");
        };
    }

    /// The first level that is not weaker than the one before it.
    private static Optional<Consistency> firstNotWeaker(List<Consistency> levels) {
        for (int i = 1; i < levels.size(); i++) {
            Consistency before = levels.get(i - 1);
            Consistency level = levels.get(i);
            if (!before.isAtLeast(level) || level.equals(before)) return Optional.of(level);
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return levels.stream().map(Consistency::toString).collect(Collectors.joining(" else "));
    }
}
