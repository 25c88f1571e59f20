package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import java.util.Arrays;
import java.util.List;

/// Sorts the changes of a batch by key. It sorts their indexes and compares copies of the keys'
/// first bytes, because following each change to its key would miss the processor's cache.
final class BatchSorter {
    /// Enough for the prefix of a shard's section and the first bytes after it.
    private static final int HEAD_WORDS = 4;

    private static final int HEAD_BYTES = HEAD_WORDS * Long.BYTES;

    private final List<KvBatch.Change> changes;
    private final long[] heads;

    private BatchSorter(List<KvBatch.Change> changes) {
        this.changes = changes;
        heads = new long[changes.size() * HEAD_WORDS];
        for (int index = 0; index < changes.size(); index++) {
            Bytes head = padded(keyAt(index));
            for (int word = 0; word < HEAD_WORDS; word++)
                heads[index * HEAD_WORDS + word] = head.longAt(word * Long.BYTES);
        }
    }

    /// The index of each key's last change, in key order. A batch that deletes a range keeps all
    /// its changes and their order.
    static int[] of(KvBatch batch) {
        return batch.deletesRange() ? indexes(batch.changes()) : of(batch.changes());
    }

    /// The same for changes that delete no range.
    static int[] of(List<KvBatch.Change> changes) {
        int[] indexes = indexes(changes);
        BatchSorter order = new BatchSorter(changes);
        order.mergeSort(indexes.clone(), indexes, 0, indexes.length);
        return order.lastOfEachKey(indexes);
    }

    private static int[] indexes(List<KvBatch.Change> changes) {
        int[] indexes = new int[changes.size()];
        Arrays.setAll(indexes, index -> index);
        return indexes;
    }

    private Bytes keyAt(int index) {
        return keyOf(changes.get(index));
    }

    static Bytes keyOf(KvBatch.Change change) {
        return change instanceof KvBatch.Change.Put put
                ? put.key()
                : ((KvBatch.Change.Delete) change).key();
    }

    private static Bytes padded(Bytes key) {
        if (key.length() >= HEAD_BYTES) return key;
        byte[] head = new byte[HEAD_BYTES];
        key.copyTo(head, 0);
        return Bytes.wrap(head);
    }

    /// Stable, so a key's last change stays last. Both arrays start with the same content. The JDK
    /// sorts with a comparator only if the indexes are boxed.
    private void mergeSort(int[] scratch, int[] sorted, int from, int until) {
        if (until - from < 2) return;
        int middle = (from + until) >>> 1;
        mergeSort(sorted, scratch, from, middle);
        mergeSort(sorted, scratch, middle, until);
        if (compare(scratch[middle - 1], scratch[middle]) <= 0) {
            System.arraycopy(scratch, from, sorted, from, until - from);
            return;
        }
        int left = from;
        int right = middle;
        for (int next = from; next < until; next++) {
            boolean takesLeft =
                    right == until
                            || (left < middle && compare(scratch[left], scratch[right]) <= 0);
            sorted[next] = takesLeft ? scratch[left++] : scratch[right++];
        }
    }

    private int compare(int one, int other) {
        for (int word = 0; word < HEAD_WORDS; word++) {
            long first = heads[one * HEAD_WORDS + word];
            long second = heads[other * HEAD_WORDS + word];
            if (first != second) return Long.compareUnsigned(first, second);
        }
        return keyAt(one).compareTo(keyAt(other));
    }

    private int[] lastOfEachKey(int[] sorted) {
        int kept = 0;
        for (int i = 0; i < sorted.length; i++)
            if (i + 1 == sorted.length || compare(sorted[i], sorted[i + 1]) != 0)
                sorted[kept++] = sorted[i];
        return Arrays.copyOf(sorted, kept);
    }
}
