package io.capstan.sql.function.pattern;

import io.capstan.sql.type.TypeContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs an [Automaton] over a text along all paths at once (Pike's algorithm). Each state is
/// visited at most once per character, so a search without lookarounds takes linear time.
///
/// Of the matches that start first, the longest or the shortest wins, as the expression prefers.
final class RegexSearch {
    private static final int STEPS_BETWEEN_INTERRUPT_CHECKS = 1 << 10;

    /// A way through the automaton so far. The marks are shared and never changed.
    @SuppressWarnings("ArrayRecordComponent")
    private record Path(int state, int[] marks) {}

    private final Automaton automaton;
    private final String text;
    private final TypeContext context;
    private final int[] noMarks;
    private int steps;

    RegexSearch(Automaton automaton, String text, TypeContext context) {
        this.automaton = automaton;
        this.text = text;
        this.context = context;
        this.noMarks = new int[2 * automaton.groupCount + 2];
        Arrays.fill(noMarks, -1);
    }

    /// The matches that do not overlap, found as they are asked for.
    Stream<RegexMatch> matches(int from) {
        return Stream.iterate(
                        find(from), Optional::isPresent, last -> findAfter(last.orElseThrow()))
                .map(Optional::orElseThrow);
    }

    private Optional<RegexMatch> findAfter(RegexMatch last) {
        return find(
                last.end()
                        + (last.start() == last.end()
                                ? Character.charCount(after(last.end()))
                                : 0));
    }

    private Optional<RegexMatch> find(int from) {
        RegexMatch best = null;
        Deque<Path> paths = new ArrayDeque<>();
        for (int at = from;
                at <= text.length() && (best == null || !paths.isEmpty());
                at += Character.charCount(after(at))) {
            if (best == null && mayStart(automaton.start, at))
                paths.addLast(new Path(automaton.start, noMarks));
            countStep();
            if (paths.isEmpty()) continue;
            Path accepted = advance(paths, at, after(at));
            if (accepted == null) continue;
            best = new RegexMatch(text, accepted.marks);
            int lastUsefulStart = best.start() - (automaton.prefersLongest ? 0 : 1);
            paths.removeIf(path -> path.marks[0] > lastUsefulStart);
        }
        return Optional.ofNullable(best);
    }

    /// Rules out most positions without the cost of starting a path.
    private boolean mayStart(int state, int at) {
        return switch (automaton.states.get(state)) {
            case Automaton.Mark mark -> mayStart(mark.next(), at);
            case Automaton.Read read -> after(at) >= 0 && read.characters().test(after(at));
            case Automaton.CheckBoundary check ->
                    check.boundary().liesBetween(before(at), after(at));
            case Automaton.Fork _, Automaton.CheckAround _, Automaton.Accept _ -> true;
        };
    }

    private void countStep() {
        if (++steps % STEPS_BETWEEN_INTERRUPT_CHECKS == 0) context.checkInterrupt();
    }

    private boolean matchesAround(Automaton.CheckAround check, int from) {
        Deque<Path> paths = new ArrayDeque<>(List.of(new Path(check.start(), noMarks)));
        int at = from;
        while (!paths.isEmpty()) {
            int character = check.backwards() ? before(at) : after(at);
            if (advance(paths, at, character) != null) return true;
            at += (check.backwards() ? -1 : 1) * Character.charCount(character);
        }
        return false;
    }

    /// Moves all paths over one character, the preferred ones first, and returns the first path
    /// that ends before it.
    private @Nullable Path advance(Deque<Path> paths, int at, int character) {
        Path accepted = null;
        var visited = new BitSet();
        var survivors = new ArrayList<Path>();
        while (!paths.isEmpty()) {
            Path path = paths.pop();
            if (visited.get(path.state)) continue;
            visited.set(path.state);
            countStep();
            switch (automaton.states.get(path.state)) {
                case Automaton.Accept _ -> accepted = path;
                case Automaton.Read(IntPredicate characters, int next) -> {
                    if (character >= 0 && characters.test(character))
                        survivors.add(new Path(next, path.marks));
                }
                case Automaton.Fork(int preferred, int other) -> {
                    paths.push(new Path(other, path.marks));
                    paths.push(new Path(preferred, path.marks));
                }
                case Automaton.Mark(int slot, int next) ->
                        paths.push(new Path(next, marked(path.marks, slot, at)));
                case Automaton.CheckBoundary(RegexNode.Boundary boundary, int next) -> {
                    if (boundary.liesBetween(before(at), after(at)))
                        paths.push(new Path(next, path.marks));
                }
                case Automaton.CheckAround check -> {
                    if (matchesAround(check, at) == check.expected())
                        paths.push(new Path(check.next(), path.marks));
                }
            }
        }
        paths.addAll(survivors);
        return accepted;
    }

    private static int[] marked(int[] marks, int slot, int at) {
        int[] copy = marks.clone();
        copy[slot] = at;
        return copy;
    }

    private int before(int at) {
        return at > 0 ? text.codePointBefore(at) : -1;
    }

    private int after(int at) {
        return at < text.length() ? text.codePointAt(at) : -1;
    }
}
