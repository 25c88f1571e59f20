package io.capstan.core.catalog;

import io.capstan.core.id.NodeId;

/// A node, as stored in the row `node/<id>`: its id, the name that people use, the address
/// (`host:port`) at which its peers reach it, and the address at which it answers HTTP. The last
/// one is empty if the node has not reported it or has none that others can reach.
public record NodeEntry(NodeId id, String name, String address, String adminAddress) {
    /// A node without a known HTTP address, such as one in a cluster that is being bootstrapped.
    public NodeEntry(NodeId id, String name, String address) {
        this(id, name, address, "");
    }

    /// @deprecated use [#adminAddress]
    @Deprecated
    public String admin() {
        return adminAddress;
    }
}
