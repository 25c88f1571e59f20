package io.capstan.sql.execution;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Remembers rows, to recognise duplicates. Nulls count as equal.
final class SeenRows {
    private Set<List<@Nullable Object>> keys = new LinkedHashSet<>();
    private final List<Expression> columns;
    private final MemoryBudget memory;

    SeenRows(List<Expression> columns, MemoryBudget memory) {
        this.columns = columns;
        this.memory = memory;
    }

    boolean contains(@Nullable Object[] row) {
        return keys.contains(Expressions.hashKey(columns, row));
    }

    /// Releases the whole budget.
    void clear() {
        keys = new LinkedHashSet<>();
        memory.releaseAll();
    }

    /// Returns whether the row is new.
    boolean add(@Nullable Object[] row) {
        boolean added = keys.add(Expressions.hashKey(columns, row));
        if (added) {
            memory.reserveHashEntry(row);
        }
        return added;
    }
}
