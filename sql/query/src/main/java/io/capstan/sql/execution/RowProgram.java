package io.capstan.sql.execution;

import io.capstan.core.shard.KeyRange;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.ExpressionWriter;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.Column;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeCodec;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the shards do with the rows of a table: they decode the `columns`, drop the rows that fail
/// a condition, join the others with further tables, compute values, and reduce what is left.
/// [RowProgramCodec] has its bytes.
///
/// @param readsEntries whether the entries of an index stand for the rows; it has no columns and no
///   joins then
record RowProgram(
        boolean readsEntries,
        List<StoredColumn> columns,
        List<Expression> conditions,
        List<ProgramJoin> joins,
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
    /// conditions and joins up to the first that cannot go there, and the rest only if all of it
    /// can.
    static RowProgram of(
            Pushdown.TableSource scan,
            List<Expression> conditions,
            List<ProgramJoin> joins,
            List<Compute.Output> computed,
            Reduction reduction) {
        TableColumns table = scan.table();
        var writer = new ExpressionWriter();
        table.used().stream().forEach(position -> writer.declare(table.slots().get(position)));
        List<Expression> pushed = conditions.stream().takeWhile(writer::canWrite).toList();
        BitSet unsent = pushed.size() == conditions.size() ? table.filterOnly() : new BitSet();
        List<StoredColumn> columns = columnsOf(table, unsent);
        boolean isComplete = pushed.size() == conditions.size();
        List<ProgramJoin> sent = new ArrayList<>();
        for (int i = 0; isComplete && i < joins.size(); i++) {
            ProgramJoin join = i < ProgramJoin.MAX_JOINS ? joins.get(i).forShards(writer) : null;
            if (join != null) sent.add(join);
            isComplete =
                    join != null && join.conditions().size() == joins.get(i).conditions().size();
        }
        boolean readsEntries = !scan.index().primary() && columns.isEmpty();
        var reducing = new RowProgram(readsEntries, columns, pushed, sent, computed, reduction);
        return isComplete && reducing.canReduce(writer)
                ? reducing
                : reducing.unreduced(sent.size());
    }

    static List<StoredColumn> columnsOf(TableColumns table, BitSet unsent) {
        return table.used().stream()
                .mapToObj(position -> columnOf(table, position, !unsent.get(position)))
                .toList();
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
        return Compute.canWrite(computed, writer)
                && writer.canWriteAll(reduction.inputs())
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

    /// Without a reduction, and with at most so many joins. The last of them can drop rows.
    RowProgram unreduced(int maxJoins) {
        int count = maxJoins;
        while (count > 0 && !joins.get(count - 1).canDropRows()) count--;
        return new RowProgram(
                readsEntries,
                columns,
                conditions,
                joins.subList(0, count),
                List.of(),
                new Reduction.None());
    }

    boolean reduces() {
        return !(reduction instanceof Reduction.None);
    }

    /// The references to columns and computed values after the scan's own conditions.
    List<SlotValue> laterReferences() {
        List<Expression> all = new ArrayList<>(Compute.values(computed));
        all.addAll(reduction.inputs());
        for (ProgramJoin join : joins) all.addAll(join.inputs());
        return Expressions.references(all);
    }

    List<StoredColumn> sentColumns() {
        return columns.stream().filter(StoredColumn::isSent).toList();
    }

    List<KeyRange> partners() {
        List<KeyRange> ranges = new ArrayList<>();
        for (ProgramJoin join : joins) {
            JoinPartner partner = join.partner();
            if (partner != null) ranges.add(partner.range());
        }
        return ranges;
    }

    /// For EXPLAIN.
    String summary() {
        List<String> steps = new ArrayList<>();
        addFilter(conditions, steps);
        for (ProgramJoin join : joins) {
            JoinPartner partner = join.partner();
            steps.add(partner == null ? "join if small" : "join if together");
            if (partner != null) addFilter(partner.conditions(), steps);
            addFilter(join.conditions(), steps);
        }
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

    private static void addFilter(List<Expression> tests, List<String> steps) {
        if (!tests.isEmpty()) steps.add("filter " + LogicalExpression.and(tests).sql());
    }
}
