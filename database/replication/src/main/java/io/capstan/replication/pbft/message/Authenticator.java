package io.capstan.replication.pbft.message;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Digests;
import io.capstan.core.keys.Keyring;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import java.util.Optional;

/// Adds and checks the MACs and signatures of one shard. A MAC covers the shard and both replicas,
/// so a message is worth nothing anywhere else. Results are empty while a key is missing.
public final class Authenticator {
    private static final Bytes MAC = Bytes.utf8("pbft message");
    private static final Bytes SIGNATURE = Bytes.utf8("pbft view change");

    /// A payload that is encoded and hashed once for all its receivers.
    public record Encoded(Bytes body, Bytes digest) {
        public static Encoded of(Payload payload) {
            Bytes body = PayloadCodec.INSTANCE.encode(payload);
            return new Encoded(body, Digests.sha256(body));
        }
    }

    private final Keyring keys;
    private final ShardId shard;

    public Authenticator(Keyring keys, ShardId shard) {
        this.keys = keys;
        this.shard = shard;
    }

    public Optional<PbftMessage> seal(ReplicaId from, ActorAddress to, Encoded payload) {
        return keys.mac(to.node(), covered(from, to.replica(), payload.digest()))
                .map(mac -> new PbftMessage(payload.body(), mac));
    }

    public boolean isAuthentic(ActorAddress from, ReplicaId to, PbftMessage message) {
        return keys.verifyMac(
                from.node(),
                covered(from.replica(), to, Digests.sha256(message.body())),
                message.mac());
    }

    public Optional<ViewChange> sign(ViewChange viewChange) {
        return keys.sign(covered(viewChange)).map(viewChange::withSignature);
    }

    public boolean isSignedBy(NodeId node, ViewChange viewChange) {
        return keys.verify(node, covered(viewChange), viewChange.signature());
    }

    private Bytes covered(ReplicaId from, ReplicaId to, Bytes digest) {
        return new WireWriter(72)
                .raw(MAC)
                .i64(shard.value())
                .i64(from.value())
                .i64(to.value())
                .raw(digest)
                .take();
    }

    private Bytes covered(ViewChange viewChange) {
        WireWriter out = new WireWriter().raw(SIGNATURE).i64(shard.value());
        PayloadCodec.INSTANCE.write(viewChange.withSignature(Bytes.EMPTY), out);
        return out.take();
    }
}
