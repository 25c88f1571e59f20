package io.capstan.sql.execution;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.ExpressionWriter;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.relation.Column;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeCodec;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the shards do with the rows of a table: they decode the `columns`, drop the rows that fail
/// a condition, compute values, and reduce what is left. [RowProgramCodec] has its bytes.
record RowProgram(
        List<StoredColumn> columns,
        List<Expression> conditions,
        List<Compute.Output> computed,
        Reduction reduction) {
    /// A column that the query reads.
    ///
    /// @param number that in the stored rows; 0 for the row id, which is in the key
    /// @param missingValue that of the rows which are older than the column
    /// @param isSent false if only conditions that the shard checks read it
    record StoredColumn(
            int number, SqlType type, @Nullable Object missingValue, boolean isSent, int slot) {}

    /// A sort for more rows is not worth doing twice.
    private static final int MAX_TOP_ROWS = 4_096;

    /// As much of this work as a shard can do, so that every error stays what it would be: the
    /// conditions up to the first that cannot go there, and the rest only if all of it can.
    static RowProgram of(
            TableColumns table,
            List<Expression> conditions,
            List<Compute.Output> computed,
            Reduction reduction) {
        var writer = new ExpressionWriter();
        table.used().stream().forEach(position -> writer.declare(table.slots().get(position)));
        List<Expression> pushed = conditions.stream().takeWhile(writer::canWrite).toList();
        BitSet unsent = pushed.size() == conditions.size() ? table.filterOnly() : new BitSet();
        List<StoredColumn> columns =
                table.used().stream()
                        .mapToObj(position -> columnOf(table, position, !unsent.get(position)))
                        .toList();
        var reducing = new RowProgram(columns, pushed, computed, reduction);
        return pushed.size() == conditions.size() && reducing.canReduce(writer)
                ? reducing
                : reducing.onlyFiltering();
    }

    private static StoredColumn columnOf(TableColumns table, int position, boolean isSent) {
        Column column = table.table().columns().get(position);
        return new StoredColumn(
                column.storedNumber(),
                column.type(),
                table.table().missingValue(position),
                isSent,
                table.slots().get(position));
    }

    private boolean canReduce(ExpressionWriter writer) {
        for (Compute.Output output : computed) {
            if (!writer.canWrite(output.value())) return false;
            writer.declare(output.slot());
        }
        return writer.canWriteAll(reduction.inputs())
                && switch (reduction) {
                    case Reduction.None _ -> false;
                    case Reduction.FirstOfKeys _ -> true;
                    case Reduction.Top top ->
                            top.rows() <= MAX_TOP_ROWS
                                    && top.inputs().stream()
                                            .allMatch(key -> TypeCodec.supports(key.type()));
                    case Reduction.Groups groups ->
                            groups.calls().stream().allMatch(RowProgram::hasPartialState);
                };
    }

    private static boolean hasPartialState(AggregateCall call) {
        return !call.distinct()
                && call.order().isEmpty()
                && call.function().isMergeable()
                && ExpressionWriter.isBuiltIn(call.function());
    }

    RowProgram onlyFiltering() {
        return new RowProgram(columns, conditions, List.of(), new Reduction.None());
    }

    List<StoredColumn> sentColumns() {
        return columns.stream().filter(StoredColumn::isSent).toList();
    }

    /// For EXPLAIN.
    String summary() {
        List<String> steps = new ArrayList<>();
        if (!conditions.isEmpty()) steps.add("filter " + LogicalExpression.and(conditions).sql());
        steps.add(
                switch (reduction) {
                    case Reduction.None _ ->
                            sentColumns().size()
                                    + (sentColumns().size() == 1 ? " column" : " columns");
                    case Reduction.FirstOfKeys _ -> "distinct";
                    case Reduction.Top _ -> "top-N sort";
                    case Reduction.Groups groups ->
                            groups.keys().isEmpty() ? "partial aggregate" : "partial groups";
                });
        return String.join(", ", steps);
    }
}
