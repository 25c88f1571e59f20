package io.capstan.node.identity;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.request.ErrorCode;
import java.util.ArrayList;
import java.util.List;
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
                    : Optional.of(toFirstVersion(asker, version, initialCluster));
        boolean sound = oldest > 0 && oldest <= newest && newest <= Integer.MAX_VALUE;
        if (!sound) return Optional.empty();
        SupportedVersions program = new SupportedVersions((int) oldest, (int) newest);
        return program.contains(version)
                ? Optional.empty()
                : Optional.of(
                        new BootstrapMessage.Refused(
                                ErrorCode.INCOMPATIBLE_VERSION + ": " + program.refusal(version)));
    }

    /// Programs that know only version 1 have no message for this, but they end at once when a
    /// founding names them differently than they were started, and print what it calls them: "the
    /// cluster at ADDRESS was founded with this node as NAME at ADDRESS; start it so, with --join
    /// LIST". The name given here turns that into the reason and what to do.
    private static BootstrapMessage toFirstVersion(
            BootstrapProposal asker, int version, InitialCluster initialCluster) {
        List<NodeEntry> named = new ArrayList<>(initialCluster.founders());
        named.removeIf(founder -> founder.id().equals(asker.id()));
        if (named.size() == InitialCluster.MAX_FOUNDERS) named.removeLast();
        named.add(
                new NodeEntry(
                        asker.id(),
                        "one whose Capstan supports cluster version "
                                + version
                                + " (this one is too old)",
                        asker.address()));
        return new BootstrapMessage.InCluster(
                new InitialCluster(initialCluster.id(), named), Optional.empty());
    }
}
