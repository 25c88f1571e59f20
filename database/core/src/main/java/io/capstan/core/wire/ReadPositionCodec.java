package io.capstan.core.wire;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.shard.Position;

/// Encodes the position and time of a shard's state.
public enum ReadPositionCodec implements Codec<ReadPosition> {
    INSTANCE;

    private static final int INDEX = 1;
    private static final int EVENTS = 2;
    private static final int CAUSAL_PAST = 3;

    @Override
    public void write(ReadPosition value, WireWriter out) {
        switch (value.position()) {
            case Position.LogIndex(long index) -> out.u8(INDEX).varint(index);
            case Position.CausalPast past -> {
                LatestWritesCodec.INSTANCE.write(past.seen(), out.u8(CAUSAL_PAST));
                LatestWritesCodec.INSTANCE.write(past.inherited(), out);
            }
            case Position.SeenEvents(var seen) -> {
                out.u8(EVENTS);
                VectorClockCodec.INSTANCE.write(seen, out);
            }
        }
        HybridTimeCodec.INSTANCE.write(value.time(), out);
    }

    @Override
    public ReadPosition read(WireReader in) {
        int kind = in.u8();
        Position position =
                switch (kind) {
                    case INDEX -> new Position.LogIndex(in.varint());
                    case EVENTS -> new Position.SeenEvents(VectorClockCodec.INSTANCE.read(in));
                    case CAUSAL_PAST ->
                            new Position.CausalPast(
                                    LatestWritesCodec.INSTANCE.read(in),
                                    LatestWritesCodec.INSTANCE.read(in));
                    default ->
                            throw new MalformedDataException("unknown kind of position: " + kind);
                };
        return new ReadPosition(position, HybridTimeCodec.INSTANCE.read(in));
    }
}
