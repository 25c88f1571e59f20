package io.capstan.node.identity;

import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.request.ErrorCode;
import io.capstan.node.compat.FirstReleaseJoins;
import java.util.Optional;

/// What a node that wants to join is told when its program does not support the cluster's version.
public final class JoinRefusal {
    private JoinRefusal() {}

    /// Empty if the asker can join. `newest` and `oldest`: the versions that the asker's program
    /// supports; 0 where it states none.
    public static Optional<BootstrapMessage> to(
            BootstrapProposal asker,
            long newest,
            long oldest,
            int version,
            InitialCluster initialCluster) {
        if (newest == 0)
            return version == ClusterVersion.FIRST
                    ? Optional.empty()
                    : Optional.of(FirstReleaseJoins.refusal(asker, version, initialCluster));
        boolean sound = oldest > 0 && oldest <= newest && newest <= Integer.MAX_VALUE;
        if (!sound) return Optional.empty();
        SupportedVersions program = new SupportedVersions((int) oldest, (int) newest);
        return program.contains(version)
                ? Optional.empty()
                : Optional.of(
                        new BootstrapMessage.Refused(
                                ErrorCode.INCOMPATIBLE_VERSION + ": " + program.refusal(version)));
    }
}
