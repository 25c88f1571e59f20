package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBlock;

/// The versions that one block gives to rows of a range table. They stay in the bytes of their log
/// entry until the store writes them.
///
/// Their keys are new, because no other entry has this stamp.
record LoadedVersions(Bytes section, PackedPuts puts, HybridTime stamp) implements KvBlock {
    /// The prefix, the end and the time of a key, and the first byte of a value.
    private static final int ADDED_BYTES = StoreKeys.PREFIX + 2 + Long.BYTES + 1;

    Bytes firstRow() {
        return puts.key(0);
    }

    Bytes lastRow() {
        return puts.key(size() - 1);
    }

    Row row(int index) {
        return new Row(puts.key(index), puts.value(index), stamp, Bytes.EMPTY, HybridTime.ZERO);
    }

    void addTo(RunningDigest history) {
        for (int i = 0; i < size(); i++)
            history.add(puts.key(i)).add(PointInTimeView.PRESENT, puts.value(i));
    }

    @Override
    public int size() {
        return puts.size();
    }

    @Override
    public long bytes() {
        return puts.bytes() + (long) ADDED_BYTES * size();
    }

    @Override
    public void writeKey(int index, WireWriter out) {
        StoreKeys.writeVersion(section, puts.key(index), stamp, out);
    }

    @Override
    public void writeValue(int index, WireWriter out) {
        out.u8(PointInTimeView.PRESENT).raw(puts.value(index));
    }
}
