package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Optional;

/// The body of a CONFIGURATION entry: the next descriptor, and the step of a split or merge if one
/// leads to it.
public record ConfigurationBody(ShardDescriptor descriptor, Optional<ShardChange> change) {
    public Bytes encode() {
        WireWriter out = new WireWriter();
        ShardDescriptorCodec.INSTANCE.write(descriptor, out);
        change.ifPresent(step -> ShardChangeCodec.INSTANCE.write(step, out));
        return out.bytes();
    }

    public static ConfigurationBody decode(Bytes body) {
        WireReader in = new WireReader(body);
        ShardDescriptor descriptor = ShardDescriptorCodec.INSTANCE.read(in);
        Optional<ShardChange> change =
                in.remaining() == 0
                        ? Optional.empty()
                        : Optional.of(ShardChangeCodec.INSTANCE.read(in));
        in.requireEnd();
        return new ConfigurationBody(descriptor, change);
    }
}
