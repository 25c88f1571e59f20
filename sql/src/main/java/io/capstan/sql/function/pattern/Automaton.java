package io.capstan.sql.function.pattern;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;

/// The nondeterministic automaton of a regular expression (Thompson's construction).
final class Automaton {
    /// Counted repetitions multiply the nodes. An expression that expands to more is refused.
    private static final int MAX_NODES = 20_000;

    /// A state; `next` is the number of another one.
    sealed interface State {}

    /// Reads one character.
    record Read(IntPredicate characters, int next) implements State {}

    /// Goes both ways.
    record Fork(int preferred, int other) implements State {}

    /// Notes the position as the start or the end of a group.
    record Mark(int slot, int next) implements State {}

    /// Goes on only at a boundary.
    record CheckBoundary(RegexNode.Boundary boundary, int next) implements State {}

    /// Goes on only if a run of its own from `start` has the expected outcome.
    record CheckAround(int start, boolean backwards, boolean expected, int next) implements State {}

    /// Ends a match.
    record Accept() implements State {}

    private static final int ACCEPT = 0;

    final List<State> states = new ArrayList<>(List.of(new Accept()));
    final int start;
    final int groupCount;
    final boolean prefersLongest;
    private int nodeCount;

    Automaton(String pattern, RegexFlags flags) {
        var parser = new RegexParser(pattern, flags);
        var root = new RegexNode.Group(0, parser.parse());
        groupCount = parser.groupCount();
        prefersLongest = root.prefersLongest().orElse(true);
        start = compile(root, ACCEPT, false);
    }

    /// Adds states that match the node and then go to `next`, and returns the first.
    private int compile(RegexNode node, int next, boolean backwards) {
        if (++nodeCount > MAX_NODES) throw RegexParser.tooComplex();
        return switch (node) {
            case RegexNode.OneOf(IntPredicate characters) -> add(new Read(characters, next));
            case RegexNode.Anchor(RegexNode.Boundary boundary) ->
                    add(new CheckBoundary(boundary, next));
            case RegexNode.Sequence(List<RegexNode> parts) -> sequence(parts, next, backwards);
            case RegexNode.Choice(List<RegexNode> branches) -> choice(branches, next, backwards);
            case RegexNode.Repetition repetition -> repetition(repetition, next, backwards);
            case RegexNode.Group(int number, RegexNode body) -> {
                int end = add(new Mark(2 * number + 1, next));
                yield add(new Mark(2 * number, compile(body, end, backwards)));
            }
            case RegexNode.Lookaround(RegexNode body, boolean behind, boolean expected) ->
                    add(new CheckAround(compile(body, ACCEPT, behind), behind, expected, next));
        };
    }

    private int sequence(List<RegexNode> parts, int next, boolean backwards) {
        int first = next;
        for (RegexNode part : backwards ? parts : parts.reversed())
            first = compile(part, first, backwards);
        return first;
    }

    private int choice(List<RegexNode> branches, int next, boolean backwards) {
        int first = compile(branches.getLast(), next, backwards);
        for (int i = branches.size() - 2; i >= 0; i--)
            first = add(new Fork(compile(branches.get(i), next, backwards), first));
        return first;
    }

    private int repetition(RegexNode.Repetition node, int next, boolean backwards) {
        int optional = next;
        if (node.max() == RegexNode.UNBOUNDED) {
            // The loop's number must be known before its body can lead back to it.
            optional = add(new Accept());
            states.set(optional, fork(node, compile(node.body(), optional, backwards), next));
        }
        for (int i = node.min(); i < node.max(); i++)
            optional = add(fork(node, compile(node.body(), optional, backwards), next));
        return sequence(Collections.nCopies(node.min(), node.body()), optional, backwards);
    }

    private static Fork fork(RegexNode.Repetition node, int again, int leave) {
        return node.greedy() ? new Fork(again, leave) : new Fork(leave, again);
    }

    private int add(State state) {
        states.add(state);
        return states.size() - 1;
    }
}
