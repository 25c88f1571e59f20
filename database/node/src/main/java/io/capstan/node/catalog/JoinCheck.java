package io.capstan.node.catalog;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.request.ErrorCode;
import io.capstan.kernel.port.Disk;
import io.capstan.node.identity.BootstrapMessage;
import io.capstan.node.identity.BootstrapProposal;
import io.capstan.node.identity.Identity;
import io.capstan.node.identity.InitialCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides whether a node whose folder belongs to a cluster may start with a `--join` list that may
/// name another cluster. With the wrong folder or the wrong list it would run alone.
///
/// Silence proves nothing: a node that returns during a partition must serve. Neither does a node
/// of another cluster at the address of a member: the member may have moved, and its address may
/// have been reassigned. So the node is refused only if
///
/// 1. a listed node answers as one of another cluster;
/// 2. no node of its own cluster answers, neither a listed one nor a member that the folder knows;
/// 3. that other cluster has a node of this name at this address, so that the folder is the wrong
///    one; or the folder knows none of the listed addresses, so that the list never was its own.
public final class JoinCheck {
    private final ClusterId own;
    private final BootstrapProposal self;
    private final SortedSet<String> listed;
    private final SortedSet<String> knownAddresses;
    private final SortedMap<String, BootstrapMessage.InCluster> answers = new TreeMap<>();

    private JoinCheck(
            ClusterId own,
            BootstrapProposal self,
            SortedSet<String> listed,
            SortedSet<String> knownAddresses) {
        this.own = own;
        this.self = self;
        this.listed = listed;
        this.knownAddresses = knownAddresses;
    }

    /// Reads what the folder knows. Empty if there is nothing to check: the folder belongs to no
    /// cluster, or the list names no node but this one (`address`).
    public static Optional<JoinCheck> of(
            Disk disk, String name, String address, List<String> listed) {
        SortedSet<String> others = new TreeSet<>(listed);
        others.remove(address);
        if (others.isEmpty()) return Optional.empty();
        return Identity.readFrom(disk)
                .map(identity -> {
                    BootstrapProposal self =
                            new BootstrapProposal(identity.id(), name, address, List.of(address));
                    SortedSet<String> known = knownAddresses(disk, identity.initialCluster());
                    known.remove(address);
                    return new JoinCheck(identity.cluster(), self, others, known);
                });
    }

    /// The present and former addresses of the cluster's nodes, and those in the node's first list.
    private static SortedSet<String> knownAddresses(Disk disk, InitialCluster initialCluster) {
        SortedSet<String> known = new TreeSet<>(Identity.readJoinList(disk));
        initialCluster.founders().stream().map(NodeEntry::address).forEach(known::add);
        Catalog catalog = new Catalog();
        new CatalogFile(disk).load(catalog);
        catalog.nodes().stream().map(NodeEntry::address).forEach(known::add);
        return known;
    }

    /// The other nodes in the list.
    public SortedSet<String> listed() {
        return listed;
    }

    /// Further addresses at which a node of its own cluster may answer.
    public SortedSet<String> unlisted() {
        SortedSet<String> unlisted = new TreeSet<>(knownAddresses);
        unlisted.removeAll(listed);
        return unlisted;
    }

    /// The question for every node.
    public BootstrapMessage.Question question() {
        return new BootstrapMessage.Question(self);
    }

    public void answered(String address, BootstrapMessage answer) {
        if (answer instanceof BootstrapMessage.InCluster founded) answers.put(address, founded);
    }

    /// The listed nodes that belong to other clusters, each with its cluster, for messages.
    public List<String> foreignNodes() {
        List<String> strangers = new ArrayList<>();
        answers.forEach((address, answer) -> {
            if (listed.contains(address) && !isOwn(answer))
                strangers.add(address + " of " + answer.cluster().id());
        });
        return strangers;
    }

    /// Why the node must not start, once all nodes have been asked; empty if it may. `folder`: the
    /// folder's name in the message.
    public Optional<String> refusal(String folder) {
        boolean met = answers.values().stream().anyMatch(this::isOwn);
        boolean wrongFolder =
                hasNamesakeElsewhere() || listed.stream().noneMatch(knownAddresses::contains);
        if (foreignNodes().isEmpty() || met || !wrongFolder) return Optional.empty();
        return Optional.of(
                ErrorCode.NOT_OF_THIS_CLUSTER
                        + ": the data folder "
                        + folder
                        + " belongs to cluster "
                        + own
                        + ", and --join names nodes of another one: "
                        + String.join(", ", foreignNodes())
                        + "; to join that cluster, set --data to its folder there or to an empty"
                        + " one; to stay in "
                        + own
                        + ", omit --join");
    }

    private boolean hasNamesakeElsewhere() {
        return answers.values().stream()
                .flatMap(answer -> answer.nodeOfSameName().stream())
                .anyMatch(namesake -> namesake.address().equals(self.address()));
    }

    private boolean isOwn(BootstrapMessage.InCluster answer) {
        return answer.cluster().id().equals(own);
    }
}
