package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvStore;

/// A shard's descriptor as a row of its state.
final class StoredDescriptor {
    private StoredDescriptor() {}

    static Bytes encode(ShardDescriptor descriptor) {
        WireWriter out = new WireWriter();
        ShardDescriptorCodec.INSTANCE.write(descriptor, out);
        return out.bytes();
    }

    static ShardDescriptor decode(Bytes stored) {
        return ShardDescriptorCodec.INSTANCE.read(new WireReader(stored));
    }

    static ShardDescriptor of(KvStore.View view, StateLayout complete) {
        return decode(view.get(complete.section(StoreKeys.DESCRIPTOR)).orElseThrow());
    }
}
