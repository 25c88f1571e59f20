package io.capstan.sql.table;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Evaluates the row filters of publications. These use only built-in types and immutable built-in
/// functions.
public final class RowFilter {
    private RowFilter() {}

    /// The test takes the values of all columns of `shown`, by position. A row passes if any of the
    /// expressions is true, or if there is none. One thread at a time may use it.
    public static Predicate<@Nullable Object[]> bind(
            SqlCatalog catalog,
            TableDefinition shown,
            List<StoredExpression> anyOf,
            FunctionContext context) {
        if (anyOf.isEmpty()) return _ -> true;
        var names = new DetachedScope(catalog, shown, context);
        List<RowExpression> conditions =
                anyOf.stream()
                        .map(each -> names.scope().condition(each, Clause.ROW_FILTER))
                        .toList();
        Supplier<Execution> executions = names.finish();
        return row -> {
            Execution execution = executions.get();
            for (RowExpression condition : conditions)
                if (Boolean.TRUE.equals(condition.evaluate(execution, row))) return true;
            return false;
        };
    }
}
