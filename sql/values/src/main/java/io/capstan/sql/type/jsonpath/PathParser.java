package io.capstan.sql.type.jsonpath;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonParser;
import io.capstan.sql.type.jsonpath.PathLexer.Kind;
import io.capstan.sql.type.jsonpath.PathNode.Condition;
import io.capstan.sql.type.jsonpath.PathNode.Operator;
import io.capstan.sql.type.number.Integers;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses a JSON path (PostgreSQL's manual, 9.16.2).
final class PathParser {
    /// A path with more operators and steps is refused with 54001: its evaluation recurses over
    /// them.
    private static final int MAX_PARTS = 250;

    /// The same for parentheses. The canonical text has at most one pair for each part.
    private static final int MAX_NESTING = MAX_PARTS + 1;

    private static final int COMPARISON = 2;
    private static final int PRODUCT = 4;

    private final String text;
    private final PathLexer in;
    private int parts;
    private int nesting;
    private int openFilters;
    private int openSubscripts;

    PathParser(String text) {
        this.text = text;
        in = new PathLexer(text);
    }

    JsonPath path() {
        if (in.kind == Kind.END)
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    "invalid input syntax for type jsonpath: \"" + text + "\"");
        boolean lax = accept("lax") || !accept("strict");
        PathNode root = binary(0);
        require(in.kind == Kind.END);
        return new JsonPath(lax, root, (lax ? "" : "strict ") + PathPrinter.print(root, true));
    }

    /// Reads operators of at least this priority.
    private PathNode binary(int priority) {
        PathNode left = unary();
        while (true) {
            Operator operator = operatorAhead();
            if (priority <= COMPARISON && at("like_regex")) left = likeRegex(expression(left));
            else if (operator == null || operator.priority < priority) return left;
            else left = operation(operator, left);
        }
    }

    private @Nullable Operator operatorAhead() {
        if (at("starts")) return Operator.STARTS_WITH;
        for (Operator operator : Operator.values()) {
            if (at(operator.symbol)) return operator;
        }
        return null;
    }

    private PathNode operation(Operator operator, PathNode left) {
        require(left instanceof Condition == operator.priority < COMPARISON);
        countPart();
        in.advance();
        if (left instanceof Condition first)
            return new PathNode.Junction(operator, first, condition(binary(operator.priority + 1)));
        if (operator == Operator.STARTS_WITH) {
            expect("with");
            require(in.kind == Kind.STRING || in.kind == Kind.VARIABLE);
            return new PathNode.Comparison(operator, left, primary());
        }
        PathNode right = expression(binary(operator.priority + 1));
        return operator.priority == COMPARISON
                ? new PathNode.Comparison(operator, left, right)
                : new PathNode.Arithmetic(operator, left, right);
    }

    private PathNode likeRegex(PathNode operand) {
        countPart();
        in.advance();
        String pattern = string();
        String flags = accept("flag") ? string() : "";
        var sorted = new StringBuilder();
        for (char flag : "ismxq".toCharArray()) {
            if (flags.indexOf(flag) >= 0) sorted.append(flag);
        }
        String unknown = flags.replaceAll("[ismxq]", "");
        if (!unknown.isEmpty())
            throw new SqlException(SqlState.SYNTAX_ERROR, "invalid input syntax for type jsonpath")
                    .withDetail(
                            "Unrecognized flag character \""
                                    + unknown.charAt(0)
                                    + "\" in LIKE_REGEX predicate.");
        if (flags.contains("x") && !flags.contains("q"))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "XQuery \"x\" flag (expanded regular expressions) is not implemented");
        return new PathNode.LikeRegex(operand, pattern, sorted.toString());
    }

    private PathNode unary() {
        if (at("+") || at("-") || at("!") || at("exists")) countPart();
        if (accept("!"))
            return new PathNode.Not(accept("exists") ? exists() : condition(parenthesized()));
        if (accept("exists")) return exists();
        if (!at("+") && !at("-")) return chain();
        boolean negative = in.advance().equals("-");
        PathNode operand = expression(binary(PRODUCT + 1));
        if (operand instanceof PathNode.Literal(Json.Numeric(BigDecimal number)))
            return new PathNode.Literal(new Json.Numeric(negative ? number.negate() : number));
        return new PathNode.Signed(negative, operand);
    }

    private Condition exists() {
        return new PathNode.Exists(expression(parenthesized()));
    }

    private PathNode chain() {
        PathNode head = at("(") ? parenthesized() : primary();
        if (head instanceof Condition condition && accept("is")) {
            countPart();
            expect("unknown");
            return new PathNode.IsUnknown(condition);
        }
        var steps = new ArrayList<PathStep>();
        while (at(".") || at("[") || at("?")) steps.add(step());
        if (steps.isEmpty()) return head;
        if (!(head instanceof PathNode.Chain inner))
            return new PathNode.Chain(head, List.copyOf(steps));
        steps.addAll(0, inner.steps());
        return new PathNode.Chain(inner.head(), List.copyOf(steps));
    }

    private PathNode parenthesized() {
        if (++nesting > MAX_NESTING) throw tooComplex();
        expect("(");
        PathNode inner = binary(0);
        expect(")");
        nesting--;
        return inner;
    }

    private PathNode primary() {
        if (in.kind == Kind.STRING) return new PathNode.Literal(new Json.Text(in.advance()));
        if (in.kind == Kind.NUMBER)
            return new PathNode.Literal(new Json.Numeric(Numerics.parseDecimal(in.advance())));
        if (in.kind == Kind.VARIABLE) return new PathNode.Variable(in.advance());
        if (accept("$")) return new PathNode.Root();
        if (accept("@"))
            return only(
                    openFilters, new PathNode.Current(), "@ is not allowed in root expressions");
        if (accept("last"))
            return only(
                    openSubscripts,
                    new PathNode.Last(),
                    "LAST is allowed only in array subscripts");
        require(List.of("true", "false", "null").contains(in.value));
        return new PathNode.Literal(JsonParser.parse(in.advance()));
    }

    private static PathNode only(int open, PathNode node, String otherwise) {
        if (open == 0) throw new SqlException(SqlState.SYNTAX_ERROR, otherwise);
        return node;
    }

    private PathStep step() {
        countPart();
        if (accept("?")) {
            openFilters++;
            var filter = new PathStep.Filter(condition(parenthesized()));
            openFilters--;
            return filter;
        }
        if (accept("[")) return elements();
        expect(".");
        if (accept("*")) return new PathStep.AllMembers();
        if (accept("**")) return descendants();
        if (in.kind == Kind.STRING) return new PathStep.Member(in.advance());
        require(in.kind == Kind.WORD);
        String name = in.advance();
        return at("(") ? method(name) : new PathStep.Member(name);
    }

    private PathStep method(String name) {
        PathStep method =
                Arrays.stream(PathStep.Method.values())
                        .filter(known -> known.name().equalsIgnoreCase(name))
                        .findFirst()
                        .orElse(null);
        require(method != null || name.equalsIgnoreCase("datetime"));
        expect("(");
        if (method == null) method = new PathStep.DateTime(at(")") ? null : string());
        expect(")");
        return method;
    }

    private PathStep elements() {
        if (accept("*")) {
            expect("]");
            return new PathStep.AllElements();
        }
        openSubscripts++;
        var subscripts = new ArrayList<PathStep.Subscript>();
        do
            subscripts.add(
                    new PathStep.Subscript(
                            expression(binary(0)), accept("to") ? expression(binary(0)) : null));
        while (accept(","));
        openSubscripts--;
        expect("]");
        return new PathStep.Elements(List.copyOf(subscripts));
    }

    private PathStep descendants() {
        if (!accept("{")) return new PathStep.Descendants(0, PathStep.Descendants.DEEPEST);
        int first = level();
        int last = accept("to") ? level() : first;
        expect("}");
        return new PathStep.Descendants(first, last);
    }

    private int level() {
        if (accept("last")) return PathStep.Descendants.DEEPEST;
        require(in.kind == Kind.NUMBER && in.value.matches("\\d+"));
        return (int) Integers.parse(in.advance(), 0, Integer.MAX_VALUE, "integer");
    }

    private String string() {
        require(in.kind == Kind.STRING);
        return in.advance();
    }

    private PathNode expression(PathNode node) {
        require(!(node instanceof Condition));
        return node;
    }

    private Condition condition(PathNode node) {
        require(node instanceof Condition);
        return (Condition) node;
    }

    private void countPart() {
        if (++parts > MAX_PARTS) throw tooComplex();
    }

    private static SqlException tooComplex() {
        return new SqlException(
                SqlState.STATEMENT_TOO_COMPLEX,
                "jsonpath has more than " + MAX_PARTS + " operators, steps or levels");
    }

    private boolean at(String token) {
        return (in.kind == Kind.SYMBOL || in.kind == Kind.WORD) && in.value.equalsIgnoreCase(token);
    }

    private boolean accept(String token) {
        if (!at(token)) return false;
        in.advance();
        return true;
    }

    private void expect(String token) {
        require(accept(token));
    }

    private void require(boolean holds) {
        if (!holds) throw in.error("syntax error");
    }
}
