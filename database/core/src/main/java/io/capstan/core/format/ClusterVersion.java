package io.capstan.core.format;

/// The version that the whole cluster has agreed on, as one node knows it.
///
/// A node writes a format only if [#allows] says so at that moment. The answer may become true
/// between two turns of the node, never within one, and stays true as long as the node runs. After
/// a restart it may be false until the node has read the system table.
@FunctionalInterface
public interface ClusterVersion {
    /// What nodes spoke before there were cluster versions.
    int FIRST = 1;

    /// A cluster that is never raised.
    ClusterVersion NEVER_RAISED = () -> FIRST;

    int active();

    /// Whether the feature's format may be written.
    default boolean allows(Feature feature) {
        return active() >= feature.since();
    }
}
