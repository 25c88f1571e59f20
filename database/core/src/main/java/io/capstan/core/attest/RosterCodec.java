package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes the body of an envelope of the kind `ROSTER`.
public enum RosterCodec implements Codec<Roster> {
    INSTANCE;

    @Override
    public void write(Roster value, WireWriter out) {
        ListCodec.write(
                value.shards(), ShardDescriptorCodec.INSTANCE, out.i64(value.table().value()));
        out.varint(value.agreementKeys().size());
        value.agreementKeys().forEach((node, key) -> out.i64(node.value()).bytes(key));
    }

    @Override
    public Roster read(WireReader in) {
        TableId table = new TableId(in.i64());
        List<ShardDescriptor> shards = ListCodec.read(in, ShardDescriptorCodec.INSTANCE);
        SortedMap<NodeId, Bytes> keys = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            NodeId node = new NodeId(in.i64());
            if (!keys.isEmpty() && keys.lastKey().compareTo(node) >= 0)
                throw new MalformedDataException("the keys of a roster are out of order");
            keys.put(node, in.bytes().compact());
        }
        return new Roster(table, shards, keys);
    }
}
