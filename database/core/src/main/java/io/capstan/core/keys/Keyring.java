package io.capstan.core.keys;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/// Authenticates what a node says to other nodes, and checks what they say. One thread at a time.
///
/// Keys appear while the node runs: its own once they are durable, another node's once they are in
/// the catalog. Until then nothing can be authenticated and every check fails, as if the network
/// lost the messages. A failed check proves nothing about the node that a message names.
public final class Keyring {
    /// Of a node that has no keys and knows none.
    public static final Keyring NONE = new Keyring(Optional::empty, node -> Optional.empty());

    private record Peer(PublicKeys published, Optional<MacKeys> shared) {}

    private final Supplier<Optional<PrivateKeys>> own;
    private final Function<NodeId, Optional<PublicKeys>> published;
    private final Map<NodeId, Peer> peers = new TreeMap<>();

    /// Once `own` has keys, it always has the same. Those of another node may change.
    public Keyring(
            Supplier<Optional<PrivateKeys>> own, Function<NodeId, Optional<PublicKeys>> published) {
        this.own = own;
        this.published = published;
    }

    /// For tests: every node's secret is its id, so all keys are known at once, to everybody.
    public static Keyring ofSeed(NodeId self) {
        Map<NodeId, PublicKeys> known = new TreeMap<>();
        Function<NodeId, PrivateKeys> keysOf = node -> new PrivateKeys(Bytes.ofLong(node.value()));
        Optional<PrivateKeys> own = Optional.of(keysOf.apply(self));
        return new Keyring(
                () -> own,
                node ->
                        Optional.of(
                                known.computeIfAbsent(
                                        node, keysOf.andThen(PrivateKeys::publicKeys))));
    }

    /// Whether this node has its own keys.
    public boolean isReady() {
        return own.get().isPresent();
    }

    /// Convinces only `to`; empty while a key is missing.
    public Optional<Bytes> mac(NodeId to, Bytes data) {
        return sharedWith(to).map(keys -> keys.mac(data));
    }

    public boolean verifyMac(NodeId from, Bytes data, Bytes mac) {
        return sharedWith(from).filter(keys -> keys.verify(data, mac)).isPresent();
    }

    /// Convinces every node; empty until this one [is ready][#isReady].
    public Optional<Bytes> sign(Bytes data) {
        return own.get().map(keys -> keys.sign(data));
    }

    public boolean verify(NodeId signer, Bytes data, Bytes signature) {
        return published.apply(signer).filter(keys -> keys.verify(data, signature)).isPresent();
    }

    /// The MAC keys for a party that is not in the catalog. Keep them: this is as slow as signing.
    public Optional<MacKeys> sharedWith(Bytes agreementKey) {
        return own.get().flatMap(keys -> keys.sharedWith(agreementKey));
    }

    private Optional<MacKeys> sharedWith(NodeId node) {
        PublicKeys theirs = published.apply(node).orElse(null);
        if (theirs == null || !isReady()) return Optional.empty();
        Peer peer = peers.get(node);
        if (peer == null || !peer.published.equals(theirs)) {
            peer = new Peer(theirs, sharedWith(theirs.agreement()));
            peers.put(node, peer);
        }
        return peer.shared;
    }
}
