package io.capstan.sql.type.jsonpath;

import io.capstan.sql.type.json.Json;
import java.util.List;

/// An expression or a predicate of a [JsonPath].
public sealed interface PathNode {
    /// A node whose value is true, false or unknown.
    sealed interface Condition extends PathNode {}

    /// The operators with two operands. A higher priority binds more tightly.
    enum Operator {
        OR("||", 0),
        AND("&&", 1),
        EQUAL("==", 2),
        NOT_EQUAL("!=", 2),
        LESS("<", 2),
        AT_MOST("<=", 2),
        GREATER(">", 2),
        AT_LEAST(">=", 2),
        STARTS_WITH("starts with", 2),
        ADD("+", 3),
        SUBTRACT("-", 3),
        MULTIPLY("*", 4),
        DIVIDE("/", 4),
        MODULO("%", 4);

        public final String symbol;
        final int priority;

        Operator(String symbol, int priority) {
            this.symbol = symbol;
            this.priority = priority;
        }
    }

    /// `$`.
    record Root() implements PathNode {}

    /// `@`.
    record Current() implements PathNode {}

    /// `last`, in a subscript.
    record Last() implements PathNode {}

    /// `$name`.
    record Variable(String name) implements PathNode {}

    /// A number, a string, `true`, `false` or `null`.
    record Literal(Json value) implements PathNode {}

    /// Steps that are applied to each item of `head`, which is no chain itself.
    record Chain(PathNode head, List<PathStep> steps) implements PathNode {}

    /// `+a` or `-a`.
    record Signed(boolean negative, PathNode operand) implements PathNode {}

    /// `a + b` and its like.
    record Arithmetic(Operator operator, PathNode left, PathNode right) implements PathNode {}

    /// `a == b` and its like, and `starts with`.
    record Comparison(Operator operator, PathNode left, PathNode right) implements Condition {}

    /// `&&` or `||`.
    record Junction(Operator operator, Condition left, Condition right) implements Condition {}

    /// `!(a)`.
    record Not(Condition operand) implements Condition {}

    /// `(a) is unknown`.
    record IsUnknown(Condition operand) implements Condition {}

    /// `exists (a)`.
    record Exists(PathNode operand) implements Condition {}

    /// `a like_regex "pattern" flag "i"`.
    record LikeRegex(PathNode operand, String pattern, String flags) implements Condition {}
}
