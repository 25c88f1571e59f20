package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// FOR KEY SHARE. The lock on a row keeps out those who remove it or change its primary key. Other
/// unique keys need a shared lock on their index entries, which whoever changes them must lock.
record KeyShareLocks(StoredTable table, RowStore store, TableContext context) {
    /// A row whose unique keys have changed this often in a row is a conflict.
    private static final int MAX_ROUNDS = 20;

    /// The values that the rows' locks give; null for one that is absent or skipped.
    List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        List<@Nullable Bytes> values = new ArrayList<>(store.lock(keys, lock));
        for (Index index : table.indexes())
            if (index.unique() && !index.primary()) lockEntries(index, keys, values, lock);
        return values;
    }

    private void lockEntries(
            Index index, List<Bytes> keys, List<@Nullable Bytes> values, RowLock lock) {
        var shared = new RowLock(false, lock.waitPolicy());
        List<Integer> rows = IntStream.range(0, keys.size()).boxed().toList();
        for (int round = 0; !rows.isEmpty(); round++) {
            if (round == MAX_ROUNDS)
                throw new KvException(
                        KvException.Kind.SERIALIZATION,
                        "could not serialize access due to concurrent update");
            Map<Integer, Bytes> entries = new LinkedHashMap<>();
            for (int row : rows)
                entryOf(index, keys.get(row), values.get(row))
                        .ifPresent(entry -> entries.put(row, entry));
            Iterator<@Nullable Bytes> pointers =
                    store.lock(List.copyOf(entries.values()), shared).iterator();
            rows = new ArrayList<>();
            for (int row : entries.keySet()) {
                Bytes pointer = pointers.next();
                if (pointer != null && table.rowKey(pointer).equals(keys.get(row))) continue;
                boolean skips = lock.waitPolicy() == RowLock.WaitPolicy.SKIP_LOCKED;
                values.set(row, skips ? null : store.lock(List.of(keys.get(row)), lock).getFirst());
                rows.add(row);
            }
        }
    }

    private Optional<Bytes> entryOf(Index index, Bytes key, @Nullable Bytes value) {
        if (value == null) return Optional.empty();
        @Nullable Object[] row = table.decode(key, value, context);
        @Nullable Object[] parts = index.parts().stream().map(part -> row[part.column()]).toArray();
        return Arrays.asList(parts).contains(null)
                ? Optional.empty()
                : Optional.of(table.keyFormat(index).key(parts));
    }
}
