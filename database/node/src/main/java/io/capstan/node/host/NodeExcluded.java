package io.capstan.node.host;

/// This process must not take part in the cluster: its node was removed, or another process runs as
/// that node.
public final class NodeExcluded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NodeExcluded(String message) {
        super(message, null, false, false);
    }

    static NodeExcluded asDuplicate(String name, String otherAddress) {
        return new NodeExcluded(
                "another process already runs as node "
                        + name
                        + " at "
                        + otherAddress
                        + ", from a copy of the same data folder. Keep only one of them; to add a"
                        + " node, start it with an empty data folder and a new name");
    }
}
