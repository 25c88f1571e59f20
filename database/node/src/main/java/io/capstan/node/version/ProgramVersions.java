package io.capstan.node.version;

import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.SupportedVersions;

/// What a program brings into the question of the cluster's version.
///
/// - `supported`: the cluster versions that it can take part in.
/// - `ofNewCluster`: the version to which a cluster is raised that this program founds. Nothing was
///   stored there by an older program, so nobody needs a way back.
public record ProgramVersions(SupportedVersions supported, int ofNewCluster) {
    /// This program; clusters that it founds begin with its newest version.
    public static final ProgramVersions OF_THIS_PROGRAM =
            new ProgramVersions(
                    SupportedVersions.OF_THIS_PROGRAM, SupportedVersions.OF_THIS_PROGRAM.newest());

    /// This program, where clusters stay at version 1 until somebody raises them.
    public static final ProgramVersions WITHOUT_RAISING =
            new ProgramVersions(SupportedVersions.OF_THIS_PROGRAM, ClusterVersion.FIRST);
}
