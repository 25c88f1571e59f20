package io.capstan.core.wire;

import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;

/// Encodes [LatestWrites]. Every request of a session carries some, so an entry omits the replica
/// if it is that of the previous entry, and has its time as a signed difference.
public enum LatestWritesCodec implements Codec<LatestWrites> {
    INSTANCE;

    /// Differences of later times do not fit into a varint.
    private static final long TIME_LIMIT = 1L << 62;

    @Override
    public void write(LatestWrites value, WireWriter out) {
        out.varint(value.untracked().value()).varint(value.size());
        long previous = 0;
        for (int i = 0; i < value.size(); i++) {
            boolean isNewReplica = i == 0 || !value.replica(i).equals(value.replica(i - 1));
            out.varint(value.shard(i).value() << 1 | (isNewReplica ? 1 : 0));
            if (isNewReplica) out.i64(value.replica(i).value());
            long difference = value.time(i).value() - previous;
            out.varint(difference << 1 ^ difference >> 63);
            previous += difference;
        }
    }

    @Override
    public LatestWrites read(WireReader in) {
        HybridTime untracked = new HybridTime(in.varint());
        long[] entries =
                new long[Math.min(in.count(), LatestWrites.MAX_ENTRIES + 1) * LatestWrites.WIDTH];
        long replica = 0;
        long time = 0;
        for (int at = 0; at < entries.length; at += LatestWrites.WIDTH) {
            long shard = in.varint();
            boolean isNewReplica = (shard & 1) == 1;
            long named = isNewReplica ? in.i64() : replica;
            if (isNewReplica != (at == 0 || named != replica))
                throw new MalformedDataException("the replica of a write is missing or repeated");
            long difference = in.varint();
            replica = named;
            time += difference >>> 1 ^ -(difference & 1);
            if (time < 0 || time >= TIME_LIMIT)
                throw new MalformedDataException("the time of a write is " + time);
            entries[at] = replica;
            entries[at + 1] = shard >>> 1;
            entries[at + 2] = time;
        }
        return LatestWrites.ofEntries(entries, untracked)
                .orElseThrow(() ->
                        new MalformedDataException(
                                "the writes are too many or not in ascending order"));
    }
}
