package io.capstan.node.handshake;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.node.catalog.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// All addresses at which the other nodes may listen: those in the catalog, those of their accepted
/// processes, those that peers report, and the join list.
final class PeerAddresses {
    private final NodeEntry self;
    private final Catalog catalog;
    private final PeerProcesses peers;
    private final List<String> joinAddresses;
    private final SortedMap<NodeId, String> reported = new TreeMap<>();
    private int searches;

    PeerAddresses(
            NodeEntry self, Catalog catalog, PeerProcesses peers, List<String> joinAddresses) {
        this.self = self;
        this.catalog = catalog;
        this.peers = peers;
        this.joinAddresses = joinAddresses;
    }

    /// Somebody has seen the node at this address. It is only asked there: frames follow an
    /// accepted process.
    void report(NodeId node, String address) {
        if (reported.size() < PeerProcesses.MAX_PEERS || reported.containsKey(node))
            reported.put(node, address);
    }

    /// The addresses by node. This node is included if it is known under another address, where
    /// another process may be running from a copy of its folder.
    SortedMap<NodeId, SortedSet<String>> byNode() {
        SortedMap<NodeId, SortedSet<String>> all = new TreeMap<>();
        BiConsumer<NodeId, String> add =
                (node, address) -> {
                    boolean isThisProcess =
                            node.equals(self.id()) && address.equals(self.address());
                    if (!isThisProcess && !catalog.isRemoved(node))
                        all.computeIfAbsent(node, _ -> new TreeSet<>()).add(address);
                };
        for (NodeEntry node : catalog.nodes()) add.accept(node.id(), node.address());
        for (KnownProcess known : peers.all()) add.accept(known.node(), known.address());
        reported.forEach(add);
        return all;
    }

    /// Where to ask for the `wanted` nodes: at their own addresses, at those of the join list, and
    /// at one other node in turn, which may know more. Empty if no node is wanted.
    SortedSet<String> search(Predicate<NodeId> wanted) {
        SortedSet<String> addresses = new TreeSet<>();
        List<String> ofOthers = new ArrayList<>();
        byNode().forEach((node, its) -> {
            if (wanted.test(node)) addresses.addAll(its);
            else if (!node.equals(self.id())) ofOthers.addAll(its);
        });
        if (addresses.isEmpty()) return addresses;
        for (String address : joinAddresses)
            if (!ofOthers.contains(address)) addresses.add(address);
        if (!ofOthers.isEmpty())
            addresses.add(ofOthers.get(Math.floorMod(searches++, ofOthers.size())));
        addresses.remove(self.address());
        return addresses;
    }
}
