package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.CopiedRows;
import io.capstan.kernel.port.ReusedBytes;
import java.util.Arrays;
import java.util.List;

/// Versions in the order of their keys, packed into one array. It never changes.
final class PackedVersions {
    static final PackedVersions NONE = new PackedVersions(List.of());

    /// The versions with these indexes; at least one.
    record Run(PackedVersions versions, int from, int until) {}

    /// What all keys begin with. The data has the rest of each key, and then its value.
    private final Bytes prefix;

    private final byte[] data;
    private final Bytes allFields;
    private final HybridTime newest;

    /// Where each key and each value begins, and where the last ends.
    private final int[] starts;

    /// `entries`: each key, followed by its value.
    PackedVersions(List<Bytes> entries) {
        int common =
                entries.isEmpty()
                        ? 0
                        : commonLength(entries.getFirst(), entries.get(entries.size() - 2));
        prefix =
                common == 0
                        ? Bytes.EMPTY
                        : Bytes.wrap(entries.getFirst().slice(0, common).toArray());
        starts = new int[entries.size() + 1];
        for (int i = 0; i < entries.size(); i++)
            starts[i + 1] = starts[i] + entries.get(i).length() - (i % 2 == 0 ? common : 0);
        data = new byte[starts[entries.size()]];
        HybridTime latest = HybridTime.ZERO;
        for (int i = 0; i < entries.size(); i += 2) {
            entries.get(i).slice(common, entries.get(i).length()).copyTo(data, starts[i]);
            entries.get(i + 1).copyTo(data, starts[i + 1]);
            latest = HybridTime.max(latest, StoreKeys.stamp(entries.get(i)));
        }
        allFields = Bytes.wrap(data);
        newest = latest;
    }

    /// The first `count` of the `chosen` rows, whose keys all begin with the same `common` bytes.
    PackedVersions(CopiedRows rows, int[] chosen, int count, int common, HybridTime newest) {
        this.newest = newest;
        prefix = Bytes.wrap(Arrays.copyOf(rows.data(), common));
        starts = new int[2 * count + 1];
        for (int i = 0, end = 0; i < count; i++) {
            int field = 2 * chosen[i];
            int shift = end - rows.start(field) - common;
            end = shift + rows.start(field + 2);
            starts[2 * i + 1] = shift + rows.start(field + 1);
            starts[2 * i + 2] = end;
        }
        data = new byte[starts[2 * count]];
        for (int from = 0, until; from < count; from = until) {
            until = from + 1;
            while (common == 0 && until < count && chosen[until] == chosen[until - 1] + 1) until++;
            int source = rows.start(2 * chosen[from]) + common;
            int start = starts[2 * from];
            System.arraycopy(rows.data(), source, data, start, starts[2 * until] - start);
        }
        allFields = Bytes.wrap(data);
    }

    static int commonLength(Bytes one, Bytes other) {
        int most = Math.min(one.length(), other.length());
        int length = 0;
        while (length < most && one.at(length) == other.at(length)) length++;
        return length;
    }

    long sizeBytes() {
        return (long) prefix.length() + data.length + (long) Integer.BYTES * starts.length;
    }

    int count() {
        return starts.length / 2;
    }

    /// The number of its versions before this key.
    int countBefore(Bytes key) {
        if (!key.startsWith(prefix)) return key.compareTo(prefix) < 0 ? 0 : count();
        Bytes rest = key.slice(prefix.length(), key.length());
        int high = count();
        int low = 0;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (field(2 * middle).compareTo(rest) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    boolean hasVersionAfter(HybridTime time) {
        return newest.isAfter(time);
    }

    Bytes key(int index) {
        int start = starts[2 * index];
        int length = starts[2 * index + 1] - start;
        byte[] key = new byte[prefix.length() + length];
        prefix.copyTo(key, 0);
        System.arraycopy(data, start, key, prefix.length(), length);
        return Bytes.wrap(key);
    }

    void valueTo(int index, ReusedBytes target) {
        target.set(allFields, starts[2 * index + 1], starts[2 * index + 2]);
    }

    Bytes value(int index) {
        return field(2 * index + 1);
    }

    private Bytes field(int number) {
        return Bytes.wrap(data, starts[number], starts[number + 1] - starts[number]);
    }
}
