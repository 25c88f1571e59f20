package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.store.KvDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// New storage without isolation, while a schema change fills it. No other session knows its id
/// before the commit, so the writes need neither locks nor atomicity.
record UnpublishedRows(KvDatabase store, String keyspace) implements WriteTarget {
    @Override
    public List<@Nullable Bytes> lockForWrite(List<Bytes> keys) {
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes key : keys) values.add(store.get(keyspace, key, null));
        return values;
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        values.forEach(
                (key, value) -> store.put(keyspace, key, Objects.requireNonNull(value), null));
    }

    @Override
    public boolean limitsWrites() {
        return false;
    }
}
