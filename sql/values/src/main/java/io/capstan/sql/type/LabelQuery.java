package io.capstan.sql.type;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A value of `ltxtquery`: a condition on the labels of a [LabelPath] in any order, such as `europe
/// & !brest`.
public final class LabelQuery {
    /// More fail with 54001.
    private static final int MAX_OPERATORS = 200;

    private sealed interface Node {
        int operators();
    }

    private record Word(LabelPattern pattern, int operators) implements Node {}

    private record Not(Node operand, int operators) implements Node {}

    private record Pair(Node left, boolean needsBoth, Node right, int operators) implements Node {}

    private final Node root;

    public LabelQuery(String text) {
        var in = new TextCursor("ltxtquery", text);
        root = either(in, 0);
        in.expectEnd();
    }

    private static Node either(TextCursor in, int nesting) {
        Node node = both(in, nesting);
        while (in.accept("|")) node = pair(node, false, both(in, nesting));
        return node;
    }

    private static Node both(TextCursor in, int nesting) {
        Node node = operand(in, nesting);
        while (in.skipSpaces().accept("&")) node = pair(node, true, operand(in, nesting));
        return node;
    }

    /// The printed text has up to two levels of nesting for each operator, and must be readable
    /// again.
    private static Node operand(TextCursor in, int nesting) {
        checked(nesting / 2);
        if (in.skipSpaces().accept("!")) {
            Node operand = operand(in, nesting + 1);
            return new Not(operand, checked(operand.operators() + 1));
        }
        if (!in.accept("(")) return new Word(LabelPattern.read(in), 0);
        Node inner = either(in, nesting + 1);
        in.expect(")");
        return inner;
    }

    private static Node pair(Node left, boolean needsBoth, Node right) {
        return new Pair(left, needsBoth, right, checked(left.operators() + right.operators() + 1));
    }

    private static int checked(int operators) {
        if (operators <= MAX_OPERATORS) return operators;
        throw SqlErrors.of(
                SqlState.STATEMENT_TOO_COMPLEX,
                "an ltxtquery can have at most %s operators",
                MAX_OPERATORS);
    }

    public boolean matches(LabelPath path, Runnable checkInterrupt) {
        return holds(
                root,
                pattern -> {
                    checkInterrupt.run();
                    return path.labels().stream().anyMatch(pattern::matches);
                });
    }

    private static boolean holds(Node node, Predicate<LabelPattern> occurs) {
        return switch (node) {
            case Word word -> occurs.test(word.pattern());
            case Not not -> !holds(not.operand(), occurs);
            case Pair(Node left, boolean needsBoth, Node right, _) ->
                    needsBoth
                            ? holds(left, occurs) && holds(right, occurs)
                            : holds(left, occurs) || holds(right, occurs);
        };
    }

    /// Some of those that every matching path has.
    public List<String> requiredLabels() {
        return required(root).toList();
    }

    private static Stream<String> required(Node node) {
        return switch (node) {
            case Word word -> word.pattern().exactLabel().stream();
            case Pair pair when pair.needsBoth() ->
                    Stream.concat(required(pair.left()), required(pair.right()));
            case Pair _, Not _ -> Stream.empty();
        };
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LabelQuery that && root.equals(that.root);
    }

    @Override
    public int hashCode() {
        return root.hashCode();
    }

    @Override
    public String toString() {
        return text(root, false);
    }

    private static String text(Node node, boolean enclosed) {
        String text =
                switch (node) {
                    case Word word -> word.pattern().toString();
                    case Not not -> "!" + text(not.operand(), !(not.operand() instanceof Word));
                    case Pair(Node left, boolean needsBoth, Node right, _) ->
                            text(left, isEither(left))
                                    + (needsBoth ? " & " : " | ")
                                    + text(right, isEither(right));
                };
        return enclosed ? "( " + text + " )" : text;
    }

    private static boolean isEither(Node node) {
        return node instanceof Pair pair && !pair.needsBoth();
    }
}
