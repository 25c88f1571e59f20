package io.capstan.node.identity;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Entropy;
import io.capstan.kernel.port.Disk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Brings a node without a cluster into one: the node makes a durable proposal, asks the listed
/// nodes for theirs, and ends with an [initial cluster][InitialCluster] that is durable here.
///
/// Every node asks again and again, and answers only what is durable; so lost, late and repeated
/// messages change nothing. The first listed node draws the cluster's id once every listed node has
/// answered with a matching proposal; the others learn the cluster by asking. A node that is not
/// listed, or that finds a cluster created without it, joins that cluster. If the listed nodes
/// belong to several clusters, it joins none.
///
/// Invariants
/// 1. A node sends nothing that is not durable in its folder.
/// 2. A node accepts at most one initial cluster, and is a founder only of the one it proposed.
/// 3. So two clusters created from one list share no node, and at most one of them has a majority,
///    whichever folders were lost.
///
/// The owner calls one method at a time, and [#elapsed] about every [#ASK_INTERVAL_MILLIS].
public final class ClusterBootstrap {
    /// The ticket of this class's syncs; the log's tickets are positive.
    public static final long TICKET = -3;

    /// How often the listed nodes are asked.
    public static final long ASK_INTERVAL_MILLIS = 100;

    /// How often the other listed nodes are asked before a node joins the cluster of one: the list
    /// may name two clusters, and the first answer must not decide.
    static final int ROUNDS_BEFORE_JOINING = 10;

    /// Sends messages: questions to a listed address, answers to the node that asked.
    public interface Messenger {
        void ask(String address, BootstrapMessage.Question question);

        void answer(NodeId asker, BootstrapMessage answer);
    }

    /// The state of the bootstrap.
    public sealed interface Stage {
        /// `why`: what it is waiting for, for messages.
        record Waiting(String why) implements Stage {}

        /// The initial cluster is durable here: the node can start.
        record Done(InitialCluster founding) implements Stage {}

        /// It cannot continue. `why`: the reason, and what to do.
        record Refused(String why) implements Stage {}
    }

    private final Disk disk;
    private final Entropy entropy;
    private final BootstrapProposalFile file;
    private final Messenger messenger;
    private final BootstrapProposal newProposal;
    private final Map<String, BootstrapMessage> answers = new TreeMap<>();
    private Optional<InitialCluster> cluster = Optional.empty();
    private Optional<String> refused = Optional.empty();
    private boolean durable;
    private int roundsSinceClusterKnown;

    /// Reads the folder, and starts to write the proposal if the folder has none. The proposal's id
    /// is used only in a folder that has no id yet.
    public ClusterBootstrap(
            Disk disk, Entropy entropy, BootstrapProposal proposal, Messenger messenger) {
        this.disk = disk;
        this.entropy = entropy;
        this.messenger = messenger;
        file = new BootstrapProposalFile(disk);
        Optional<BootstrapProposalFile.Content> stored = file.read();
        NodeId id = stored.map(s -> s.proposal().id()).orElse(proposal.id());
        newProposal =
                new BootstrapProposal(id, proposal.name(), proposal.address(), proposal.listed());
        refused = Identity.nameConflict(disk, proposal.name());
        if (refused.isPresent()) return;
        cluster = stored.flatMap(BootstrapProposalFile.Content::cluster);
        durable =
                cluster.isPresent()
                        || stored.filter(s -> s.proposal().equals(newProposal)).isPresent();
        if (!durable) store();
        else tryToCreateCluster();
    }

    /// The proposal of a new node.
    public static BootstrapProposal newProposal(
            Entropy entropy, String name, String address, List<String> listed) {
        return new BootstrapProposal(Identity.drawNodeId(entropy), name, address, listed);
    }

    public Stage stage() {
        if (refused.isPresent()) return new Stage.Refused(refused.get());
        if (cluster.isPresent() && durable) return new Stage.Done(cluster.get());
        return new Stage.Waiting(waitingFor());
    }

    public NodeId id() {
        return newProposal.id();
    }

    /// What was written is durable.
    public void synced(long ticket) {
        if (ticket != TICKET) return;
        durable = true;
        elapsed();
        tryToCreateCluster();
    }

    public void syncFailed(long ticket) {
        if (ticket == TICKET)
            refuse("a sync of the data folder failed, so its content is unknown; use another disk");
    }

