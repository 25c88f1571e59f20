package io.capstan.node.host;

import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.SupportedVersions;

/// Where a node stands between two cluster versions.
///
/// - `active`: the version whose formats it may write.
/// - `wanted`: the version to which the cluster is being raised; equal to `active` when it is not.
/// - `program`: what the node's program supports.
public record VersionStatus(int active, int wanted, SupportedVersions program) {
    /// A node in a cluster that was never raised.
    public static final VersionStatus FIRST =
            new VersionStatus(
                    ClusterVersion.FIRST, ClusterVersion.FIRST, SupportedVersions.OF_THIS_PROGRAM);
}
