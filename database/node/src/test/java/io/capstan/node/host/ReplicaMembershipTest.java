package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Adding and removing replicas, and joining nodes.
class ReplicaMembershipTest {
    private static final ShardId SHARD = new ShardId(2);

    private final TestCluster world = new TestCluster(4);
    private final TestClient client = world.client();

    private TableId table() {
        world.awaitCatalog();
        TableId table = client.createTable(world.node("n1"), "carts", TestCluster.policy(1));
        for (int i = 0; i < 20; i++) client.put(world.node("n1"), table, "k" + i, "v" + i);
        return table;
    }

    private static Optional<NodeStatus.ReplicaStatus> replica(TestNode node) {
        return node.host().status().replicas().stream()
                .filter(r -> r.address().shard().equals(SHARD))
                .findFirst();
    }

    private List<TestNode> holders() {
        return world.nodes().stream().filter(m -> replica(m).isPresent()).toList();
    }

    private TestNode spare() {
        return world.nodes().stream().filter(m -> replica(m).isEmpty()).findFirst().orElseThrow();
    }

    private NodeOutcome change(long epoch, MemberChange change) {
        return client.administer(
                world.node("n1"), SHARD, new AdminOperation.ChangeMembers(epoch, List.of(change)));
    }

    @Test
    void anAddedReplicaIsFilledFromASnapshotAndEntersTheCatalog() {
        TableId table = table();
        world.runUntil("three replicas are open", () -> holders().size() == 3);
        TestNode spare = spare();

        NodeOutcome added =
                change(1, new MemberChange.AddVoter(new Member(new ReplicaId(4), spare.id())));

        assertThat(added).isInstanceOf(Outcome.Done.class);
        world.runUntil(
                "the new replica is a voter",
                () ->
                        replica(spare)
                                .map(r -> r.descriptor().configuration().isVoter(new ReplicaId(4)))
                                .orElse(false));
        assertThat(spare.snapshots).isNotEmpty();
        assertThat(client.get(spare, table, "k7", io.capstan.core.consistency.Consistency.EVENTUAL))
                .isEqualTo("v7");
    }

    @Test
    void aRemovedReplicaIsClosedOnceTheCatalogShowsIt() {
        removeAReplica();
    }

    private void removeAReplica() {
        TableId table = table();
        world.runUntil("three replicas are open", () -> holders().size() == 3);
        TestNode spare = spare();
        change(1, new MemberChange.AddVoter(new Member(new ReplicaId(4), spare.id())));
        world.runUntil("the new replica is there", () -> replica(spare).isPresent());
        ShardDescriptor before = replica(spare).orElseThrow().descriptor();
        TestNode leaving =
                holders().stream()
                        .filter(m -> !m.name.equals(world.leaderOf(SHARD)) && m != spare)
                        .findFirst()
                        .orElseThrow();
        ReplicaId gone = replica(leaving).orElseThrow().address().replica();
        world.run(Duration.ofSeconds(1));
        long epoch = replica(spare).orElseThrow().descriptor().epoch();

        NodeOutcome removed = change(epoch, new MemberChange.Remove(gone));

        assertThat(removed).isInstanceOf(Outcome.Done.class);
        assertThat(before.shard()).isEqualTo(SHARD);
        world.runUntil("the replica is closed", () -> replica(leaving).isEmpty());
        assertThat(client.get(leaving, table, "k3")).isEqualTo("v3");
    }

    @Test
    void aClosedReplicaStaysClosedAfterARestart() {
        removeAReplica();
        TestNode left = spare();
        world.run(Duration.ofSeconds(1));
        world.kill(left.name);
        world.start(left.name);
        world.run(Duration.ofSeconds(3));

        assertThat(replica(left)).isEmpty();
        assertThat(left.failures).isEmpty();
    }

