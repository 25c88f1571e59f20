package io.capstan.node.identity;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.request.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// The reasons why a node without a cluster can neither create nor join one: its proposal and the
/// answers of the listed nodes conflict. Each message says what to do.
final class BootstrapConflict {
    private BootstrapConflict() {}

    /// Listed nodes belong to several clusters.
    static String ofSeveralClusters(SortedMap<String, InitialCluster> told) {
        return ErrorCode.NOT_OF_THIS_CLUSTER
                + ": --join names nodes of several clusters: "
                + told.entrySet().stream()
                        .map(each -> each.getKey() + " of " + each.getValue().id())
                        .collect(Collectors.joining(", "))
                + "; name those of the one to join";
    }

    /// The conflict between this node's proposal and another one. A node that only joins does not
    /// judge the lists of others.
    static Optional<String> of(
            BootstrapProposal proposal, String address, BootstrapProposal other) {
        if (other.id().equals(proposal.id()))
            return Optional.of(ownAddressListed(proposal, address));
        if (!proposal.isFounder()) return Optional.empty();
        if (!other.address().equals(address))
            return Optional.of(
                    "the node at "
                            + address
                            + " says that its address is "
                            + other.address()
                            + "; use that address in every --join, or start it with --advertise "
                            + address);
        if (!other.listed().equals(proposal.listed()))
            return Optional.of(
                    "the --join lists differ: "
                            + proposal.name()
                            + " was started with --join "
                            + String.join(",", proposal.listed())
                            + ", and "
                            + other.name()
                            + " at "
                            + address
                            + " with --join "
                            + String.join(",", other.listed())
                            + "; start each with the same list, in the same order");
        return duplicateFounder(List.of(proposal.entry()), other);
    }

    private static String ownAddressListed(BootstrapProposal proposal, String address) {
        return address
                + " is this node itself, whose address is "
                + proposal.address()
                + "; use the same address in --join and --listen (or --advertise), and never copy a"
                + " data folder";
    }

    /// Two founders must not share a name or an id.
    static Optional<String> duplicateFounder(List<NodeEntry> known, BootstrapProposal other) {
        return known.stream()
                .filter(k -> k.name().equals(other.name()) || k.id().equals(other.id()))
                .findFirst()
                .map(k ->
                        k.name().equals(other.name())
                                ? "two nodes are called "
                                        + k.name()
                                        + ": the one at "
                                        + k.address()
                                        + " and the one at "
                                        + other.address()
                                        + "; start each with a --name of its own"
                                : k.name()
                                        + " at "
                                        + k.address()
                                        + " and "
                                        + other.name()
                                        + " at "
                                        + other.address()
                                        + " use copies of one data folder; empty one of"
                                        + " them and start again");
    }

    /// The conflict between this node's proposal and an existing cluster.
    static Optional<String> of(
            BootstrapProposal proposal, String address, BootstrapMessage.InCluster other) {
        if (proposal.matches(other.cluster())) return Optional.empty();
        Optional<NodeEntry> promised =
                other.cluster().founders().stream()
                        .filter(f -> f.id().equals(proposal.id()))
                        .findFirst();
        if (promised.isPresent())
            return Optional.of(
                    "the cluster at "
                            + address
                            + " was created with this node as "
                            + promised.get().name()
                            + " at "
                            + promised.get().address()
                            + "; start it with that name and address, and with --join "
                            + String.join(
                                    ",",
                                    other.cluster().founders().stream()
                                            .map(NodeEntry::address)
                                            .toList()));
        return other.nodeOfSameName().map(known -> lostFolder(address, known));
    }

    private static String lostFolder(String address, NodeEntry known) {
        return "the cluster at "
                + address
                + " already has a node "
                + known.name()
                + " (at "
                + known.address()
                + "), but this data folder is empty. A node that has lost its folder must not"
                + " reuse its old name: start it under a new name, then: capstan node replace "
                + known.name()
                + " --with NAME";
    }
}
