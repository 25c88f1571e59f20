package io.capstan.sql.type.search;

import io.capstan.sql.type.search.TsQuery.Node;
import io.capstan.sql.type.search.TsQuery.Not;
import io.capstan.sql.type.search.TsQuery.Operator;
import io.capstan.sql.type.search.TsQuery.Pair;
import io.capstan.sql.type.search.TsQuery.Term;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a document matches a query. Outside a phrase it only matters whether a term
/// occurs. Inside one, each part yields the positions at which its matches end.
public final class TsMatch {
    /// Where the terms of a query occur.
    public interface Document {
        /// The positions in ascending order, without weights. Null if the term occurs at unknown
        /// positions, which satisfies no phrase.
        int @Nullable [] positions(Term term);
    }

    /// A part matches at `ends`, or everywhere else if it is `negated`. A match begins `width`
    /// positions before its end.
    @SuppressWarnings("ArrayRecordComponent")
    private record Matches(int[] ends, boolean negated, int width) {
        boolean isEmpty() {
            return ends.length == 0 && !negated;
        }
    }

    private static final Matches NOWHERE = new Matches(Positions.NONE, false, 0);

    private TsMatch() {}

    public static boolean matches(TsVector vector, TsQuery query) {
        return matches(term -> positions(vector, term), query);
    }

    public static boolean matches(Document document, TsQuery query) {
        return query.root() != null && holds(document, query.root());
    }

    private static int @Nullable [] positions(TsVector vector, Term term) {
        List<TsVector.Lexeme> found = vector.find(term);
        if (found.isEmpty()) return Positions.NONE;
        var positions = new BitSet();
        for (TsVector.Lexeme lexeme : found) {
            if (lexeme.places().length == 0) return null;
            for (int place : lexeme.places()) {
                if (term.accepts(place)) positions.set(Positions.position(place));
            }
        }
        int[] all = new int[positions.cardinality()];
        for (int i = 0, next = -1; i < all.length; i++) {
            next = positions.nextSetBit(next + 1);
            all[i] = next;
        }
        return all;
    }

    private static boolean holds(Document document, Node node) {
        return switch (node) {
            case Term term -> {
                int[] positions = document.positions(term);
                yield positions == null || positions.length > 0;
            }
            case Not not -> !holds(document, not.operand());
            case Pair pair ->
                    switch (pair.operator()) {
                        case AND -> holds(document, pair.left()) && holds(document, pair.right());
                        case OR -> holds(document, pair.left()) || holds(document, pair.right());
                        case PHRASE -> {
                            Matches matches = locate(document, pair);
                            yield matches != null && !matches.isEmpty();
                        }
                    };
        };
    }

    /// Null if the positions are unknown.
    private static @Nullable Matches locate(Document document, Node node) {
        return switch (node) {
            case Term term -> {
                int[] positions = document.positions(term);
                yield positions == null ? null : new Matches(positions, false, 0);
            }
            case Not not -> {
                Matches inner = locate(document, not.operand());
                yield inner == null
                        ? null
                        : new Matches(inner.ends(), !inner.negated(), inner.width());
            }
            case Pair pair ->
                    join(pair, locate(document, pair.left()), locate(document, pair.right()));
        };
    }

    private static @Nullable Matches join(
            Pair pair, @Nullable Matches left, @Nullable Matches right) {
        boolean either = pair.operator() == Operator.OR;
        boolean noLeft = left != null && left.isEmpty();
        boolean noRight = right != null && right.isEmpty();
        if (either ? noLeft && noRight : noLeft || noRight) return NOWHERE;
        if (left == null || right == null) return null;
        int leftWidth = noLeft ? 0 : left.width();
        int rightWidth = noRight ? 0 : right.width();
        boolean isPhrase = pair.operator() == Operator.PHRASE;
        int width =
                isPhrase
                        ? leftWidth + pair.distance() + rightWidth
                        : Math.max(leftWidth, rightWidth);
        return merge(
                left, width - leftWidth, right, isPhrase ? 0 : width - rightWidth, either, width);
    }

    /// The union or intersection, after the ends of both sides have been shifted.
    private static Matches merge(
            Matches left, int leftShift, Matches right, int rightShift, boolean either, int width) {
        boolean negated =
                either ? left.negated() || right.negated() : left.negated() && right.negated();
        int[] ends = new int[left.ends().length + right.ends().length];
        int count = 0;
        for (int l = 0, r = 0; l < left.ends().length || r < right.ends().length; ) {
            int nextLeft = l < left.ends().length ? left.ends()[l] + leftShift : Integer.MAX_VALUE;
            int nextRight =
                    r < right.ends().length ? right.ends()[r] + rightShift : Integer.MAX_VALUE;
            int end = Math.min(nextLeft, nextRight);
            boolean inLeft = (nextLeft == end) != left.negated();
            boolean inRight = (nextRight == end) != right.negated();
            if ((either ? inLeft || inRight : inLeft && inRight) != negated) ends[count++] = end;
            if (nextLeft == end) l++;
            if (nextRight == end) r++;
        }
        return new Matches(Arrays.copyOf(ends, count), negated, width);
    }
}
