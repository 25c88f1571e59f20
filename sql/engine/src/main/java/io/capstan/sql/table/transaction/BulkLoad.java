package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.store.KvPage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Fills storage that nobody else reads or writes yet, past the transaction. So a load or an index
/// can be larger than a transaction, and needs no locks.
public final class BulkLoad {

    private final Database database;
    private final String keyspace;
    private final KvIngest store;
    private final LoadHeartbeat heartbeat;
    private final Map<Integer, Bytes> highestKeys;

    /// `highestKeys` is shared by all loads of the same storage.
    BulkLoad(
            Database database,
            String keyspace,
            LoadHeartbeat heartbeat,
            Map<Integer, Bytes> highestKeys) {
        this.database = database;
        this.keyspace = keyspace;
        this.store = database.store().ingest(keyspace, database.waitLimit());
        this.heartbeat = heartbeat;
        this.highestKeys = highestKeys;
    }

    /// No key that was put into this storage is higher. Empty if there is none.
    public Bytes highestKey(int storageId) {
        return highestKeys.getOrDefault(storageId, Bytes.EMPTY);
    }

    /// Writes entries of one storage id, whose keys ascend and are new.
    public void write(List<KvPage.Entry> entries) {
        if (!KeyspaceNames.isDirectory(keyspace)) store.putAll(entries);
        else
            for (KvPage.Entry entry : entries)
                store.put(PartitionedKeys.stored(keyspace, entry.key()), entry.value());
        Bytes last = entries.getLast().key();
        if (last.compareTo(highestKey(last.intAt(0))) > 0) highestKeys.put(last.intAt(0), last);
        keepAlive(entries);
    }

    /// Shows the cleaner that the load has got further, by these entries.
    public void keepAlive(List<KvPage.Entry> entries) {
        long bytes = 0;
        for (KvPage.Entry entry : entries) bytes += entry.key().length() + entry.value().length();
        heartbeat.loaded(bytes);
    }

    /// Returns when all entries are stored.
    public void flush() {
        store.flush();
    }

    /// Sees what was written before the last [#flush].
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        return database.computeSeparately(separate -> separate.getAll(keyspace, keys));
    }
}
