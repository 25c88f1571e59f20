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
    record Fork(int one, int other) implements State {}

    /// Goes on only at a boundary.
    record CheckBoundary(RegexNode.Boundary boundary, int next) implements State {}

    /// Goes on only if a run of its own from `start` has the expected outcome.
    record CheckAround(int start, boolean backwards, boolean expected, int next) implements State {}

    /// Ends a match.
    record Accept() implements State {}

    private static final int ACCEPT = 0;

    final List<State> states = new ArrayList<>(List.of(new Accept()));
    final int start;

    /// Whether it reads the text from right to left.
    final boolean backwards;

    private int nodeCount;

    Automaton(RegexNode root, boolean backwards) {
        this.backwards = backwards;
        start = compile(root, ACCEPT, backwards);
    }

    /// Adds states that match the node and then go to `next`, and returns the first.
    private int compile(RegexNode node, int next, boolean reversed) {
        if (++nodeCount > MAX_NODES) throw RegexParser.tooComplex();
        return switch (node) {
            case RegexNode.OneOf(IntPredicate characters) -> add(new Read(characters, next));
            case RegexNode.Anchor(RegexNode.Boundary boundary) ->
                    add(new CheckBoundary(boundary, next));
            case RegexNode.Sequence(List<RegexNode> parts) -> sequence(parts, next, reversed);
            case RegexNode.Choice(List<RegexNode> branches) -> choice(branches, next, reversed);
            case RegexNode.Repetition repetition -> repetition(repetition, next, reversed);
            case RegexNode.BackReference reference -> compile(reference.outline(), next, reversed);
            case RegexNode.Group group -> compile(group.body(), next, reversed);
            case RegexNode.Lookaround(RegexNode body, boolean behind, boolean expected) ->
                    add(new CheckAround(compile(body, ACCEPT, behind), behind, expected, next));
        };
    }

    private int sequence(List<RegexNode> parts, int next, boolean reversed) {
        int first = next;
        for (RegexNode part : reversed ? parts : parts.reversed())
            first = compile(part, first, reversed);
        return first;
    }

    private int choice(List<RegexNode> branches, int next, boolean reversed) {
        int first = compile(branches.getLast(), next, reversed);
        for (int i = branches.size() - 2; i >= 0; i--)
            first = add(new Fork(compile(branches.get(i), next, reversed), first));
        return first;
    }

    private int repetition(RegexNode.Repetition node, int next, boolean reversed) {
        int optional = next;
        if (node.max() == RegexNode.UNBOUNDED) {
            // The loop's number must be known before its body can lead back to it.
            optional = add(new Accept());
            states.set(optional, new Fork(compile(node.body(), optional, reversed), next));
        }
        for (int i = node.min(); i < node.max(); i++)
            optional = add(new Fork(compile(node.body(), optional, reversed), next));
        return sequence(Collections.nCopies(node.min(), node.body()), optional, reversed);
    }

    private int add(State state) {
        states.add(state);
        return states.size() - 1;
    }
}
