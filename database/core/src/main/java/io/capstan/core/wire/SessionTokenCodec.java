package io.capstan.core.wire;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import java.util.SortedMap;

/// Encodes session tokens.
public enum SessionTokenCodec implements Codec<SessionToken> {
    INSTANCE;

    @Override
    public void write(SessionToken value, WireWriter out) {
        HybridTimeCodec.INSTANCE.write(value.seen(), out);
        HybridTimeCodec.INSTANCE.write(value.dropped(), out);
        ShardPositionsCodec.INSTANCE.write(value.positions(), out);
    }

    @Override
    public SessionToken read(WireReader in) {
        HybridTime seen = HybridTimeCodec.INSTANCE.read(in);
        HybridTime dropped = HybridTimeCodec.INSTANCE.read(in);
        if (dropped.isAfter(seen))
            throw new MalformedDataException("the dropped time of a token is after its seen time");
        SortedMap<ShardId, ReadPosition> positions = ShardPositionsCodec.INSTANCE.read(in);
        return positions.isEmpty() && seen.equals(HybridTime.ZERO)
                ? SessionToken.NONE
                : new SessionToken(seen, dropped, positions);
    }
}
