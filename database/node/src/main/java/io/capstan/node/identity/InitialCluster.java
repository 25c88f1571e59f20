package io.capstan.node.identity;

import io.capstan.core.Invariant;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import java.util.List;
import java.util.Optional;

/// A cluster as it was created: its id and its first nodes, the same value on each of them. The
/// first three nodes (the first five of five or more) hold the system group, as its replicas 1 to
/// n.
///
/// A node named here takes the id given here at its first start. Any other node draws its own id,
/// and joins by writing its row into the system table. Once a node has its identity file, this
/// value no longer matters to it. A node that has lost its folder must therefore return under a new
/// name: under the old one it could vote twice.
public record InitialCluster(ClusterId id, List<NodeEntry> founders) {
    /// The most nodes in a new cluster; more can join later.
    public static final int MAX_FOUNDERS = 100;

    public InitialCluster {
        founders = List.copyOf(founders);
        Invariant.check(!id.equals(ClusterId.UNKNOWN), "an initial cluster without an id");
        Invariant.check(
                !founders.isEmpty() && founders.size() <= MAX_FOUNDERS,
                "%s founders",
                founders.size());
        Invariant.check(
                founders.stream().map(NodeEntry::id).distinct().count() == founders.size()
                        && founders.stream().map(NodeEntry::name).distinct().count()
                                == founders.size(),
                "founders %s share an id or a name",
                founders);
    }

    /// The founder of this name.
    public Optional<NodeEntry> founder(String name) {
        return founders.stream().filter(f -> f.name().equals(name)).findFirst();
    }

    /// The nodes that hold the system group's first voters, in the order of their replica ids.
    public List<NodeId> systemNodes() {
        int voters = founders.size() >= 5 ? 5 : Math.min(3, founders.size());
        return founders.stream().limit(voters).map(NodeEntry::id).toList();
    }
}
