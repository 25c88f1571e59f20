package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One section of a shard's state, and the changes to it that wait for the next batch. Reads see
/// only what is in the store.
final class RecordSection {
    private final KvStore store;
    private final Bytes prefix;
    private final List<KvBatch.Change> unwritten = new ArrayList<>();

    RecordSection(KvStore store, Bytes prefix) {
        this.store = store;
        this.prefix = prefix;
    }

    /// The records whose keys begin so, by the rest of their keys.
    RecordSection within(Bytes keyPrefix) {
        return new RecordSection(store, prefix.concat(keyPrefix));
    }

    void forEachStored(Consumer<Bytes> record) {
        try (KvStore.Cursor cursor = store.latest().scan(prefix, prefix.prefixEnd())) {
            while (cursor.next()) record.accept(cursor.value());
        }
    }

    Optional<Bytes> stored(Bytes key) {
        return store.latest().get(prefix.concat(key));
    }

    List<Bytes> storedWithPrefix(Bytes keyPrefix) {
        Bytes from = prefix.concat(keyPrefix);
        List<Bytes> found = new ArrayList<>();
        try (KvStore.Cursor cursor = store.latest().scan(from, from.prefixEnd())) {
            while (cursor.next()) found.add(cursor.value());
        }
        return found;
    }

    /// The last key in [from, until). Walks over all of them.
    Optional<Bytes> lastStoredKeyIn(Bytes from, Bytes until) {
        Optional<Bytes> last = Optional.empty();
        try (KvStore.Cursor cursor =
                store.latest().scan(prefix.concat(from), prefix.concat(until))) {
            while (cursor.next()) last = Optional.of(cursor.key());
        }
        return last.map(key -> key.slice(prefix.length(), key.length()));
    }

    long estimatedBytes(Bytes from, Bytes until) {
        return store.estimatedBytes(prefix.concat(from), prefix.concat(until));
    }

    void put(Bytes key, Bytes record) {
        unwritten.add(new KvBatch.Change.Put(prefix.concat(key), record));
    }

    /// `key` begins with the section.
    void putWhole(Bytes key, Bytes record) {
        unwritten.add(new KvBatch.Change.Put(key, record));
    }

    void deleteWithPrefix(Bytes keyPrefix) {
        Bytes from = prefix.concat(keyPrefix);
        unwritten.add(new KvBatch.Change.DeleteRange(from, from.prefixEnd()));
    }

    void delete(Bytes key) {
        unwritten.add(new KvBatch.Change.Delete(prefix.concat(key)));
    }

    /// Deletes the records before this key, if there are any: deleted ranges slow the store's
    /// reads.
    void deleteBefore(Bytes key) {
        Bytes end = prefix.concat(key);
        try (KvStore.Cursor cursor = store.latest().scan(prefix, end)) {
            if (cursor.next()) unwritten.add(new KvBatch.Change.DeleteRange(prefix, end));
        }
    }

    void drainTo(KvBatch batch) {
        for (KvBatch.Change change : unwritten)
            switch (change) {
                case KvBatch.Change.Put put -> batch.put(put.key(), put.value());
                case KvBatch.Change.Delete delete -> batch.delete(delete.key());
                case KvBatch.Change.DeleteRange range ->
                        batch.deleteRange(range.from(), range.until());
            }
        unwritten.clear();
    }
}
