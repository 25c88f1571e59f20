package io.capstan.sql.type.search;

import io.capstan.sql.type.search.TsQuery.Node;
import io.capstan.sql.type.search.TsQuery.Operator;
import org.jspecify.annotations.Nullable;

/// A part of a query from which stop words have been removed. It remembers how many positions they
/// took at its edges, which a phrase around it adds to its distance. A part without a node has the
/// same width in both fields.
public record QueryPart(@Nullable Node node, int skippedLeft, int skippedRight) {
    public static final QueryPart STOP_WORD = new QueryPart(null, 0, 0);

    public static QueryPart of(Node node) {
        return new QueryPart(node, 0, 0);
    }

    QueryPart negated() {
        return node == null
                ? this
                : new QueryPart(new TsQuery.Not(node), skippedLeft, skippedRight);
    }

    public QueryPart join(Operator operator, int distance, QueryPart right) {
        boolean isPhrase = operator == Operator.PHRASE;
        int gap = isPhrase ? skippedRight + distance + right.skippedLeft : 0;
        if (node == null && right.node == null) {
            int width = isPhrase ? gap : Math.max(skippedLeft, right.skippedLeft);
            return new QueryPart(null, width, width);
        }
        if (node == null)
            return isPhrase ? new QueryPart(right.node, gap, right.skippedRight) : right;
        if (right.node == null) return isPhrase ? new QueryPart(node, skippedLeft, gap) : this;
        var pair = new TsQuery.Pair(operator, Math.min(gap, Short.MAX_VALUE), node, right.node);
        return isPhrase ? new QueryPart(pair, skippedLeft, right.skippedRight) : of(pair);
    }
}