    /// Asks every listed node once more.
    public void elapsed() {
        if (!isAsking()) return;
        for (String address : newProposal.listed())
            if (!address.equals(newProposal.address()))
                messenger.ask(address, new BootstrapMessage.Question(newProposal));
        if (!knownClusters().isEmpty()) roundsSinceClusterKnown++;
        tryToJoin();
    }

    /// Another node asks. Until the own proposal is durable there is no answer: the node will ask
    /// again.
    public void questionReceived(NodeId asker, BootstrapMessage.Question question) {
        if (!durable || refused.isPresent()) return;
        messenger.answer(
                asker,
                cluster.<BootstrapMessage>map(known ->
                                BootstrapReply.to(question.asker(), known, known.founders()))
                        .orElseGet(() -> new BootstrapMessage.NotInCluster(newProposal)));
    }

    /// The node at this listed address has answered.
    public void answerReceived(String address, BootstrapMessage answer) {
        if (!isAsking()) return;
        switch (answer) {
            case BootstrapMessage.Question ignored -> {}
            case BootstrapMessage.NotInCluster other -> {
                answers.put(address, other);
                BootstrapConflict.of(newProposal, address, other.proposal())
                        .ifPresent(this::refuse);
                tryToCreateCluster();
                tryToJoin();
            }
            case BootstrapMessage.InCluster other -> {
                answers.put(address, other);
                Optional<String> wrong = BootstrapConflict.of(newProposal, address, other);
                if (wrong.isPresent()) refuse(wrong.get());
                else if (newProposal.matches(other.cluster())) accept(other.cluster());
                else tryToJoin();
            }
            case BootstrapMessage.Refused(String why) -> refuse(why);
        }
    }

    private boolean isAsking() {
        return durable && cluster.isEmpty() && refused.isEmpty();
    }

    /// The first listed node creates the cluster once every listed node has sent a proposal.
    private void tryToCreateCluster() {
        if (!isAsking() || !newProposal.isFirstFounder()) return;
        List<NodeEntry> founders = new ArrayList<>();
        for (String address : newProposal.listed()) {
            if (address.equals(newProposal.address())) {
                founders.add(newProposal.entry());
            } else if (answers.get(address)
                    instanceof BootstrapMessage.NotInCluster(BootstrapProposal other)) {
                Optional<String> clash = BootstrapConflict.duplicateFounder(founders, other);
                if (clash.isPresent()) {
                    refuse(clash.get());
                    return;
                }
                founders.add(other.entry());
            } else {
                return;
            }
        }
        // An id of zero means no cluster at all.
        accept(new InitialCluster(new ClusterId(entropy.nextLong() | 1), founders));
    }

    /// Joins the cluster of a listed node, once every other listed node has answered or has had
    /// enough time.
    private void tryToJoin() {
        SortedMap<String, InitialCluster> told = knownClusters();
        if (!isAsking() || told.isEmpty()) return;
        boolean all =
                answers.size() == newProposal.listed().size() - (newProposal.isFounder() ? 1 : 0);
        if (told.values().stream().map(InitialCluster::id).distinct().count() > 1)
            refuse(BootstrapConflict.ofSeveralClusters(told));
        else if (all || roundsSinceClusterKnown > ROUNDS_BEFORE_JOINING)
            accept(told.values().iterator().next());
    }

    /// The clusters reported by listed nodes, by address.
    private SortedMap<String, InitialCluster> knownClusters() {
        SortedMap<String, InitialCluster> told = new TreeMap<>();
        answers.forEach((address, answer) -> {
            if (answer instanceof BootstrapMessage.InCluster(InitialCluster known, var _))
                told.put(address, known);
        });
        return told;
    }

    private void accept(InitialCluster accepted) {
        cluster = Optional.of(accepted);
        store();
    }

    private void store() {
        durable = false;
        Optional<String> toSync =
                file.write(new BootstrapProposalFile.Content(newProposal, cluster));
        if (toSync.isPresent()) disk.sync(toSync.get(), TICKET);
        else refuse("the data folder's disk is full: free some space, then start the node again");
    }

    private void refuse(String why) {
        refused = Optional.of(why);
    }

    private String waitingFor() {
        if (!durable) return "the data folder's disk";
        List<String> missing = new ArrayList<>();
        for (String address : newProposal.listed()) {
            if (address.equals(newProposal.address())) continue;
            if (!answers.containsKey(address)) missing.add(address);
        }
        if (!missing.isEmpty()) return String.join(", ", missing) + " to answer";
        return newProposal.listed().getFirst() + " to create the cluster";
    }
}
