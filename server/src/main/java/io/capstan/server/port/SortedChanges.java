package io.capstan.server.port;

import io.capstan.core.Bytes;
import io.capstan.core.port.KvBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Turns batches of puts and deletes into one, with the last change of each key, in key order.
final class SortedChanges {
    private static final int HEAD_BYTES = 4 * Long.BYTES;

    /// A change with the start of its key, so that most comparisons read no other memory.
    private record SortEntry(
            long first, long second, long third, long fourth, KvBatch.Change change)
            implements Comparable<SortEntry> {
        @Override
        public int compareTo(SortEntry other) {
            if (first != other.first) return Long.compareUnsigned(first, other.first);
            if (second != other.second) return Long.compareUnsigned(second, other.second);
            if (third != other.third) return Long.compareUnsigned(third, other.third);
            if (fourth != other.fourth) return Long.compareUnsigned(fourth, other.fourth);
            return keyOf(change).compareTo(keyOf(other.change));
        }
    }

    private final List<KvBatch.Change> changes = new ArrayList<>();
    private long bytes;

    void add(KvBatch batch) {
        changes.addAll(batch.changes());
        bytes += batch.bytes();
    }

    void addEarlier(SortedChanges earlier) {
        changes.addAll(0, earlier.changes);
        bytes += earlier.bytes;
    }

    private static SortEntry entryOf(KvBatch.Change change) {
        Bytes head = padded(keyOf(change));
        return new SortEntry(
                head.longAt(0), head.longAt(8), head.longAt(16), head.longAt(24), change);
    }

    private static Bytes padded(Bytes key) {
        if (key.length() >= HEAD_BYTES) return key;
        byte[] head = new byte[HEAD_BYTES];
        key.copyTo(head, 0);
        return Bytes.wrap(head);
    }

    boolean isEmpty() {
        return changes.isEmpty();
    }

    /// The size of all that was added.
    long bytes() {
        return bytes;
    }

    KvBatch toBatch() {
        List<SortEntry> entries = new ArrayList<>(changes.size());
        for (KvBatch.Change change : changes) entries.add(entryOf(change));
        entries.sort(null); // stable, so a key's last change stays last
        KvBatch batch = new KvBatch();
        for (int i = 0; i < entries.size(); i++) {
            SortEntry entry = entries.get(i);
            if (i + 1 < entries.size() && entry.compareTo(entries.get(i + 1)) == 0) continue;
            if (entry.change instanceof KvBatch.Change.Put put) batch.put(put.key(), put.value());
            else batch.delete(keyOf(entry.change));
        }
        return batch;
    }

    /// An empty value is a deletion.
    NavigableMap<Bytes, Optional<Bytes>> toMap() {
        NavigableMap<Bytes, Optional<Bytes>> values = new TreeMap<>();
        for (KvBatch.Change change : changes)
            values.put(
                    keyOf(change),
                    change instanceof KvBatch.Change.Put put
                            ? Optional.of(put.value())
                            : Optional.empty());
        return values;
    }

    private static Bytes keyOf(KvBatch.Change change) {
        return change instanceof KvBatch.Change.Put put
                ? put.key()
                : ((KvBatch.Change.Delete) change).key();
    }
}
