package io.capstan.sql.routine;

import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.spill.RowList;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The values that a set-returning function returns. If they are many they lie in the statement's
/// temporary file, until the last one is read.
public final class ResultSet implements Iterator<@Nullable Object> {
    private final MemoryBudget memory;
    private final RowList rows;
    private int position;

    public ResultSet(MemoryBudget statement) {
        memory = statement.newShare();
        rows = new RowList(memory);
    }

    public void add(@Nullable Object value) {
        rows.add(new @Nullable Object[] {value});
    }

    @Override
    public boolean hasNext() {
        return position < rows.size();
    }

    @Override
    public @Nullable Object next() {
        Object value = rows.get(position++)[0];
        if (!hasNext()) close();
        return value;
    }

    public void close() {
        memory.releaseAll();
    }
}
