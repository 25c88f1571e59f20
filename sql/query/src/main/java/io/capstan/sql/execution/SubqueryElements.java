package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.HashSorter;
import io.capstan.sql.spill.HashedRowFile;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.spill.RowSorter;
import io.capstan.sql.type.SpilledElements;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The values of a subquery that has returned far more rows than the planner expected. It hashes or
/// sorts them on first demand, which can spill too.
final class SubqueryElements extends SpilledElements {
    private final MemoryBudget memory;
    private final Execution execution;
    private final RowList rows;
    private boolean hasNull;
    private @Nullable HashedRowFile hashed;
    private @Nullable SubqueryElements sorted;

    SubqueryElements(MemoryBudget memory, Execution execution) {
        this.memory = memory;
        this.execution = execution;
        rows = new RowList(memory);
    }

    @Override
    public boolean add(@Nullable Object value) {
        execution.step();
        hasNull |= value == null;
        return rows.add(new @Nullable Object[] {value});
    }

    @Override
    public @Nullable Object get(int index) {
        return rows.get(index)[0];
    }

    @Override
    public int size() {
        return rows.size();
    }

    @Override
    public boolean hasNull() {
        return hasNull;
    }

    @Override
    public boolean has(SqlType type, @Nullable Object hashKey) {
        if (hashed == null) {
            var sorter = new HashSorter(memory, execution);
            for (@Nullable Object[] row : rows)
                if (row[0] != null) sorter.add(key(type, row[0]), row);
            hashed = new HashedRowFile(sorter, memory);
        }
        List<@Nullable Object> key = Collections.<@Nullable Object>singletonList(hashKey);
        RowCursor candidates = hashed.candidates(key);
        for (var row = candidates.next(); row != null; row = candidates.next())
            if (key(type, row[0]).equals(key)) return true;
        return false;
    }

    private static List<@Nullable Object> key(SqlType type, @Nullable Object value) {
        return Collections.<@Nullable Object>singletonList(Values.hashKey(type, value));
    }

    @Override
    public List<@Nullable Object> sorted(SqlType type) {
        if (sorted != null) return sorted;
        Comparator<@Nullable Object[]> order =
                (a, b) -> {
                    execution.step();
                    return Values.compare(
                            type, Objects.requireNonNull(a[0]), Objects.requireNonNull(b[0]));
                };
        var sorter = new RowSorter(order, memory);
        for (@Nullable Object[] row : rows) if (row[0] != null) sorter.add(row);
        var distinct = new SubqueryElements(memory, execution);
        RowCursor all = sorter.sorted();
        @Nullable Object[] last = null;
        for (var row = all.next(); row != null; row = all.next()) {
            if (last == null || order.compare(last, row) != 0) distinct.add(row[0]);
            last = row;
        }
        sorted = distinct;
        return distinct;
    }

    @Override
    public SpilledElements map(UnaryOperator<Object> conversion) {
        var converted = new SubqueryElements(memory, execution);
        for (Object value : this) converted.add(value == null ? null : conversion.apply(value));
        return converted;
    }
}
