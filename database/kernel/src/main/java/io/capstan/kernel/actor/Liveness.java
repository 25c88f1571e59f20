package io.capstan.kernel.actor;

/// The state of a node as the liveness layer sees it.
public enum Liveness {
    ALIVE,
    /// The node has been silent for longer than usual.
    SUSPECTED,
    /// The node has been silent for so long that groups act on it, for example by electing a new
    /// leader.
    DEAD
}
