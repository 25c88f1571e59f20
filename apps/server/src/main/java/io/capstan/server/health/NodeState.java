package io.capstan.server.health;

/// The state of one node: `alive` or its problem, the number of its replicas, and how many of them
/// are leaders.
public record NodeState(String state, int replicas, long leads) {}
