package io.capstan.server;

import io.capstan.node.identity.InitialCluster;
import java.util.List;

/// How a node with an empty folder gets its cluster. A node that already has an identity keeps its
/// cluster.
public sealed interface BootstrapSource {
    /// The initial cluster is known in advance, as when one process starts all nodes.
    record KnownCluster(InitialCluster founding) implements BootstrapSource {}

    /// The nodes at these addresses form the cluster, or are already in it. Empty: the folder must
    /// have an identity.
    record JoinList(List<String> addresses) implements BootstrapSource {
        public JoinList {
            addresses = List.copyOf(addresses);
        }
    }
}
