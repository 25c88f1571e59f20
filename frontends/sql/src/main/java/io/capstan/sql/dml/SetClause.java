package io.capstan.sql.dml;

import io.capstan.sql.binder.Assignments;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.table.write.RowRules;
import io.capstan.sql.table.write.WritableTable;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The SET of UPDATE or ON CONFLICT.
final class SetClause {
    private final Assignments assignments;
    private final int width;

    SetClause(WritableTable table, RowScope scope, List<Dml.Assignment> clauses) {
        this.assignments = scope.assignments(table.stored(), clauses);
        this.width = table.stored().width();
        for (Dml.Assignment clause : clauses) {
            if (clause.value() instanceof Expr.Default) continue;
            for (Name name : clause.columns()) {
                TableColumn column = table.definition().column(name.value()).orElseThrow();
                if (TargetColumns.isGeneratedAlways(column))
                    throw TargetColumns.generatedAlways(
                            "column \"%s\" can only be updated to DEFAULT", column);
            }
        }
    }

    /// The new row. `input` starts with the old row, followed by what else the clause can name.
    @Nullable Object[] apply(Execution execution, @Nullable Object[] input, RowRules rules) {
        @Nullable Object[] values = assignments.evaluate(execution, input);
        @Nullable Object[] row = Arrays.copyOf(input, width);
        for (int i = 0; i < values.length; i++) row[assignments.columns().get(i)] = values[i];
        rules.complete(row);
        return row;
    }
}
