package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Puts and deletions in key order, one for each key. It never changes, so any thread may read it.
abstract class SortedChanges {
    private static final class InArrays extends SortedChanges {
        private final Bytes[] keys;
        private final @Nullable Bytes[] values;

        InArrays(Bytes[] keys, @Nullable Bytes[] values) {
            this.keys = keys;
            this.values = values;
        }

        @Override
        int size() {
            return keys.length;
        }

        @Override
        Bytes keyAt(int index) {
            return keys[index];
        }

        @Override
        @Nullable Bytes valueAt(int index) {
            return values[index];
        }

        @Override
        int indexOf(Bytes key) {
            return Arrays.binarySearch(keys, key);
        }
    }

    /// The last change of each key. None may delete a range.
    static SortedChanges of(List<KvBatch.Change> changes) {
        int[] order = BatchSorter.of(changes);
        Bytes[] keys = new Bytes[order.length];
        @Nullable Bytes[] values = new Bytes[order.length];
        for (int i = 0; i < order.length; i++) {
            KvBatch.Change change = changes.get(order[i]);
            keys[i] = BatchSorter.keyOf(change);
            if (change instanceof KvBatch.Change.Put put) values[i] = put.value();
        }
        return new InArrays(keys, values);
    }

    /// These changes, and the older ones of other keys.
    SortedChanges over(SortedChanges older) {
        Bytes[] allKeys = new Bytes[size() + older.size()];
        @Nullable Bytes[] allValues = new Bytes[allKeys.length];
        int count = 0;
        for (int own = 0, other = 0; own < size() || other < older.size(); count++) {
            int order =
                    own == size()
                            ? 1
                            : other == older.size() ? -1 : keyAt(own).compareTo(older.keyAt(other));
            allKeys[count] = order <= 0 ? keyAt(own) : older.keyAt(other);
            allValues[count] = order <= 0 ? valueAt(own) : older.valueAt(other);
            if (order <= 0) own++;
            if (order >= 0) other++;
        }
        return new InArrays(Arrays.copyOf(allKeys, count), Arrays.copyOf(allValues, count));
    }

    abstract int size();

    abstract Bytes keyAt(int index);

    /// Null for a deletion.
    abstract @Nullable Bytes valueAt(int index);

    /// As [Arrays#binarySearch(Object[], Object)]: negative if the key has no change.
    abstract int indexOf(Bytes key);

    /// The index of the first key that is not before this one.
    int start(Bytes from) {
        int index = indexOf(from);
        return index >= 0 ? index : -index - 1;
    }

    /// The index after the last key of a range that starts at the index `start`. An empty `until`
    /// means no bound.
    int end(int start, Bytes until) {
        if (until.isEmpty()) return size();
        // Most ranges are those of one row, and contain no change.
        return start == size() || keyAt(start).compareTo(until) >= 0 ? start : start(until);
    }

    /// The bytes of the keys and values that are put into [from, until).
    long bytes(Bytes from, Bytes until) {
        long bytes = 0;
        int start = start(from);
        for (int index = end(start, until) - 1; index >= start; index--) {
            Bytes value = valueAt(index);
            if (value != null) bytes += keyAt(index).length() + value.length();
        }
        return bytes;
    }
}
