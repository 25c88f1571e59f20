package io.capstan.core.attest;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.Envelope;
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
        return Envelope.ofNode(Envelope.ROSTER, RosterCodec.INSTANCE.encode(this));
    }
}
