package io.capstan.node.catalog;

import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.kernel.port.Disk;
import io.capstan.node.identity.Identity;
import java.util.Optional;

/// What a node tells its operator and its clients after it was removed from its cluster. It never
/// takes part again: its replicas are on other nodes now, and its votes no longer count.
public final class RemovedNodeNotice {
    private RemovedNodeNotice() {}

    public static String stoppedMessage(String name) {
        return "node "
                + name
                + " was removed from the cluster and has stopped. To use this"
                + " machine again, start a node with an empty data folder and a new name. Nodes are removed by capstan node remove or replace, and by capstan recover if they were lost";
    }

    public static Refusal refusal(String name) {
        return new Refusal(
                ErrorCode.NODE_REMOVED,
                "node " + name + " was removed from the cluster; connect to another node");
    }

    /// The reason not to start the node of this folder, if the folder says that it was removed.
    public static Optional<String> readFrom(Disk disk) {
        Optional<NodeId> id = Identity.readFrom(disk).map(Identity::id);
        if (id.isEmpty()) return Optional.empty();
        Catalog catalog = new Catalog();
        new CatalogFile(disk).load(catalog);
        return id.filter(catalog::isRemoved).map(node -> stoppedMessage(catalog.nameOf(node)));
    }
}
