package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.Window;
import io.capstan.sql.syntax.Window.Bound;
import io.capstan.sql.syntax.Window.BoundKind;
import io.capstan.sql.syntax.Window.Exclusion;
import java.util.List;

/// OVER and WINDOW.
final class WindowGrammar {
    private WindowGrammar() {}

    static Window window(Tokens in) {
        int position = in.position();
        return in.at("(")
                ? in.nesting().below(1, () -> specification(in))
                : new Window.Named(NameGrammar.name(in), position);
    }

    static Window.Definition definition(Tokens in) {
        String name = NameGrammar.name(in);
        in.expect("as");
        return new Window.Definition(name, specification(in));
    }

    private static Window.Specification specification(Tokens in) {
        int position = in.position();
        in.expect("(");
        String base =
                in.current().isName() && !in.at("partition") && !atFrame(in)
                        ? NameGrammar.name(in)
                        : null;
        List<Expr> partitionBy =
                in.acceptPhrase("partition", "by") ? ExpressionGrammar.expressions(in) : List.of();
        List<SortKey> orderBy = SortGrammar.orderBy(in);
        Window.Frame frame = atFrame(in) ? frame(in) : null;
        in.expect(")");
        return new Window.Specification(base, partitionBy, orderBy, frame, position);
    }

    private static boolean atFrame(Tokens in) {
        return in.atAny("rows", "range", "groups");
    }

    private static Window.Frame frame(Tokens in) {
        Window.Unit unit = in.expectConstant(Window.Unit.class);
        boolean between = in.accept("between");
        int startPosition = in.position();
        Bound start = bound(in);
        if (between) {
            in.expect("and");
        }
        int endPosition = in.position();
        Bound end = between ? bound(in) : new Bound(BoundKind.CURRENT_ROW, null);
        if (start.kind() == BoundKind.UNBOUNDED_FOLLOWING) {
            throw invalid("frame start cannot be UNBOUNDED FOLLOWING", startPosition);
        }
        if (!between && start.kind() == BoundKind.FOLLOWING) {
            throw invalid(
                    "frame starting from following row cannot end with current row", startPosition);
        }
        checkEnd(start.kind(), end.kind(), endPosition);
        return new Window.Frame(unit, between, start, end, exclusion(in));
    }

    private static void checkEnd(BoundKind start, BoundKind end, int position) {
        if (end == BoundKind.UNBOUNDED_PRECEDING) {
            throw invalid("frame end cannot be UNBOUNDED PRECEDING", position);
        }
        if (end.compareTo(start) < 0) {
            String row = start == BoundKind.CURRENT_ROW ? "current" : "following";
            throw invalid(
                    "frame starting from " + row + " row cannot have preceding rows", position);
        }
    }

    private static Bound bound(Tokens in) {
        if (in.accept("unbounded", "preceding")) {
            return new Bound(BoundKind.UNBOUNDED_PRECEDING, null);
        }
        if (in.accept("unbounded", "following")) {
            return new Bound(BoundKind.UNBOUNDED_FOLLOWING, null);
        }
        if (in.accept("current", "row")) {
            return new Bound(BoundKind.CURRENT_ROW, null);
        }
        Expr offset = ExpressionGrammar.expression(in);
        boolean preceding = in.expectAny("preceding", "following").equals("preceding");
        return new Bound(preceding ? BoundKind.PRECEDING : BoundKind.FOLLOWING, offset);
    }

    private static Exclusion exclusion(Tokens in) {
        if (!in.accept("exclude") || in.acceptPhrase("no", "others")) {
            return Exclusion.NO_OTHERS;
        }
        if (in.acceptPhrase("current", "row")) {
            return Exclusion.CURRENT_ROW;
        }
        return in.expectAny("group", "ties").equals("group") ? Exclusion.GROUP : Exclusion.TIES;
    }

    private static SqlException invalid(String message, int position) {
        return new SqlException(SqlState.WINDOWING_ERROR, message).at(position);
    }
}
