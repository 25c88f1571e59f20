package io.capstan.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.node.harness.MemoryDisk;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ClusterBootstrapTest {
    private static final String[] LIST = {"h:1", "h:2", "h:3"};

    private final BootstrapTestCluster testCluster = new BootstrapTestCluster(1);

    private List<BootstrapTestCluster.BootstrapTestNode> three() {
        return List.of(
                testCluster.addNode("n1", "h:1", LIST),
                testCluster.addNode("n2", "h:2", LIST),
                testCluster.addNode("n3", "h:3", LIST));
    }

    @Test
    void theListedNodesCreateOneClusterInTheOrderOfTheList() {
        List<BootstrapTestCluster.BootstrapTestNode> nodes = three();
        testCluster.startAll();
        testCluster.runUntilStable();

        InitialCluster initialCluster = nodes.getFirst().cluster().orElseThrow();
        assertThat(nodes).allSatisfy(node -> assertThat(node.cluster()).contains(initialCluster));
        assertThat(initialCluster.founders().stream().map(NodeEntry::name))
                .containsExactly("n1", "n2", "n3");
    }

    @Test
    void noClusterIsCreatedBeforeEveryNodeHasProposed() {
        List<BootstrapTestCluster.BootstrapTestNode> nodes = three();
        nodes.get(0).start();
        nodes.get(1).start();
        testCluster.runUntilStable();

        assertThat(nodes).allSatisfy(node -> assertThat(node.cluster()).isEmpty());
        assertThat(nodes.getFirst().stage())
                .isEqualTo(new ClusterBootstrap.Stage.Waiting("h:3 to answer"));
    }

    @Test
    void aSingleNodeCreatesItsClusterAlone() {
        BootstrapTestCluster.BootstrapTestNode alone =
                testCluster.addNode("n1", "h:1", "h:1").start();
        testCluster.runUntilStable();

        assertThat(alone.cluster().orElseThrow().founders()).hasSize(1);
    }

    @Test
    void noMessageIsSentBeforeTheProposalIsDurable() {
        BootstrapTestCluster.BootstrapTestNode one = testCluster.addNode("n1", "h:1", LIST).start();
        List<BootstrapMessage> said = new ArrayList<>();
        BootstrapProposal asker = new BootstrapProposal(new NodeId(9), "n2", "h:2", List.of(LIST));
        ClusterBootstrap.Messenger messenger =
                new ClusterBootstrap.Messenger() {
                    @Override
                    public void ask(String address, BootstrapMessage.Question question) {
                        said.add(question);
                    }

                    @Override
                    public void answer(NodeId to, BootstrapMessage answer) {
                        said.add(answer);
                    }
                };
        ClusterBootstrap bootstrap =
                new ClusterBootstrap(
                        new MemoryDisk(),
                        () -> 5,
                        new BootstrapProposal(new NodeId(5), one.name, one.address, one.listed),
                        messenger);
        bootstrap.questionReceived(NodeId.client(1), new BootstrapMessage.Question(asker));
        bootstrap.elapsed();
        assertThat(said).isEmpty();

        bootstrap.synced(ClusterBootstrap.TICKET);
        bootstrap.questionReceived(NodeId.client(1), new BootstrapMessage.Question(asker));
        assertThat(said).hasSize(3);
    }

    @Test
    void lossesAndCrashesStillLeadToOneClusterKnownToAll() {
        for (long seed = 0; seed < 300; seed++) {
            BootstrapTestCluster testCluster = new BootstrapTestCluster(seed);
            List<BootstrapTestCluster.BootstrapTestNode> nodes =
                    List.of(
                            testCluster.addNode("n1", "h:1", LIST),
                            testCluster.addNode("n2", "h:2", LIST),
                            testCluster.addNode("n3", "h:3", LIST),
                            testCluster.addNode("n4", "h:4", LIST));
            TreeSet<Long> clusters = new TreeSet<>();
            for (int step = 0; step < 400; step++) {
                testCluster.step(false);
                clusters.addAll(clusters(nodes));
            }
            testCluster.startAll();
            testCluster.runUntilStable();
            clusters.addAll(clusters(nodes));
            assertThat(nodes)
                    .as("seed %d", seed)
                    .allSatisfy(node -> assertThat(node.cluster()).isPresent());
            assertThat(clusters).as("seed %d", seed).hasSize(1);
        }
    }

    private static List<Long> clusters(List<BootstrapTestCluster.BootstrapTestNode> nodes) {
        return nodes.stream()
                .flatMap(node -> node.cluster().stream())
                .map(initialCluster -> initialCluster.id().value())
                .toList();
    }

    /// If folders are lost, one list can lead to several clusters. But no node is a founder of two
    /// of them, so at most one can ever have a majority.
    @Test
    void noNodeFoundsTwoClustersEvenIfFoldersAreLost() {
        for (long seed = 0; seed < 300; seed++) {
            BootstrapTestCluster testCluster = new BootstrapTestCluster(seed);
            List<BootstrapTestCluster.BootstrapTestNode> nodes =
                    List.of(
                            testCluster.addNode("n1", "h:1", LIST),
                            testCluster.addNode("n2", "h:2", LIST),
                            testCluster.addNode("n3", "h:3", LIST));
            Map<NodeId, ClusterId> founded = new LinkedHashMap<>();
            for (int step = 0; step < 600; step++) {
                testCluster.step(true);
                for (BootstrapTestCluster.BootstrapTestNode node : nodes)
                    remember(node, founded, seed);
            }
        }
    }

    private static void remember(
            BootstrapTestCluster.BootstrapTestNode node,
            Map<NodeId, ClusterId> founded,
            long seed) {
        Optional<InitialCluster> initialCluster = node.cluster();
        if (initialCluster.isEmpty()) return;
        NodeId id = node.bootstrap().id();
        ClusterId before = founded.putIfAbsent(id, initialCluster.get().id());
        assertThat(before).as("seed %d", seed).isIn(null, initialCluster.get().id());
        assertThat(initialCluster.get().founders().stream().map(NodeEntry::id))
                .as("seed %d", seed)
                .contains(id);
    }

    @Test
    void differentJoinListsAreRefusedNamingBoth() {
        BootstrapTestCluster.BootstrapTestNode one =
                testCluster.addNode("n1", "h:1", "h:1", "h:2").start();
        BootstrapTestCluster.BootstrapTestNode two =
                testCluster.addNode("n2", "h:2", "h:2", "h:1").start();
        testCluster.runUntilStable();

        assertThat(one.refusal()).contains("--join h:1,h:2", "n2 at h:2", "--join h:2,h:1");
        assertThat(two.refusal()).contains("--join h:1,h:2", "n1 at h:1", "--join h:2,h:1");
    }

    @Test
    void aWrongJoinListCanBeCorrectedAtTheNextStart() {
        List<BootstrapTestCluster.BootstrapTestNode> nodes = three();
        nodes.get(1).listed = List.of("h:2", "h:1");
        testCluster.startAll();
        testCluster.runUntilStable();
        assertThat(nodes.get(1).refusal()).contains("the --join lists differ");

        nodes.forEach(BootstrapTestCluster.BootstrapTestNode::crash);
        nodes.get(1).listed = List.of(LIST);
        testCluster.startAll();
        testCluster.runUntilStable();
        assertThat(clusters(nodes)).hasSize(3);
        assertThat(clusters(nodes).stream().distinct()).hasSize(1);
    }

    @Test
    void twoNodesOfOneNameAreRefusedNamingBothAddresses() {
        testCluster.addNode("n1", "h:1", "h:1", "h:2", "h:3").start();
        BootstrapTestCluster.BootstrapTestNode two =
                testCluster.addNode("n2", "h:2", "h:1", "h:2", "h:3").start();
        BootstrapTestCluster.BootstrapTestNode three =
                testCluster.addNode("n2", "h:3", "h:1", "h:2", "h:3").start();
        testCluster.runUntilStable();

        assertThat(two.refusal()).contains("two nodes are called n2", "h:2", "h:3");
        assertThat(three.refusal()).contains("two nodes are called n2", "h:2", "h:3");
        assertThat(clusters(List.copyOf(testCluster.nodes.values()))).isEmpty();
    }

    @Test
    void anUnlistedNodeJoinsOnceTheClusterExists() {
        BootstrapTestCluster.BootstrapTestNode fourth =
                testCluster.addNode("n4", "h:4", LIST).start();
        testCluster.runUntilStable();
        assertThat(fourth.cluster()).isEmpty();

        List<BootstrapTestCluster.BootstrapTestNode> nodes = three();
        testCluster.startAll();
        testCluster.runUntilStable();
        assertThat(fourth.cluster()).isEqualTo(nodes.getFirst().cluster()).isPresent();
    }

    @Test
    void aFounderThatLostItsFolderCannotReuseItsName() {
        List<BootstrapTestCluster.BootstrapTestNode> nodes = three();
        testCluster.startAll();
        testCluster.runUntilStable();
        nodes.getFirst().crash();
        nodes.getFirst().disk = new MemoryDisk();
        nodes.getFirst().start();
        testCluster.runUntilStable();

        assertThat(nodes.getFirst().refusal())
                .contains("already has a node n1 (at h:1)", "start it under a new name");
    }

    @Test
    void aFounderThatLostItsFolderJoinsUnderANewName() {
        List<BootstrapTestCluster.BootstrapTestNode> nodes = three();
        testCluster.startAll();
        testCluster.runUntilStable();
        nodes.getFirst().crash();
        BootstrapTestCluster.BootstrapTestNode again =
                testCluster.addNode("n9", "h:1", LIST).start();
        testCluster.runUntilStable();

        assertThat(again.cluster()).isEqualTo(nodes.get(1).cluster()).isPresent();
    }

    /// It must not depend on who answers first: the other node is silent until then.
    @Test
    void aJoinListThatNamesTwoClustersIsRefusedNamingBoth() {
        BootstrapTestCluster.BootstrapTestNode one =
                testCluster.addNode("n1", "h:1", "h:1").start();
        BootstrapTestCluster.BootstrapTestNode two =
                testCluster.addNode("n2", "h:2", "h:2").start();
        testCluster.runUntilStable();
        two.crash();
        BootstrapTestCluster.BootstrapTestNode fresh =
                testCluster.addNode("n3", "h:3", "h:1", "h:2").start();
        for (int round = 0; round < 5; round++) testCluster.round();
        assertThat(fresh.cluster()).isEmpty();
        two.start();
        testCluster.runUntilStable();

        assertThat(fresh.refusal())
                .startsWith("CAP-1601: ")
                .contains("h:1 of k" + Long.toUnsignedString(clusters(List.of(one)).getFirst()))
                .contains("h:2 of k" + Long.toUnsignedString(clusters(List.of(two)).getFirst()));
    }

    @Test
    void aSilentListedNodeDoesNotPreventJoining() {
        BootstrapTestCluster.BootstrapTestNode one =
                testCluster.addNode("n1", "h:1", "h:1").start();
        testCluster.runUntilStable();
        BootstrapTestCluster.BootstrapTestNode fresh =
                testCluster.addNode("n3", "h:3", "h:1", "h:2").start();
        testCluster.runUntilStable();
        testCluster.runUntilStable();

        assertThat(fresh.cluster()).isEqualTo(one.cluster()).isPresent();
    }

    @Test
    void aFolderCannotBeStartedUnderAnotherName() {
        BootstrapTestCluster.BootstrapTestNode one =
                testCluster.addNode("n1", "h:1", "h:1").start();
        testCluster.runUntilStable();
        BootstrapTestCluster.BootstrapTestNode other = testCluster.addNode("n2", "h:1", "h:1");
        one.crash();
        other.disk = one.disk;

        assertThat(other.start().refusal()).contains("belongs to node n1", "--name n1", "--data");
    }

    @Test
    void aNodeDetectsItsOwnAddressInAnotherSpelling() {
        BootstrapTestCluster.BootstrapTestNode one =
                testCluster.addNode("n1", "127.0.0.1:1", "localhost:1", "h:2");
        testCluster.nodes.put("localhost:1", one);
        one.start();
        one.sync();
        one.bootstrap()
                .answerReceived(
                        "localhost:1",
                        new BootstrapMessage.NotInCluster(
                                new BootstrapProposal(
                                        one.bootstrap().id(), "n1", "127.0.0.1:1", one.listed)));

        assertThat(one.refusal()).contains("localhost:1 is this node itself", "127.0.0.1:1");
    }

    @Test
    void aFullDiskIsReportedBeforeAnyProposal() {
        BootstrapTestCluster.BootstrapTestNode one = testCluster.addNode("n1", "h:1", LIST);
        one.disk.setFull(true);

        assertThat(one.start().refusal()).contains("disk is full", "free some space");
    }
}
