package io.capstan.node.handshake;

/// How far a process has come on its way into the cluster. It never goes back.
enum StartStage {
    /// It asks for objections, which changes nothing at its peers.
    ASKING,
    /// It asks its peers to accept it instead of the node's former process.
    CLAIMING,
    /// Its replicas take part.
    SERVING
}
