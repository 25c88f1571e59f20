package io.capstan.sql.plan;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.ColumnStatistics;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.relation.TableStatistics;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Knows which column each slot of a statement holds, and so what the statistics say about it.
final class Estimator {
    /// PostgreSQL's guess for values without statistics.
    private static final double DEFAULT_DISTINCT = 200;

    private static final int DEFAULT_VARIABLE_BYTES = 32;
    private static final int COMPUTED_BYTES = 8;

    /// A column of a stored table. `statistics` is null until it is analyzed.
    record KnownColumn(
            BaseTable table,
            SlotValue value,
            double distinct,
            @Nullable ColumnStatistics statistics) {
        double presentFraction() {
            return statistics == null ? 1 : 1 - statistics.nullFraction();
        }
    }

    private final List<Source.Stored> tables = new ArrayList<>();
    private final Optional<PlanningContext> context;
    private final SlotAllocator slots;
    private final Estimates estimates;

    Estimator(Optional<PlanningContext> context, SlotAllocator slots, Estimates estimates) {
        this.context = context;
        this.slots = slots;
        this.estimates = estimates;
    }

    void add(Source.Stored table) {
        tables.add(table);
    }

    /// Plans with the statistics of a partition, which has the slots of the table above it.
    CandidatePlan within(Source.Stored partition, Supplier<CandidatePlan> planning) {
        tables.addFirst(partition);
        try {
            return planning.get();
        } finally {
            tables.removeFirst();
        }
    }

    TableStatistics statistics(BaseTable table) {
        TableStatistics known = estimates.consulted(table);
        if (known != null) return known;
        TableStatistics read =
                context.map(session -> session.statisticsOf(table)).orElse(TableStatistics.UNKNOWN);
        estimates.addConsulted(table, read);
        return read;
    }

    boolean isAnalyzed(Source.Stored source) {
        return statistics(source.table()).analyzedMicros() != 0;
    }

    double rows(Source.Stored source) {
        return (double) Math.max(1, statistics(source.table()).rows());
    }

    /// Null unless the expression is a stored column, perhaps under another type's name.
    @Nullable KnownColumn column(Expression expression) {
        SlotValue value = Columns.plain(expression);
        Source.Stored source = value == null ? null : tableOf(value.slot());
        if (value == null || source == null) return null;
        int position = position(source, value.slot());
        ColumnStatistics statistics =
                statistics(source.table()).of(source.table().columns().get(position));
        double rows = rows(source);
        double guess = value.type().is(SqlType.BOOL) ? 2 : DEFAULT_DISTINCT;
        double distinct =
                isUnique(source.table(), position)
                        ? rows
                        : statistics == null ? guess : statistics.distinctAmong(rows);
        return new KnownColumn(source.table(), value, Math.min(rows, distinct), statistics);
    }

    private static boolean isUnique(BaseTable table, int position) {
        return table.indexes().stream()
                .anyMatch(index ->
                        index.unique()
                                && index.parts().size() == 1
                                && index.parts().getFirst().column() == position);
    }

    /// The number of an expression's values. One that is computed has at most those of its column,
    /// and without any it is `otherwise`.
    double distinct(Expression expression, double otherwise) {
        List<SlotValue> read = Expressions.references(List.of(expression));
        KnownColumn column = read.size() == 1 ? column(read.getFirst()) : null;
        if (expression.type().is(SqlType.BOOL)) return 2;
        return column == null ? otherwise : column.distinct();
    }

    double distinct(Expression expression) {
        return distinct(expression, DEFAULT_DISTINCT);
    }

    /// How many combinations of the keys' values these rows have, if each picks one by chance.
    double groups(List<Expression> keys, double rows) {
        if (rows <= 1) return 1;
        double possible = 1;
        for (Expression key : keys) possible *= distinct(key);
        return possible >= rows ? rows : possible * -StrictMath.expm1(-2 * rows / possible);
    }

    /// The bytes of those of the slots that the statement reads. It fetches no statistics.
    int width(BitSet row) {
        int bytes = 0;
        for (int slot = row.nextSetBit(0); slot >= 0; slot = row.nextSetBit(slot + 1)) {
            if (slots.isUsed(slot)) bytes += bytes(slot);
        }
        return bytes;
    }

    private int bytes(int slot) {
        Source.Stored source = tableOf(slot);
        return source == null ? COMPUTED_BYTES : bytes(source, position(source, slot));
    }

    /// Those of a column's usual value.
    int bytes(Source.Stored source, int position) {
        Column column = source.table().columns().get(position);
        if (column.type().length() > 0) return column.type().length();
        TableStatistics known = estimates.consulted(source.table());
        ColumnStatistics statistics = known == null ? null : known.of(column);
        return statistics == null ? DEFAULT_VARIABLE_BYTES : statistics.averageBytes();
    }

    Source.@Nullable Stored tableOf(int slot) {
        for (Source.Stored table : tables) {
            if (table.slots().get(slot)) return table;
        }
        return null;
    }

    private static int position(Source.Stored source, int slot) {
        return slot - source.columns().getFirst().slot();
    }
}
