package io.capstan.sim.world;

/// Thrown from a port call when the node has crashed, so that its turn ends there. It is an error,
/// so that no code of the node handles it.
final class NodeCrashed extends Error {
    private static final long serialVersionUID = 1L;

    NodeCrashed() {
        super("the node died", null, false, false);
    }
}
