package io.capstan.core.directory;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.PlacementCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// A partition that has a placement of its own. Its span is, or is about to be, one shard.
@Internal
public record DirectoryEntry(String name, Bytes prefix, KeyRange span, Placement placement) {
    private static final int FORMAT = 1;

    /// Whether the shard is the span, and has no member outside the placement.
    public boolean isMetBy(ShardDescriptor shard, Localities localities) {
        return shard.range().equals(span)
                && shard.members().stream()
                        .allMatch(member -> placement.allows(member.node(), localities));
    }

    /// The value of the row of an entry with this placement.
    public static Bytes encode(Placement placement) {
        WireWriter out = new WireWriter().u8(FORMAT);
        PlacementCodec.INSTANCE.write(placement, out);
        return out.bytes();
    }

    /// Empty for a row of a later release.
    static Optional<Placement> decode(Bytes row) {
        try {
            WireReader in = new WireReader(row);
            if (in.u8() != FORMAT) return Optional.empty();
            return Optional.of(PlacementCodec.INSTANCE.read(in));
        } catch (MalformedDataException unknown) {
            return Optional.empty();
        }
    }
}
