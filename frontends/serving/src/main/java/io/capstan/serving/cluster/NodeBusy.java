package io.capstan.serving.cluster;

/// Work has not begun, because too much waits for the gateways' threads. The client may retry.
public final class NodeBusy extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NodeBusy() {
        super("the node is busy; retry later", null, false, false);
    }
}