    /// Otherwise, a crash in between would leave the log of the old replica with the state of the
    /// new one.
    @Test
    void aReplicaIsCreatedOnlyAfterItsPredecessorIsDurablyClosed() {
        table();
        world.runUntil("three replicas are open", () -> holders().size() == 3);
        TestNode spare = spare();
        change(1, new MemberChange.AddVoter(new Member(new ReplicaId(4), spare.id())));
        world.runUntil("the new replica is there", () -> replica(spare).isPresent());
        world.run(Duration.ofSeconds(1));
        TestNode slow =
                holders().stream()
                        .filter(m -> m != world.node("n1") && m != spare)
                        .filter(m -> !m.name.equals(world.leaderOf(SHARD)))
                        .findFirst()
                        .orElseThrow();
        slow.stallSyncs(true);
        change(
                epoch(spare),
                new MemberChange.Remove(replica(slow).orElseThrow().address().replica()));
        world.runUntil("the replica is closed", () -> replica(slow).isEmpty());
        world.run(Duration.ofSeconds(1));
        change(epoch(spare), new MemberChange.AddLearner(new Member(new ReplicaId(5), slow.id())));
        world.run(Duration.ofSeconds(1));

        world.kill(slow.name);
        slow.stallSyncs(false);
        world.start(slow.name);

        world.runUntil("its successor is there", () -> replica(slow).isPresent());
        world.run(Duration.ofSeconds(2));
        assertThat(replica(slow).orElseThrow().address().replica()).isEqualTo(new ReplicaId(5));
        assertThat(slow.failures).isEmpty();
    }

    private static long epoch(TestNode node) {
        return replica(node).orElseThrow().descriptor().epoch();
    }

    /// The new node only knows the founders, and none of them has the system table any more.
    @Test
    void aNodeJoinsThroughFoundersWithoutTheSystemTable() {
        world.awaitCatalog();
        List<TestNode> heirs = List.of(world.start("n5"), world.start("n6"), world.start("n7"));
        heirs.forEach(heir ->
                world.runUntil(
                        heir.name + " is in the map",
                        () -> heir.host().status().catalogVersion() > 0));
        List<TestNode> founders = world.nodes().stream().filter(m -> holdsSystemTable(m)).toList();
        for (int i = 0; i < founders.size(); i++) takeOver(heirs.get(i), founders.get(i), 9 + i);

        TestNode joiner = world.start("n8");
        world.runUntil("it knows the map", () -> joiner.host().status().catalogVersion() > 0);
    }

    private void takeOver(TestNode heir, TestNode founder, long replica) {
        NodeStatus.ReplicaStatus old = systemReplica(founder).orElseThrow();
        Member successor = new Member(new ReplicaId(replica), heir.id());
        NodeOutcome moved =
                client.administer(
                        heir,
                        ShardId.SYSTEM,
                        new AdminOperation.ChangeMembers(
                                old.descriptor().epoch(),
                                List.of(
                                        new MemberChange.AddVoter(successor),
                                        new MemberChange.Remove(old.address().replica()))));
        assertThat(moved).isInstanceOf(Outcome.Done.class);
        world.runUntil(founder.name + " no longer holds the map", () -> !holdsSystemTable(founder));
        world.runUntil(heir.name + " holds the map", () -> holdsSystemTable(heir));
    }

    private static boolean holdsSystemTable(TestNode node) {
        return systemReplica(node).isPresent();
    }

    private static Optional<NodeStatus.ReplicaStatus> systemReplica(TestNode node) {
        return node.host().status().replicas().stream()
                .filter(r -> r.address().shard().equals(ShardId.SYSTEM))
                .findFirst();
    }

    @Test
    void aJoiningNodeDrawsItsIdEntersTheCatalogAndCanHoldReplicas() {
        TableId table = table();
        TestNode joiner = world.start("n5");
        NodeId id = joiner.id();

        world.runUntil(
                "every node knows it",
                () ->
                        world.nodes().stream()
                                .filter(m -> m != joiner)
                                .allMatch(m ->
                                        m.host().status().peers().stream()
                                                .anyMatch(p -> p.id().equals(id))));
        assertThat(client.get(joiner, table, "k1")).isEqualTo("v1");
        change(1, new MemberChange.AddVoter(new Member(new ReplicaId(4), id)));
        world.runUntil("it holds a replica", () -> replica(joiner).isPresent());
        world.kill("n5");
        assertThat(world.start("n5").id()).isEqualTo(id);
    }
}
