package io.capstan.sql.function.pattern;

import io.capstan.sql.function.pattern.RegexMatch.Span;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Matches an expression with back references. Its automaton lets a reference match anything that
/// the group could, and so finds candidates. This class tries the ways to divide a candidate among
/// the parts, in the order of their preferences, until the references have the texts of their
/// groups. That can take exponential time, in which it checks for cancellation.
final class BackReferences {
    private final RegexNode root;
    private final String text;
    private final RegexGroups parts;
    private final TypeContext context;
    private final TreeMap<Integer, Span> groups = new TreeMap<>();

    BackReferences(RegexNode root, String text, RegexGroups parts, TypeContext context) {
        this.root = root;
        this.text = text;
        this.parts = parts;
        this.context = context;
    }

    Optional<RegexMatch> find(RegexRun candidates, int from) {
        for (int at = from; at <= text.length(); ) {
            Span first = candidates.find(at, false).orElse(null);
            if (first == null) break;
            for (int end : ends(root, new Span(first.start(), text.length()))) {
                var span = new Span(first.start(), end);
                if (attempt(() -> divides(root, span))) return Optional.of(found(span));
            }
            at =
                    first.start() == text.length()
                            ? text.length() + 1
                            : text.offsetByCodePoints(first.start(), 1);
        }
        return Optional.empty();
    }

    private RegexMatch found(Span span) {
        var match = new RegexMatch(text, span, parts).withGroups(new TreeMap<>(groups));
        groups.clear();
        return match;
    }

    /// The automaton of the node is known to match the span.
    private boolean divides(RegexNode node, Span span) {
        context.checkInterrupt();
        if (!node.contains(
                part -> part instanceof RegexNode.Group || part instanceof RegexNode.BackReference))
            return true;
        return switch (node) {
            case RegexNode.BackReference reference -> repeats(reference, span);
            case RegexNode.Group group -> {
                groups.put(group.number(), span);
                yield divides(group.body(), span);
            }
            case RegexNode.Choice choice ->
                    choice.branches().stream()
                            .anyMatch(branch ->
                                    parts.matches(branch, span)
                                            && attempt(() -> divides(branch, span)));
            case RegexNode.Sequence sequence ->
                    dividesAmong(RegexGroups.merged(sequence.parts()), span);
            case RegexNode.Repetition repetition -> dividesIntoTurns(repetition, span);
            case RegexNode.OneOf _, RegexNode.Anchor _, RegexNode.Lookaround _ -> true;
        };
    }

    private boolean repeats(RegexNode.BackReference reference, Span span) {
        Span group = groups.get(reference.number());
        int length = span.end() - span.start();
        return group != null
                && group.end() - group.start() == length
                && text.regionMatches(
                        reference.ignoresCase(), group.start(), text, span.start(), length);
    }

    private boolean dividesAmong(List<RegexNode> nodes, Span span) {
        if (nodes.size() == 1) return divides(nodes.getFirst(), span);
        List<RegexNode> rest = nodes.subList(1, nodes.size());
        BitSet starts = parts.starts(new RegexNode.Sequence(rest), span);
        for (int cut : ends(nodes.getFirst(), span)) {
            if (starts.get(cut - span.start())
                    && attempt(() ->
                            divides(nodes.getFirst(), new Span(span.start(), cut))
                                    && dividesAmong(rest, new Span(cut, span.end())))) return true;
        }
        return false;
    }

    /// The turns that have been taken are on a stack, each with the ends that it has not tried yet.
    private boolean dividesIntoTurns(RegexNode.Repetition node, Span span) {
        record Turn(int start, Iterator<Integer> ends) {}
        if (span.start() == span.end()) {
            boolean takesTurn =
                    parts.matches(node.body(), span) && attempt(() -> divides(node.body(), span));
            return takesTurn
                    || (node.min() == 0
                            && !(node.body() instanceof RegexNode.BackReference reference
                                    && !groups.containsKey(reference.number())));
        }
        var turns =
                new ArrayDeque<>(
                        List.of(new Turn(span.start(), ends(node.body(), span).iterator())));
        while (!turns.isEmpty()) {
            Turn turn = turns.getLast();
            if (!turn.ends.hasNext()) {
                turns.removeLast();
                continue;
            }
            int end = turn.ends.next();
            if (end == turn.start
                    || !attempt(() -> divides(node.body(), new Span(turn.start, end)))) continue;
            if (end == span.end() && turns.size() >= node.min()) return true;
            if (end < span.end() && turns.size() != node.max())
                turns.addLast(
                        new Turn(end, ends(node.body(), new Span(end, span.end())).iterator()));
        }
        return false;
    }

    /// Where the node can end, with the end that it prefers first.
    private Iterable<Integer> ends(RegexNode node, Span span) {
        BitSet ends = parts.ends(node, span);
        IntStream ordered =
                node.prefersLongest().orElse(true)
                        ? IntStream.iterate(
                                ends.length() - 1,
                                end -> end >= 0,
                                end -> ends.previousSetBit(end - 1))
                        : ends.stream();
        return ordered.map(end -> span.start() + end).boxed().toList();
    }

    /// A failed attempt leaves the groups as they were.
    private boolean attempt(BooleanSupplier division) {
        var before = new TreeMap<>(groups);
        if (division.getAsBoolean()) return true;
        groups.clear();
        groups.putAll(before);
        return false;
    }
}
