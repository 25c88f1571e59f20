package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.syntax.Expr;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Binds the names that may be [Variables].
record VariableBinder(Scope scope, @Nullable Variables variables) {
    VariableBinder(ExpressionBinder binder) {
        this(binder.scope(), binder.state().variablesIn(binder.scope()));
    }

    /// Null if the name means no variable.
    @Nullable NamedValue column(Expr.ColumnRef reference) {

        if (variables == null) return null;
        List<String> parts = new ArrayList<>(reference.qualifier());
        parts.add(reference.name());
        if (!variables.declares(parts)) return null;
        if (variables.conflict() == Variables.Conflict.USE_VARIABLE
                || scope.meansRowVersion(reference)
                || !resolves(() -> scope.column(reference)))
            return new NamedValue(
                    reference.name(),
                    valueAt(variables, parts, reference.position()),
                    reference.position());
        if (variables.conflict() == Variables.Conflict.USE_COLUMN
                || !resolves(() -> variables.value(parts))) return null;
        throw SqlErrors.of(
                        SqlState.AMBIGUOUS_COLUMN,
                        "column reference \"%s\" is ambiguous",
                        String.join(".", parts))
                .withDetail("It could refer to either a PL/pgSQL variable or a table column.")
                .at(reference.position());
    }

    /// The row that `variable.*` stands for, or null.
    @Nullable Operand row(Expr.Star star) {

        if (variables == null
                || star.qualifier().isEmpty()
                || !variables.declares(star.qualifier())
                || resolves(() -> scope.table(star.qualifier(), star.position()))) return null;
        return new Operand(valueAt(variables, star.qualifier(), star.position()), star.position());
    }

    @Nullable Expression parameter(int number) {

        List<String> name = List.of("$" + number);
        return variables != null && variables.declares(name) ? variables.value(name) : null;
    }

    private static Expression valueAt(Variables variables, List<String> parts, int position) {
        try {
            return variables.value(parts);
        } catch (SqlException error) {
            throw error.at(position);
        }
    }

    private static boolean resolves(Supplier<?> lookup) {
        try {
            var _ = lookup.get();
            return true;
        } catch (SqlException error) {
            return error.state() == SqlState.AMBIGUOUS_COLUMN;
        }
    }
}
