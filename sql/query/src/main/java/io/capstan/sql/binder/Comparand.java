package io.capstan.sql.binder;

import io.capstan.sql.syntax.Expr;
import java.util.List;
import java.util.function.UnaryOperator;

/// One side of a comparison: a value, or the fields of a row constructor. Two rows are compared
/// field by field, so each field can take its type from its counterpart.
record Comparand(List<Operand> fields, boolean isRow, int position) {
    static Comparand bind(ExpressionBinder binder, Expr expr) {
        return expr instanceof Expr.Row row
                ? new Comparand(
                        new SelectListBinder(binder).expand(row.fields()), true, row.position())
                : of(binder.operand(expr));
    }

    static Comparand of(Operand value) {
        return new Comparand(List.of(value), false, value.position());
    }

    Comparand map(UnaryOperator<Operand> change) {
        return new Comparand(fields.stream().map(change).toList(), isRow, position);
    }

    Operand asValue(Coercions coercions) {
        return isRow
                ? new Operand(CompositeBinder.rowOf(fields, coercions), position)
                : fields.getFirst();
    }
}
