package io.capstan.sql.type.jsonpath;

import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonText;
import io.capstan.sql.type.jsonpath.PathNode.Operator;
import java.util.List;
import java.util.stream.Collectors;

/// Spells a path as PostgreSQL does.
final class PathPrinter {
    private static final int SIGN_PRIORITY = 5;

    private PathPrinter() {}

    static String print(PathNode node, boolean enclosed) {
        String text = print(node);
        return enclosed && (priority(node) <= SIGN_PRIORITY || node instanceof PathNode.LikeRegex)
                ? "(" + text + ")"
                : text;
    }

    private static String print(PathNode node) {
        return switch (node) {
            case PathNode.Root _ -> "$";
            case PathNode.Current _ -> "@";
            case PathNode.Last _ -> "last";
            case PathNode.Variable(String name) -> "$" + JsonText.quote(name);
            case PathNode.Literal(Json value) -> JsonText.format(value);
            case PathNode.Chain(PathNode head, List<PathStep> steps) ->
                    head(head)
                            + steps.stream().map(PathPrinter::step).collect(Collectors.joining());
            case PathNode.Signed(boolean negative, PathNode operand) ->
                    (negative ? "-" : "+") + print(operand, true);
            case PathNode.Arithmetic(var operator, var left, var right) ->
                    binary(operator, left, right);
            case PathNode.Comparison(var operator, var left, var right) ->
                    binary(operator, left, right);
            case PathNode.Junction(var operator, var left, var right) ->
                    binary(operator, left, right);
            case PathNode.Not(var operand) -> "!(" + print(operand) + ")";
            case PathNode.IsUnknown(var operand) -> "(" + print(operand) + ") is unknown";
            case PathNode.Exists(var operand) -> "exists (" + print(operand) + ")";
            case PathNode.LikeRegex(var operand, String pattern, String flags) ->
                    print(operand, true)
                            + " like_regex "
                            + JsonText.quote(pattern)
                            + (flags.isEmpty() ? "" : " flag \"" + flags + "\"");
        };
    }

    private static String head(PathNode head) {
        return head instanceof PathNode.Literal(Json.Numeric _)
                        || head instanceof PathNode.Condition
                ? "(" + print(head) + ")"
                : print(head, true);
    }

    private static String binary(Operator operator, PathNode left, PathNode right) {
        return print(left, priority(left) <= operator.priority)
                + " "
                + operator.symbol
                + " "
                + print(right, priority(right) <= operator.priority);
    }

    private static int priority(PathNode node) {
        return switch (node) {
            case PathNode.Arithmetic arithmetic -> arithmetic.operator().priority;
            case PathNode.Comparison comparison -> comparison.operator().priority;
            case PathNode.Junction junction -> junction.operator().priority;
            case PathNode.Signed _ -> SIGN_PRIORITY;
            default -> SIGN_PRIORITY + 1;
        };
    }

    private static String step(PathStep step) {
        return switch (step) {
            case PathStep.Member(String name) -> "." + JsonText.quote(name);
            case PathStep.AllMembers _ -> ".*";
            case PathStep.AllElements _ -> "[*]";
            case PathStep.Elements(var subscripts) ->
                    subscripts.stream()
                            .map(PathPrinter::subscript)
                            .collect(Collectors.joining(",", "[", "]"));
            case PathStep.Descendants(int first, int last) ->
                    first == 0 && last == PathStep.Descendants.DEEPEST
                            ? ".**"
                            : ".**{"
                                    + level(first)
                                    + (first == last ? "" : " to " + level(last))
                                    + "}";
            case PathStep.Filter(var condition) -> "?(" + print(condition) + ")";
            case PathStep.DateTime(var template) ->
                    ".datetime(" + (template == null ? "" : JsonText.quote(template)) + ")";
            case PathStep.Method method -> method.call();
        };
    }

    private static String subscript(PathStep.Subscript subscript) {
        return print(subscript.from())
                + (subscript.to() == null ? "" : " to " + print(subscript.to()));
    }

    private static String level(int level) {
        return level == PathStep.Descendants.DEEPEST ? "last" : Integer.toString(level);
    }
}
