package io.capstan.sql.function.pattern;

import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/// The tree of a regular expression.
sealed interface RegexNode {
    int UNBOUNDED = -1;

    /// Tests the characters on both sides of a position; -1 stands for an end of the text.
    @FunctionalInterface
    interface Boundary {
        boolean liesBetween(int before, int after);
    }

    /// One character out of a set.
    record OneOf(IntPredicate characters) implements RegexNode {}

    /// `^`, `$` or a word boundary.
    record Anchor(Boundary boundary) implements RegexNode {}

    /// One after the other.
    record Sequence(List<RegexNode> parts) implements RegexNode {}

    /// `a|b`.
    record Choice(List<RegexNode> branches) implements RegexNode {}

    /// A quantifier.
    record Repetition(RegexNode body, int min, int max, boolean greedy) implements RegexNode {}

    /// Capturing parentheses; number 0 is the whole expression.
    record Group(int number, RegexNode body) implements RegexNode {}

    /// `(?=a)`, `(?!a)`, `(?<=a)` or `(?<!a)`.
    record Lookaround(RegexNode body, boolean behind, boolean expected) implements RegexNode {}

    /// Whether the longest match is wanted or the shortest. The first part with a choice decides.
    default Optional<Boolean> prefersLongest() {
        return switch (this) {
            case OneOf _, Anchor _, Lookaround _ -> Optional.empty();
            case Choice _ -> Optional.of(true);
            case Group group -> group.body.prefersLongest();
            case Repetition repetition ->
                    repetition.min == repetition.max
                            ? repetition.body.prefersLongest()
                            : Optional.of(repetition.greedy);
            case Sequence sequence ->
                    sequence.parts.stream()
                            .map(RegexNode::prefersLongest)
                            .flatMap(Optional::stream)
                            .findFirst();
        };
    }
}
