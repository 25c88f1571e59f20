package io.capstan.core.wire;

import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardChange;

/// Encodes the steps of splits and merges: in requests, and after the descriptor in a CONFIGURATION
/// entry.
public enum ShardChangeCodec implements Codec<ShardChange> {
    INSTANCE;

    private static final int SPLIT = 1;
    private static final int FREEZE = 2;
    private static final int MERGE = 3;
    private static final int CANCEL = 4;

    @Override
    public void write(ShardChange value, WireWriter out) {
        switch (value) {
            case ShardChange.Split split ->
                    out.u8(SPLIT).bytes(split.boundary()).i64(split.right().value());
            case ShardChange.Freeze unused -> out.u8(FREEZE);
            case ShardChange.Merge merge -> {
                out.u8(MERGE).bytes(merge.until()).varint(merge.rightEpoch());
                HybridTimeCodec.INSTANCE.write(merge.frozenAt(), out);
                out.bytes(merge.state());
            }
            case ShardChange.Cancel unused -> out.u8(CANCEL);
        }
    }

    @Override
    public ShardChange read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case SPLIT -> new ShardChange.Split(in.bytes(), new ShardId(in.i64()));
            case FREEZE -> new ShardChange.Freeze();
            case MERGE ->
                    new ShardChange.Merge(
                            in.bytes(), in.varint(), HybridTimeCodec.INSTANCE.read(in), in.bytes());
            case CANCEL -> new ShardChange.Cancel();
            default -> throw new MalformedDataException("unknown kind of shard change: " + kind);
        };
    }
}
