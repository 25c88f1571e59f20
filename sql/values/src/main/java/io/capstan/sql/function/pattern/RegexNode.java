package io.capstan.sql.function.pattern;

import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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
    ///
    /// @param greedy null for `{3}`, which leaves the preference to its body
    record Repetition(RegexNode body, int min, int max, @Nullable Boolean greedy)
            implements RegexNode {}

    /// Capturing parentheses; number 0 is the whole expression.
    record Group(int number, RegexNode body) implements RegexNode {}

    /// `\1`. `outline` matches all that the group can, wherever it stands.
    record BackReference(int number, RegexNode outline, boolean ignoresCase) implements RegexNode {}

    /// `(?=a)`, `(?!a)`, `(?<=a)` or `(?<!a)`.
    record Lookaround(RegexNode body, boolean behind, boolean expected) implements RegexNode {}

    /// Whether the longest match is wanted or the shortest. The first part with a choice decides.
    default Optional<Boolean> prefersLongest() {
        return switch (this) {
            case OneOf _, Anchor _, Lookaround _, BackReference _ -> Optional.empty();
            case Choice _ -> Optional.of(true);
            case Group group -> group.body.prefersLongest();
            case Repetition repetition when repetition.max == 0 -> Optional.empty();
            case Repetition repetition ->
                    Optional.ofNullable(repetition.greedy).or(repetition.body::prefersLongest);
            case Sequence sequence ->
                    sequence.parts.stream()
                            .map(RegexNode::prefersLongest)
                            .flatMap(Optional::stream)
                            .findFirst();
        };
    }

    /// The node without its groups and constraints.
    default RegexNode outline() {
        return switch (this) {
            case OneOf _ -> this;
            case Anchor _, Lookaround _ -> new Sequence(List.of());
            case BackReference reference -> reference.outline;
            case Group group -> group.body.outline();
            case Repetition repetition ->
                    new Repetition(
                            repetition.body.outline(),
                            repetition.min,
                            repetition.max,
                            repetition.greedy);
            case Choice choice ->
                    new Choice(choice.branches.stream().map(RegexNode::outline).toList());
            case Sequence sequence ->
                    new Sequence(sequence.parts.stream().map(RegexNode::outline).toList());
        };
    }

    /// Whether the test holds for this node or one within it, except within a lookaround.
    default boolean contains(Predicate<RegexNode> test) {
        return test.test(this)
                || switch (this) {
                    case OneOf _, Anchor _, Lookaround _, BackReference _ -> false;
                    case Group group -> group.body.contains(test);
                    case Repetition repetition ->
                            repetition.max != 0 && repetition.body.contains(test);
                    case Choice choice ->
                            choice.branches.stream().anyMatch(part -> part.contains(test));
                    case Sequence sequence ->
                            sequence.parts.stream().anyMatch(part -> part.contains(test));
                };
    }
}
