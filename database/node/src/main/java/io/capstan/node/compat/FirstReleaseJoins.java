package io.capstan.node.compat;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.node.identity.BootstrapMessage;
import io.capstan.node.identity.BootstrapProposal;
import io.capstan.node.identity.InitialCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Turns away a node of the first release.
public final class FirstReleaseJoins {
    private FirstReleaseJoins() {}

    /// Programs that know only version 1 have no message for this, but they end at once when a
    /// founding names them differently than they were started, and print what it calls them: "the
    /// cluster at ADDRESS was founded with this node as NAME at ADDRESS; start it so, with --join
    /// LIST". The name given here turns that into the reason and what to do.
    public static BootstrapMessage refusal(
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
