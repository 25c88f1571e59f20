package io.capstan.sim.byzantine;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.keys.MacKeys;
import io.capstan.core.keys.PrivateKeys;
import io.capstan.core.port.Entropy;
import io.capstan.core.random.Randomness;
import io.capstan.node.identity.DualSlotFile;
import io.capstan.node.keys.NodeKeys;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Gives a liar what its node knows: its own secret, and the public keys of nodes and clients.
final class KnownKeys {
    private final World world;
    private final Map<Bytes, PrivateKeys> bySecret = new TreeMap<>();
    private final Map<NodeId, SimClient> clients = new TreeMap<>();

    KnownKeys(World world) {
        this.world = world;
    }

    /// From now on the client counts as one with a key.
    Entropy entropyOf(SimClient client) {
        clients.put(client.endpoint(), client);
        return new Randomness(world.options().seed()).stream("key of " + client.endpoint())
                ::nextLong;
    }

    /// Whether the client has a key, and asks enough contacts to trust none of them.
    boolean trustsNoContact(NodeId endpoint) {
        SimClient client = clients.get(endpoint);
        return client != null && client.contacts().size() >= world.options().nodes();
    }

    /// The MAC keys of a node for a client; empty if either has no keys.
    Optional<MacKeys> between(SimNode node, NodeId endpoint) {
        SimClient client = clients.get(endpoint);
        if (client == null) return Optional.empty();
        Bytes key = derive(PrivateKeys.drawSecret(entropyOf(client))).agreementKey();
        return of(node).flatMap(own -> own.sharedWith(key));
    }

    List<NodeId> nodes() {
        return world.nodes().stream().map(SimNode::id).toList();
    }

    Keyring keyringOf(SimNode node) {
        return new Keyring(
                () -> of(node),
                other -> world.nodeOf(other).flatMap(this::of).map(PrivateKeys::publicKeys));
    }

    Optional<PrivateKeys> of(SimNode node) {
        return new DualSlotFile(node.devices().disk(), NodeKeys.FILE).read().map(this::derive);
    }

    private PrivateKeys derive(Bytes secret) {
        return bySecret.computeIfAbsent(secret, PrivateKeys::new);
    }
}
