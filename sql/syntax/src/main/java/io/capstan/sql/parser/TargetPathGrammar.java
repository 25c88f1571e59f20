package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import java.util.ArrayList;
import java.util.List;

/// The fields, subscripts and slices after the name of a column that a statement writes.
final class TargetPathGrammar {
    private TargetPathGrammar() {}

    static List<Expr> steps(Tokens in) {
        List<Expr> steps = new ArrayList<>();
        while (in.atAny(".", "[")) in.add(steps, step(in));
        return List.copyOf(steps);
    }

    private static Expr step(Tokens in) {
        int position = in.position();
        var before = new Expr.NullLiteral(position);
        if (in.accept("."))
            return new Expr.FieldAccess(
                    before, in.accept("*") ? null : NameGrammar.label(in), position);
        in.expect("[");
        Expr lower = in.at(":") ? null : ExpressionGrammar.expression(in);
        if (lower != null && in.accept("]"))
            return new Expr.Subscript(before, lower, false, position);
        in.expect(":");
        Expr upper = in.at("]") ? null : ExpressionGrammar.expression(in);
        in.expect("]");
        return new Expr.Slice(before, lower, upper, false, position);
    }
}
