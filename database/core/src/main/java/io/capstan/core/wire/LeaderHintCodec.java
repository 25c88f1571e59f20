package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;

/// Encodes the body of an [Envelope#LEADER_HINT].
public enum LeaderHintCodec implements Codec<LeaderHint> {
    INSTANCE;

    @Override
    public void write(LeaderHint value, WireWriter out) {
        out.i64(value.table().value());
        PartitioningCodec.INSTANCE.write(value.partitioning(), out);
        out.bytes(value.range().from()).bytes(value.range().until());
        out.i64(value.leader().value()).text(value.address()).varint(value.tag());
    }

    @Override
    public LeaderHint read(WireReader in) {
        return new LeaderHint(
                new TableId(in.i64()),
                PartitioningCodec.INSTANCE.read(in),
                range(in.bytes(), in.bytes()),
                new NodeId(in.i64()),
                in.text(),
                in.varint());
    }

    /// A client keeps the bounds for long, and must not keep their frame with them.
    private static KeyRange range(Bytes from, Bytes until) {
        if (!until.isEmpty() && from.compareTo(until) >= 0)
            throw new MalformedDataException("a hint for the empty range " + from + ".." + until);
        return new KeyRange(from.compact(), until.compact());
    }
}
