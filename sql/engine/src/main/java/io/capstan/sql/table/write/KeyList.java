package io.capstan.sql.table.write;

import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.spill.RowList;
import io.capstan.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A growing list of keys, each with one of a few kinds. It moves to a temporary file when it is
/// large.
final class KeyList<K> {
    private final List<K> kinds = new ArrayList<>();
    private final RowList rows;

    KeyList(StatementMemory memory, long limitBytes) {
        rows = new RowList(new MemoryBudget(memory, limitBytes));
    }

    void add(K kind, @Nullable Object[] key) {
        if (!kinds.contains(kind)) kinds.add(kind);
        rows.add(new Object[] {(long) kinds.indexOf(kind), ArrayValue.of(Arrays.asList(key))});
    }

    int size() {
        return rows.size();
    }

    K kind(int index) {
        return kinds.get(((Long) Objects.requireNonNull(rows.get(index)[0])).intValue());
    }

    @Nullable Object[] key(int index) {
        return ((ArrayValue) Objects.requireNonNull(rows.get(index)[1])).elements().toArray();
    }
}
