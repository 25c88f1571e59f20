package io.capstan.node.identity;

import io.capstan.core.Invariant;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import java.util.List;

/// What a node without a cluster proposes, stored durably before it is sent to any other node: who
/// the node is, and with which nodes it wants to create or join a cluster.
///
/// - `address`: where its peers reach it, as written in every `--join` list.
/// - `listed`: the founders' addresses, the same text in the same order on each of them; the first
///   one draws the cluster's id. 1 to [InitialCluster#MAX_FOUNDERS], all different.
public record BootstrapProposal(NodeId id, String name, String address, List<String> listed) {
    public BootstrapProposal {
        listed = List.copyOf(listed);
        Invariant.check(!id.isNone() && !id.isClient(), "a bootstrap proposal of %s", id);
        Invariant.check(
                !listed.isEmpty() && listed.size() <= InitialCluster.MAX_FOUNDERS,
                "%s listed founders",
                listed.size());
        Invariant.check(
                listed.stream().distinct().count() == listed.size(),
                "an address is listed twice in %s",
                listed);
    }

    /// Whether the node is a founder (it is listed itself) and does not merely join.
    boolean isFounder() {
        return listed.contains(address);
    }

    /// Whether this node draws the cluster's id.
    boolean isFirstFounder() {
        return listed.getFirst().equals(address);
    }

    NodeEntry entry() {
        return new NodeEntry(id, name, address);
    }

    /// Whether this initial cluster is the proposed one: it contains exactly this node and the
    /// listed ones.
    boolean matches(InitialCluster initialCluster) {
        return initialCluster.founders().contains(entry())
                && initialCluster.founders().stream()
                        .map(NodeEntry::address)
                        .toList()
                        .equals(listed);
    }
}
