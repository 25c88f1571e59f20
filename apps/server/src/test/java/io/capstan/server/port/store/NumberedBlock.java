package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvBlock;

/// Rows of 100 bytes that do not compress, in generation 1 of shard 2. Their numbers begin at
/// `first`, and are `step` apart.
record NumberedBlock(long first, int size, int step) implements KvBlock {
    static final int ROWS_OF_LOAD = 2_000;

    /// Each batch of a load writes its number under these keys, which surround its rows.
    static final Bytes BEFORE = section("a");

    static final Bytes AFTER = section("x");

    private static final Bytes ROWS = section("v");

    private static Bytes section(String name) {
        return Bytes.ofLong(2).concat(Bytes.ofLong(1)).concat(Bytes.utf8(name));
    }

    static Bytes keyOf(long row) {
        return ROWS.concat(Bytes.ofLong(row)).concat(Bytes.ofLong(0));
    }

    /// One batch of an endless load, with a quarter of a MiB.
    static KvBatch ofLoad(long number) {
        var batch = new KvBatch();
        batch.put(BEFORE, Bytes.ofLong(number));
        batch.putAll(new NumberedBlock(number * ROWS_OF_LOAD, ROWS_OF_LOAD, 1));
        batch.put(AFTER, Bytes.ofLong(number));
        batch.put(AFTER.concat(Bytes.ofLong(number)), Bytes.EMPTY);
        batch.delete(AFTER.concat(Bytes.ofLong(number - 1)));
        return batch;
    }

    @Override
    public long bytes() {
        return 133L * size;
    }

    @Override
    public void writeKey(int index, WireWriter out) {
        out.raw(keyOf(first + (long) index * step));
    }

    @Override
    public void writeValue(int index, WireWriter out) {
        long bits = first + (long) index * step;
        out.i32((int) bits);
        for (int i = 0; i < 12; i++) {
            bits = bits * 0x9e3779b97f4a7c15L + 1;
            out.i64(bits);
        }
    }
}
