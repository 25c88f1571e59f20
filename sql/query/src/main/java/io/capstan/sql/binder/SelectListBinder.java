package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.SelectItem;
import java.util.ArrayList;
import java.util.List;

/// Binds lists in which `*` stands for several values: select lists, RETURNING, VALUES and ROW.
record SelectListBinder(ExpressionBinder binder) {
    /// The most entries of a list, as in PostgreSQL. More fail with 54011.
    private static final int MAX_ENTRIES = 1664;

    List<NamedValue> bind(List<SelectItem> items) {
        List<NamedValue> columns = new ArrayList<>();
        for (SelectItem item : items) {
            for (NamedValue column : bind(item.expr())) {
                columns.add(
                        item.alias() == null || item.expr() instanceof Expr.Star
                                ? column
                                : column.named(item.alias()));
            }
            checkLength(columns.size());
        }
        return columns;
    }

    /// A row of INSERT's VALUES, which may contain DEFAULT.
    List<Operand> expandWithDefaults(List<Expr> exprs) {
        List<Operand> operands = new ArrayList<>(exprs.size());
        for (Expr expr : exprs) {
            if (Exprs.isStar(expr)) operands.addAll(expand(List.of(expr)));
            else operands.add(binder.valueOrDefault(expr));
        }
        return operands;
    }

    List<Operand> expand(List<Expr> exprs) {
        List<Operand> operands = new ArrayList<>();
        for (Expr expr : exprs) {
            bind(expr).forEach(column -> operands.add(column.operand()));
            checkLength(operands.size());
        }
        return operands;
    }

    static void checkLength(int entries) {
        if (entries > MAX_ENTRIES) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS,
                    "target lists can have at most " + MAX_ENTRIES + " entries");
        }
    }

    private List<NamedValue> bind(Expr expr) {
        return switch (expr) {
            case Expr.Star star -> star(star);
            case Expr.FieldAccess access when access.field() == null ->
                    binder.scope()
                            .asColumnsOfRelation(access.row())
                            .map(this::star)
                            .orElseGet(() -> fields(access.row()));
            case Expr.ColumnRef column -> List.of(binder.columnOrCall(column));
            case Expr.ScalarSubquery subquery ->
                    List.of(new SubqueryBinder(binder).scalar(subquery));
            default ->
                    List.of(
                            new NamedValue(
                                    ColumnNames.of(expr), binder.bind(expr), Exprs.start(expr)));
        };
    }

    private List<NamedValue> fields(Expr row) {
        List<NamedValue> fields = new CompositeBinder(binder).expand(binder.operand(row));
        binder.state().viewText(binder.scope()).ifPresent(text -> text.fields(row, fields));
        return fields;
    }

    private List<NamedValue> star(Expr.Star star) {
        Operand variable = new VariableBinder(binder).row(star);
        if (variable != null) return CompositeBinder.fieldsOf(variable);
        Scope scope = binder.scope();
        if (star.qualifier().isEmpty() && scope.names().tables().isEmpty()) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR, "SELECT * with no tables specified is not valid")
                    .at(star.position());
        }
        List<NamedValue> visible =
                star.qualifier().isEmpty()
                        ? scope.names().columns()
                        : scope.table(star.qualifier(), star.position()).columns();
        List<NamedValue> columns =
                visible.stream().map(column -> column.at(star.position())).toList();
        columns.forEach(column -> binder.state().use(column.value()));
        binder.state().viewText(scope).ifPresent(text -> text.star(star, columns, scope));
        return columns;
    }
}
