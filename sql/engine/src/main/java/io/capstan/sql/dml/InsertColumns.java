package io.capstan.sql.dml;

import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.table.write.RowChanges;
import io.capstan.sql.table.write.TableChanges;
import io.capstan.sql.table.write.WritableTable;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The columns to which INSERT, or the INSERT of MERGE, gives values, and how those become a row.
final class InsertColumns {
    private final Destination destination;

    /// For each value its position in the row; -1 if OVERRIDING USER VALUE drops it.
    private final int[] positions;

    /// `named` has the position in the named relation for each value. `isDefault` tells whether the
    /// value with an index is always DEFAULT.
    InsertColumns(
            Destination destination,
            List<Integer> named,
            Dml.Overriding overriding,
            IntPredicate isDefault) {
        this.destination = destination;
        positions = new int[named.size()];
        var assigned = new BitSet();
        for (int i = 0; i < positions.length; i++) {
            positions[i] = destination.basePosition(named.get(i));
            if (assigned.get(positions[i]))
                throw SqlErrors.of(
                        SqlState.SYNTAX_ERROR,
                        "multiple assignments to same column \"%s\"",
                        destination.relation().base().columns().get(positions[i]).name());
            assigned.set(positions[i]);
            TableColumn column = destination.column(positions[i]).orElse(null);
            if (column == null) continue;
            boolean identity = column.defaultValue() instanceof ColumnDefault.Identity;
            if (identity && overriding == Dml.Overriding.USER_VALUE) positions[i] = -1;
            if (!TargetColumns.isGeneratedAlways(column)
                    || isDefault.test(i)
                    || (identity && overriding != Dml.Overriding.NONE)) continue;
            SqlException error =
                    TargetColumns.generatedAlways(
                            "cannot insert a non-DEFAULT value into column \"%s\"", column);
            throw identity ? error.withHint("Use OVERRIDING SYSTEM VALUE to override.") : error;
        }
    }

    boolean omitsOnlyReplayableDefaults() {
        WritableTable table = destination.table();
        if (table == null) return true;
        var omitted = new BitSet();
        omitted.set(0, table.definition().columns().size());
        for (int position : positions) if (position >= 0) omitted.clear(position);
        return omitted.stream().allMatch(table::hasReplayableDefault);
    }

    /// `namesDefault`: whether some value is the word DEFAULT.
    Stream<TableWrite> write(boolean namesDefault) {
        Map<Integer, TableWrite.Value> values = new TreeMap<>();
        WritableTable table = destination.table();
        for (int i = 0; table != null && i < table.definition().columns().size(); i++)
            values.put(i, TableWrite.Value.DEFAULT);
        if (!namesDefault)
            for (int position : positions) values.replace(position, TableWrite.Value.GIVEN);
        return destination.write(values);
    }

    /// The complete row.
    @Nullable Object[] row(@Nullable Object[] values, RowChanges changes, Execution execution) {
        @Nullable Object[] row = changes.newRow();
        for (int i = 0; i < positions.length; i++)
            if (positions[i] >= 0) row[positions[i]] = values[i];
        destination.complete(row, changes, execution);
        return row;
    }

    /// The same for the only row of VALUES into a table. Values and defaults are computed in the
    /// order of the columns, so `currval` sees the serial column before it.
    @Nullable Object[] rowInColumnOrder(
            List<Expression> values, RowChanges changes, Execution execution) {
        @Nullable Object[] row = changes.newRow();
        @Nullable Expression[] byPosition = new Expression[row.length];
        for (int i = 0; i < positions.length; i++)
            if (positions[i] >= 0) byPosition[positions[i]] = values.get(i);
        for (int position = 0; position < row.length; position++) {
            Expression value = byPosition[position];
            if (value != null) row[position] = value.evaluate(execution);
            ((TableChanges) changes).applyDefault(row, position);
        }
        changes.complete(row);
        return row;
    }
}
