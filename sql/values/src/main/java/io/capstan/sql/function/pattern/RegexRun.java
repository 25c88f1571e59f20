package io.capstan.sql.function.pattern;

import io.capstan.sql.type.TypeContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Runs an [Automaton] over a text along all paths at once (Pike's algorithm). Each state is
/// visited at most once per character, so a run without lookarounds takes linear time.
final class RegexRun {
    private static final int STEPS_BETWEEN_INTERRUPT_CHECKS = 1 << 10;

    /// A way through the automaton that began at the position `origin`.
    private record Path(int state, int origin) {}

    private final Automaton automaton;
    private final String text;
    private final TypeContext context;
    private int steps;

    RegexRun(Automaton automaton, String text, TypeContext context) {
        this.automaton = automaton;
        this.text = text;
        this.context = context;
    }

    /// The longest or shortest of the matches that start first, as its start and end.
    Optional<RegexMatch.Span> find(int from, boolean longest) {
        RegexMatch.Span best = null;
        Deque<Path> paths = new ArrayDeque<>();
        for (int at = from;
                at <= text.length() && (best == null || !paths.isEmpty());
                at += Character.charCount(after(at))) {
            if (best == null && mayStart(at)) paths.addLast(new Path(automaton.start, at));
            countStep();
            if (paths.isEmpty()) continue;
            Path accepted = advance(paths, at, after(at));
            if (accepted == null) continue;
            best = new RegexMatch.Span(accepted.origin, at);
            int lastUsefulStart = accepted.origin - (longest ? 0 : 1);
            paths.removeIf(path -> path.origin > lastUsefulStart);
        }
        return Optional.ofNullable(best);
    }

    /// Where in the span a match can end, counted from the start of the span. It begins at the
    /// span's start, or at its end if the automaton reads backwards. The run stops early at an end
    /// that is `enough`.
    BitSet ends(RegexMatch.Span span, IntPredicate enough) {
        var ends = new BitSet();
        boolean backwards = automaton.backwards;
        int at = backwards ? span.end() : span.start();
        Deque<Path> paths = new ArrayDeque<>(List.of(new Path(automaton.start, at)));
        while (at >= span.start() && at <= span.end() && !paths.isEmpty()) {
            int character = backwards ? before(at) : after(at);
            if (advance(paths, at, character) != null) {
                ends.set(at - span.start());
                if (enough.test(at - span.start())) break;
            }
            at += (backwards ? -1 : 1) * Character.charCount(character);
        }
        return ends;
    }

    /// Rules out most positions without the cost of starting a path.
    private boolean mayStart(int at) {
        return switch (automaton.states.get(automaton.start)) {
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
        Deque<Path> paths = new ArrayDeque<>(List.of(new Path(check.start(), from)));
        int at = from;
        while (!paths.isEmpty()) {
            int character = check.backwards() ? before(at) : after(at);
            if (advance(paths, at, character) != null) return true;
            at += (check.backwards() ? -1 : 1) * Character.charCount(character);
        }
        return false;
    }

    /// Moves all paths over one character, the oldest first, and returns the first path that ends
    /// before it.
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
                        survivors.add(new Path(next, path.origin));
                }
                case Automaton.Fork(int one, int other) -> {
                    paths.push(new Path(other, path.origin));
                    paths.push(new Path(one, path.origin));
                }
                case Automaton.CheckBoundary(RegexNode.Boundary boundary, int next) -> {
                    if (boundary.liesBetween(before(at), after(at)))
                        paths.push(new Path(next, path.origin));
                }
                case Automaton.CheckAround check -> {
                    if (matchesAround(check, at) == check.expected())
                        paths.push(new Path(check.next(), path.origin));
                }
            }
        }
        paths.addAll(survivors);
        return accepted;
    }

    private int before(int at) {
        return at > 0 ? text.codePointBefore(at) : -1;
    }

    private int after(int at) {
        return at < text.length() ? text.codePointAt(at) : -1;
    }
}
