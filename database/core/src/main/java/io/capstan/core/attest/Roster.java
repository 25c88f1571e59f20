package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.keys.PublicKeys;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Who may answer for a table, by one node's catalog: its shards in the order of their keys, and
/// the public keys of their voters, as far as these are published. A client asks for it with a
/// roster that has neither.
public record Roster(
        TableId table, List<ShardDescriptor> shards, SortedMap<NodeId, Bytes> agreementKeys) {
    public static Roster question(TableId table) {
        return new Roster(table, List.of(), new TreeMap<>());
    }

    public Optional<ShardDescriptor> shardAt(Bytes routingKey) {
        return shards.stream().filter(shard -> shard.range().contains(routingKey)).findFirst();
    }

    /// Rises with every change of members.
    public long epochs() {
        return shards.stream().mapToLong(ShardDescriptor::epoch).sum();
    }

    public Envelope toEnvelope() {
        WireWriter out = new WireWriter(256).i64(table.value());
        ListCodec.write(shards, ShardDescriptorCodec.INSTANCE, out);
        out.varint(agreementKeys.size());
        agreementKeys.forEach((node, key) -> out.i64(node.value()).raw(key));
        return Envelope.ofNode(Envelope.ROSTER, out.take());
    }

    public static Roster decode(Bytes body) {
        WireReader in = new WireReader(body.compact());
        TableId table = new TableId(in.i64());
        List<ShardDescriptor> shards = ListCodec.read(in, ShardDescriptorCodec.INSTANCE);
        SortedMap<NodeId, Bytes> keys = new TreeMap<>();
        for (int left = in.count(); left > 0; left--)
            keys.put(new NodeId(in.i64()), in.raw(PublicKeys.KEY_BYTES));
        in.requireEnd();
        return new Roster(table, shards, keys);
    }
}
