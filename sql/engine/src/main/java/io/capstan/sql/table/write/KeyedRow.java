package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.IndexDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row with its key and its index entries.
@SuppressWarnings("ArrayRecordComponent") // rows are never compared
record KeyedRow(@Nullable Object[] values, Bytes key, List<BoundIndex.Entry> entries) {
    /// More, as an inverted index has them, are hashed.
    private static final int MAX_SEARCHED_ENTRIES = 16;

    /// The entries that `other` does not have.
    List<BoundIndex.Entry> entriesNotIn(@Nullable KeyedRow other) {
        if (other == null || entries.isEmpty()) return entries;
        Collection<BoundIndex.Entry> kept =
                other.entries.size() > MAX_SEARCHED_ENTRIES
                        ? new LinkedHashSet<>(other.entries)
                        : other.entries;
        return entries.stream().filter(entry -> !kept.contains(entry)).toList();
    }

    /// The key under which a row with the same values would be in this unique index; null if such a
    /// row would be no duplicate.
    @Nullable Bytes uniqueKeyIn(IndexDefinition index) {
        if (index.isPrimary()) return key;
        for (BoundIndex.Entry entry : entries) {
            if (entry.index().definition().oid() == index.oid() && entry.unique())
                return entry.key();
        }
        return null;
    }

    List<Bytes> uniqueKeysIn(List<IndexDefinition> indexes) {
        List<Bytes> keys = new ArrayList<>();
        for (IndexDefinition index : indexes) {
            Bytes unique = uniqueKeyIn(index);
            if (unique != null) keys.add(unique);
        }
        return keys;
    }
}
