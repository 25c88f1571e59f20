package io.capstan.sql.execution;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.MemoryBudget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Remembers rows, to recognise duplicates. Nulls count as equal.
final class SeenRows {
    private final List<Expression> columns;
    private final MemoryBudget memory;
    private final KeyBytes key = new KeyBytes();
    private KeyNumbers keys;

    SeenRows(List<Expression> columns, MemoryBudget memory) {
        this.columns = columns;
        this.memory = memory;
        keys = new KeyNumbers(memory);
    }

    boolean contains(@Nullable Object[] row) {
        return keys.find(key.of(columns, row, 0)) != KeyNumbers.ABSENT;
    }

    /// Releases the whole budget.
    void clear() {
        keys = new KeyNumbers(memory);
        memory.releaseAll();
    }

    /// Returns whether the row is new.
    boolean add(@Nullable Object[] row) {
        int known = keys.size();
        return keys.add(key.of(columns, row, 0)) == known;
    }
}
