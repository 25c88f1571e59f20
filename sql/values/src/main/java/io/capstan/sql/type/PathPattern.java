package io.capstan.sql.type;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A value of `lquery`: a pattern for a whole [LabelPath], such as `europe.*{1,2}.!brest|kiel`.
public final class PathPattern {
    private static final int UNLIMITED = LabelPath.MAX_LABELS;

    /// From `min` to `max` labels that match one of the choices, or none if it is negated. `*` is a
    /// negated level without choices.
    private record Level(
            boolean negated, List<LabelPattern> choices, int min, int max, boolean showsCount) {
        boolean matches(String label) {
            return negated != choices.stream().anyMatch(choice -> choice.matches(label));
        }

        Optional<String> exactLabel() {
            return !negated && choices.size() == 1 && min == 1 && max == 1
                    ? choices.getFirst().exactLabel()
                    : Optional.empty();
        }

        @Override
        public String toString() {
            String words =
                    choices.isEmpty()
                            ? "*"
                            : choices.stream()
                                    .map(LabelPattern::toString)
                                    .collect(Collectors.joining("|", negated ? "!" : "", ""));
            if (!showsCount) return words;
            return words
                    + "{"
                    + (min == max
                            ? min
                            : (min == 0 ? "" : min) + "," + (max == UNLIMITED ? "" : max))
                    + "}";
        }
    }

    private final List<Level> levels = new ArrayList<>();

    public PathPattern(String text) {
        var in = new TextCursor("lquery", text);
        do levels.add(level(in));
        while (in.accept("."));
        in.expectEnd();
        LabelPath.checkCount(levels.size());
    }

    private static Level level(TextCursor in) {
        boolean isStar = in.accept("*");
        boolean negated = isStar || in.accept("!");
        List<LabelPattern> choices = new ArrayList<>();
        while (!isStar && (choices.isEmpty() || in.accept("|"))) choices.add(LabelPattern.read(in));
        LabelPath.checkCount(choices.size());
        if (!in.accept("{"))
            return new Level(negated, choices, isStar ? 0 : 1, isStar ? UNLIMITED : 1, false);
        if (in.at(next -> next == '}')) throw in.error();
        int min = count(in, 0);
        int max = in.accept(",") ? count(in, UNLIMITED) : min;
        if (min > max) throw in.error();
        in.expect("}");
        return new Level(negated, choices, min, max, !isStar || min > 0 || max < UNLIMITED);
    }

    private static int count(TextCursor in, int ifAbsent) {
        IntPredicate isDigit = next -> next >= '0' && next <= '9';
        int count = in.at(isDigit) ? 0 : ifAbsent;
        while (in.at(isDigit)) {
            count = 10 * count + in.next() - '0';
            LabelPath.checkCount(count);
        }
        return count;
    }

    /// Follows all ways to match at once, so the time is at most that for each level with each
    /// label.
    public boolean matches(LabelPath path, Runnable checkInterrupt) {
        var ends = new BitSet();
        ends.set(0);
        for (int i = 0; i < levels.size() && !ends.isEmpty(); i++)
            ends = endsAfter(levels.get(i), ends, path, checkInterrupt);
        return ends.get(path.size());
    }

    private static BitSet endsAfter(
            Level level, BitSet starts, LabelPath path, Runnable checkInterrupt) {
        var ends = new BitSet();
        int end = 0;
        for (int start = starts.nextSetBit(0); start >= 0; start = starts.nextSetBit(start + 1)) {
            int limit = Math.min(path.size(), start + level.max());
            for (end = Math.max(end, start); end < limit; end++) {
                checkInterrupt.run();
                if (!level.matches(path.labels().get(end))) break;
            }
            if (end >= start + level.min()) ends.set(start + level.min(), end + 1);
        }
        return ends;
    }

    /// With which every matching path starts.
    public LabelPath prefix() {
        return new LabelPath(
                levels.stream()
                        .map(Level::exactLabel)
                        .takeWhile(Optional::isPresent)
                        .map(Optional::orElseThrow)
                        .toList());
    }

    /// Those that every matching path has, beginning with the [#prefix].
    public List<String> requiredLabels() {
        return levels.stream().flatMap(level -> level.exactLabel().stream()).toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PathPattern that && levels.equals(that.levels);
    }

    @Override
    public int hashCode() {
        return levels.hashCode();
    }

    @Override
    public String toString() {
        return levels.stream().map(Level::toString).collect(Collectors.joining("."));
    }
}
