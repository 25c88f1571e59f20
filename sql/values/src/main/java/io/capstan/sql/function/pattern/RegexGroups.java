package io.capstan.sql.function.pattern;

import io.capstan.sql.function.pattern.RegexMatch.Span;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// Divides a match among the groups of its expression. From left to right, each part takes the
/// longest or shortest text that it prefers and that leaves a match for the rest. A repeated group
/// has the text of its last turn. (PostgreSQL's manual, 9.7.3.5.)
///
/// For `(a|ab)(c|bc)` and `abc`, reading backwards shows that the second part can start after `a`
/// or after `ab`. The first part can end at both, and takes the longer: `ab`.
final class RegexGroups {
    /// The automata of parts that are kept for each direction. Beyond it, they are compiled anew.
    private static final int MAX_COMPILED = 16;

    final int count;

    private final RegexNode root;
    private final String text;
    private final TypeContext context;

    /// By the direction of reading. Parts are compiled once for all matches in the text.
    private final Map<RegexNode, RegexRun> forwards = new LinkedHashMap<>();

    private final Map<RegexNode, RegexRun> backwards = new LinkedHashMap<>();

    RegexGroups(RegexNode root, int count, String text, TypeContext context) {
        this.root = root;
        this.count = count;
        this.text = text;
        this.context = context;
    }

    /// The groups that take part in the match, by their numbers.
    Map<Integer, Span> within(Span match) {
        Map<Integer, Span> found = new TreeMap<>();
        divide(root, match, found);
        return found;
    }

    /// The node is known to match the span.
    private void divide(RegexNode node, Span span, Map<Integer, Span> found) {
        context.checkInterrupt();
        if (!captures(node)) return;
        switch (node) {
            case RegexNode.Group group -> {
                found.put(group.number(), span);
                divide(group.body(), span, found);
            }
            case RegexNode.Choice choice ->
                    choice.branches().stream()
                            .filter(branch -> matches(branch, span))
                            .findFirst()
                            .ifPresent(branch -> divide(branch, span, found));
            case RegexNode.Sequence sequence -> divideAmong(merged(sequence.parts()), span, found);
            case RegexNode.Repetition repetition ->
                    lastTurn(repetition, span)
                            .ifPresent(last -> divide(repetition.body(), last, found));
            case RegexNode.OneOf _,
                    RegexNode.Anchor _,
                    RegexNode.Lookaround _,
                    RegexNode.BackReference _ -> {}
        }
    }

    private void divideAmong(List<RegexNode> parts, Span span, Map<Integer, Span> found) {
        int start = span.start();
        for (int i = 0;
                parts.subList(i, parts.size()).stream().anyMatch(RegexGroups::captures);
                i++) {
            RegexNode part = parts.get(i);
            var rest = new Span(start, span.end());
            int end =
                    i + 1 == parts.size()
                            ? span.end()
                            : cut(
                                    part,
                                    new RegexNode.Sequence(parts.subList(i + 1, parts.size())),
                                    rest);
            divide(part, new Span(start, end), found);
            start = end;
        }
    }

    /// Neighbours without groups count as one part, unless their preferences differ.
    static List<RegexNode> merged(List<RegexNode> parts) {
        List<RegexNode> merged = new ArrayList<>();
        List<RegexNode> plain = new ArrayList<>();
        Optional<Boolean> preference = Optional.empty();
        for (RegexNode part : parts) {
            Optional<Boolean> longest = preference.or(part::prefersLongest);
            Optional<Boolean> opposite = longest.map(value -> !value);
            if (!captures(part)
                    && (opposite.isEmpty()
                            || !part.contains(node -> node.prefersLongest().equals(opposite)))) {
                plain.add(part);
                preference = longest;
                continue;
            }
            if (!plain.isEmpty()) merged.add(new RegexNode.Sequence(List.copyOf(plain)));
            merged.add(part);
            plain.clear();
            preference = Optional.empty();
        }
        if (!plain.isEmpty()) merged.add(new RegexNode.Sequence(plain));
        return merged;
    }

    /// Empty if the body takes no turn.
    private Optional<Span> lastTurn(RegexNode.Repetition node, Span span) {
        RegexNode body = node.body();
        if (node.min() > 0) {
            var earlier =
                    new RegexNode.Repetition(
                            body,
                            node.min() - 1,
                            oneLess(node.max()),
                            node.prefersLongest().orElse(true));
            return Optional.of(new Span(cut(earlier, body, span), span.end()));
        }
        boolean longest = body.prefersLongest().orElse(true);
        if (span.start() == span.end())
            return Optional.of(span).filter(_ -> longest && matches(body, span));
        Span turn = span;
        int left = oneLess(node.max());
        BitSet restStarts = starts(new RegexNode.Repetition(body, 0, left, true), span);
        while (true) {
            int end =
                    turn.start() + turnLength(body, turn, restStarts, turn.start() - span.start());
            if (end == span.end()) return Optional.of(turn);
            turn = new Span(end, span.end());
            left = oneLess(left);
            if (left != RegexNode.UNBOUNDED)
                restStarts = starts(new RegexNode.Repetition(body, 0, left, true), span);
        }
    }

    /// A turn is never empty. The turn starts at the position `offset` of `restStarts`.
    private int turnLength(RegexNode body, Span rest, BitSet restStarts, int offset) {
        boolean longest = body.prefersLongest().orElse(true);
        IntPredicate fits = length -> length > 0 && restStarts.get(offset + length);
        return run(forwards, body, false).ends(rest, longest ? _ -> false : fits).stream()
                .filter(fits)
                .max()
                .orElseThrow();
    }

    private static int oneLess(int max) {
        return max == RegexNode.UNBOUNDED ? max : max - 1;
    }

    /// Where `first` ends and `second` starts, which together match the span.
    private int cut(RegexNode first, RegexNode second, Span span) {
        BitSet cuts = ends(first, span);
        if (cuts.cardinality() > 1) cuts.and(starts(second, span));
        return span.start()
                + (first.prefersLongest().orElse(true) ? cuts.length() - 1 : cuts.nextSetBit(0));
    }

    boolean matches(RegexNode node, Span span) {
        return ends(node, span).get(span.end() - span.start());
    }

    BitSet ends(RegexNode node, Span span) {
        return run(forwards, node, false).ends(span, _ -> false);
    }

    BitSet starts(RegexNode node, Span span) {
        return run(backwards, node, true).ends(span, _ -> false);
    }

    private RegexRun run(Map<RegexNode, RegexRun> compiled, RegexNode node, boolean reversed) {
        if (compiled.size() == MAX_COMPILED) compiled.clear();
        return compiled.computeIfAbsent(
                node, _ -> new RegexRun(new Automaton(node, reversed), text, context));
    }

    private static boolean captures(RegexNode node) {
        return node.contains(
                part -> part instanceof RegexNode.Group || part instanceof RegexNode.BackReference);
    }
}
