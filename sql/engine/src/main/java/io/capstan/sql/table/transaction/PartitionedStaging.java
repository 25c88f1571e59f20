package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.store.KvStaging;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The staging of a [PartitionedTransaction].
record PartitionedStaging(KvStaging store) implements KvStaging {
    @Override
    public void stageBeyond(int rows) {
        store.stageBeyond(rows);
    }

    @Override
    public int thresholdRows() {
        return store.thresholdRows();
    }

    @Override
    public boolean stageHidden(String keyspace, Map<Bytes, @Nullable Bytes> values) {
        if (!KeyspaceNames.isDirectory(keyspace)) return store.stageHidden(keyspace, values);
        Map<Bytes, @Nullable Bytes> stored = new LinkedHashMap<>();
        values.forEach((key, value) -> stored.put(PartitionedKeys.stored(keyspace, key), value));
        return store.stageHidden(keyspace, stored);
    }

    @Override
    public Map<Bytes, @Nullable Bytes> hiddenWrites(String keyspace, List<Bytes> keys) {
        if (!KeyspaceNames.isDirectory(keyspace)) return store.hiddenWrites(keyspace, keys);
        Map<Bytes, @Nullable Bytes> found = new LinkedHashMap<>();
        store.hiddenWrites(
                        keyspace,
                        keys.stream().map(key -> PartitionedKeys.stored(keyspace, key)).toList())
                .forEach((key, value) -> found.put(PartitionedKeys.original(key), value));
        return found;
    }

    @Override
    public void showHidden() {
        store.showHidden();
    }
}
