package io.capstan.core.wire;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ShardId;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes the positions of shards, ascending by shard; at most [SessionToken#MAX_POSITIONS].
enum ShardPositionsCodec implements Codec<SortedMap<ShardId, ReadPosition>> {
    INSTANCE;

    @Override
    public void write(SortedMap<ShardId, ReadPosition> value, WireWriter out) {
        out.varint(value.size());
        for (Map.Entry<ShardId, ReadPosition> position : value.entrySet()) {
            out.i64(position.getKey().value());
            ReadPositionCodec.INSTANCE.write(position.getValue(), out);
        }
    }

    @Override
    public SortedMap<ShardId, ReadPosition> read(WireReader in) {
        int count = in.count();
        if (count > SessionToken.MAX_POSITIONS)
            throw new MalformedDataException("too many shard positions: " + count);
        TreeMap<ShardId, ReadPosition> positions = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            ShardId shard = new ShardId(in.i64());
            if (!positions.isEmpty() && positions.lastKey().compareTo(shard) >= 0)
                throw new MalformedDataException("the shard positions are not in ascending order");
            positions.put(shard, ReadPositionCodec.INSTANCE.read(in));
        }
        return positions;
    }
}
