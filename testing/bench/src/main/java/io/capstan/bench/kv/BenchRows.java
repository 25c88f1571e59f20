package io.capstan.bench.kv;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.ShardDescriptor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The keys of a load, from `key000000000000` on, and the one value that is written to all of them.
record BenchRows(List<Bytes> keys, Bytes value) {
    static BenchRows of(KvLoad load) {
        List<Bytes> keys = new ArrayList<>(load.keys());
        for (int i = 0; i < load.keys(); i++)
            keys.add(Bytes.utf8(String.format(Locale.ROOT, "key%012d", i)));
        return new BenchRows(keys, value(load));
    }

    List<Bytes> keysIn(ShardDescriptor shard) {
        return keys.stream()
                .filter(key -> shard.range().contains(shard.partitioning().routingKey(key)))
                .toList();
    }

    /// Random bytes, so that nothing on the way can compress them.
    private static Bytes value(KvLoad load) {
        Randomness random = new Randomness(load.seed()).stream("value");
        ByteBuffer value = ByteBuffer.allocate(load.valueBytes() + Long.BYTES);
        while (value.position() < load.valueBytes()) value.putLong(random.nextLong());
        return Bytes.wrap(value.array(), 0, load.valueBytes());
    }
}
