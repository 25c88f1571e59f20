package io.capstan.sql.type.search;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A `tsquery`: a tree of lexemes and operators, or nothing. No tree is deeper than [#MAX_DEPTH],
/// so code may walk it recursively.
public record TsQuery(@Nullable Node root) {
    /// A deeper query is an error.
    public static final int MAX_DEPTH = 1000;

    /// A query with more terms and operators is an error.
    public static final int MAX_NODES = 1 << 18;

    public static final int MAX_DISTANCE = 1 << 14;
    public static final TsQuery EMPTY = new TsQuery(null);

    /// A part of a query.
    public sealed interface Node {
        default int depth() {
            return 1;
        }

        default int size() {
            return 1;
        }
    }

    /// A lexeme. `weights` has a bit for each weight that it accepts; 0 accepts all.
    public record Term(Bytes word, int weights, boolean isPrefix) implements Node {
        public boolean matches(Bytes lexeme) {
            return isPrefix ? lexeme.startsWith(word) : lexeme.equals(word);
        }

        public boolean accepts(int place) {
            return weights == 0 || (weights >> Positions.weight(place) & 1) != 0;
        }
    }

    /// `!operand`.
    public record Not(Node operand, int depth, int size) implements Node {
        public Not(Node operand) {
            this(operand, operand.depth() + 1, operand.size() + 1);
            checkLimits(depth, size);
        }
    }

    /// Two operands. Only a phrase has a distance other than 0.
    public record Pair(Operator operator, int distance, Node left, Node right, int depth, int size)
            implements Node {
        public Pair(Operator operator, int distance, Node left, Node right) {
            this(
                    operator,
                    distance,
                    left,
                    right,
                    Math.max(left.depth(), right.depth()) + 1,
                    left.size() + right.size() + 1);
            checkLimits(depth, size);
        }
    }

    /// The operators of a [Pair].
    public enum Operator {
        OR(3, 1),
        AND(2, 2),
        PHRASE(4, 3);

        /// The number in the binary format, where NOT has 1.
        public final int code;

        /// A higher one binds more tightly.
        final int binding;

        Operator(int code, int binding) {
            this.binding = binding;
            this.code = code;
        }
    }

    /// An empty operand is left out.
    public TsQuery combine(Operator operator, int distance, TsQuery other) {
        if (root == null) return other;
        return other.root == null
                ? this
                : new TsQuery(new Pair(operator, distance, root, other.root));
    }

    public TsQuery negated() {
        return root == null ? this : new TsQuery(new Not(root));
    }

    /// All terms, from right to left.
    public List<Term> terms() {
        var terms = new ArrayList<Term>();
        if (root != null) collect(root, terms);
        return terms;
    }

    public int size() {
        return root == null ? 0 : root.size();
    }

    public static int checkDistance(long distance) {
        if (distance < 0 || distance > MAX_DISTANCE)
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "distance in phrase operator must be an integer value between zero and %s inclusive",
                    MAX_DISTANCE);
        return (int) distance;
    }

    static void checkLimits(int depth, int size) {
        if (depth > MAX_DEPTH)
            throw new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                    .withDetail("A tsquery can be " + MAX_DEPTH + " operators deep.");
        if (size > MAX_NODES)
            throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "tsquery is too large");
    }

    private static void collect(Node node, List<Term> terms) {
        switch (node) {
            case Term term -> terms.add(term);
            case Not not -> collect(not.operand(), terms);
            case Pair pair -> {
                collect(pair.right(), terms);
                collect(pair.left(), terms);
            }
        }
    }
}
