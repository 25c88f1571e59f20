package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Fills storage that is still private to a schema change, with one short transaction per batch. So
/// a load or an index can be larger than a transaction. Nobody else writes there, so it needs no
/// locks.
record BulkLoad(Database database, String keyspace, LoadHeartbeat heartbeat)
        implements WriteTarget {
    @Override
    public List<@Nullable Bytes> lockForWrite(List<Bytes> keys) {
        return database.computeSeparately(separate -> separate.getAll(keyspace, keys));
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        database.runSeparately(separate ->
                values.forEach((key, value) ->
                        separate.put(keyspace, key, Objects.requireNonNull(value))));
        long bytes = 0;
        for (var row : values.entrySet())
            bytes += row.getKey().length() + Objects.requireNonNull(row.getValue()).length();
        heartbeat.loaded(bytes);
    }

    @Override
    public boolean isBulkLoad() {
        return true;
    }
}
