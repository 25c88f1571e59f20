package io.capstan.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.node.harness.MemoryDisk;
import io.capstan.node.identity.BootstrapMessage;
import io.capstan.node.identity.ClusterBootstrap;
import io.capstan.node.identity.Identity;
import io.capstan.node.identity.InitialCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A node n1 at a:1 whose folder belongs to cluster k7, created with n2 at b:1 and n3 at c:1.
class JoinCheckTest {
    private static final ClusterId OWN = new ClusterId(7);
    private static final ClusterId OTHER = new ClusterId(8);

    private static final ClusterBootstrap.Messenger SILENT_NETWORK =
            new ClusterBootstrap.Messenger() {
                @Override
                public void ask(String address, BootstrapMessage.Question question) {}

                @Override
                public void answer(NodeId asker, BootstrapMessage answer) {}
            };

    private final MemoryDisk disk = new MemoryDisk();

    private JoinCheck startedWith(String... listed) {
        InitialCluster initialCluster = founding(OWN, "a:1", "b:1", "c:1");
        Identity.start(disk, () -> 5, "n1", Optional.of(initialCluster));
        return JoinCheck.of(disk, "n1", "a:1", List.of(listed)).orElseThrow();
    }

    private static InitialCluster founding(ClusterId cluster, String... addresses) {
        return new InitialCluster(
                cluster, List.of(addresses).stream().map(at -> node("n" + id(at), at)).toList());
    }

    private static NodeEntry node(String name, String address) {
        return new NodeEntry(id(address), name, address);
    }

    private static NodeId id(String address) {
        return new NodeId(address.charAt(0) - 'a' + 1);
    }

    private static void answers(JoinCheck check, ClusterId cluster, String... addresses) {
        for (String address : addresses)
            check.answered(
                    address,
                    new BootstrapMessage.InCluster(founding(cluster, address), Optional.empty()));
    }

    private static void answersWithNodeOfSameName(
            JoinCheck check, String address, NodeEntry namesake) {
        check.answered(
                address,
                new BootstrapMessage.InCluster(founding(OTHER, address), Optional.of(namesake)));
    }

    private static String refusal(JoinCheck check) {
        return check.refusal("DIR").orElse("");
    }

    @Test
    void aListWithNodesOfAnotherClusterIsRefusedEvenIfSomeAreSilent() {
        JoinCheck check = startedWith("a:1", "x:1", "y:1", "z:1");
        answers(check, OTHER, "x:1", "y:1");

        assertThat(refusal(check))
                .startsWith("CAP-1601: the data folder DIR belongs to cluster k7, ")
                .contains("x:1 of k8, y:1 of k8;", "--data", "omit --join");
    }

    @Test
    void withoutAnyAnswerTheNodeStarts() {
        assertThat(refusal(startedWith("x:1", "y:1"))).isEmpty();
    }

    @Test
    void oneAnswerFromTheOwnClusterIsEnough() {
        JoinCheck check = startedWith("x:1", "y:1");
        answers(check, OTHER, "x:1", "y:1");
        assertThat(check.unlisted()).containsExactly("b:1", "c:1");
        answers(check, OWN, "c:1");

        assertThat(refusal(check)).isEmpty();
        assertThat(check.foreignNodes()).containsExactly("x:1 of k8", "y:1 of k8");
    }

    /// The members have moved, and this node does not know it yet.
    @Test
    void reassignedAddressesDoNotStopAPartitionedNode() {
        JoinCheck check = startedWith("a:1", "b:1", "c:1");
        answers(check, OTHER, "b:1");
        answersWithNodeOfSameName(check, "c:1", node("n1", "d:1"));

        assertThat(refusal(check)).isEmpty();
        assertThat(check.foreignNodes()).hasSize(2);
    }

    @Test
    void aFolderOfAnotherClusterIsRefusedWhenNameAndAddressAreTaken() {
        JoinCheck check = startedWith("a:1", "b:1", "c:1");
        answersWithNodeOfSameName(check, "b:1", node("n1", "a:1"));

        assertThat(refusal(check)).contains("b:1 of k8;");
    }

    @Test
    void theListOfTheFirstStartIsAlwaysAccepted() {
        new ClusterBootstrap(
                disk,
                () -> 1,
                ClusterBootstrap.newProposal(() -> 1, "n1", "a:1", List.of("db:1")),
                SILENT_NETWORK);
        JoinCheck check = startedWith("db:1");
        answers(check, OTHER, "db:1");

        assertThat(refusal(check)).isEmpty();
    }

    @Test
    void aNewFolderOrAListOfItselfNeedsNoCheck() {
        assertThat(JoinCheck.of(disk, "n1", "a:1", List.of("b:1"))).isEmpty();
        startedWith("b:1");
        assertThat(JoinCheck.of(disk, "n1", "a:1", List.of("a:1"))).isEmpty();
    }
}
