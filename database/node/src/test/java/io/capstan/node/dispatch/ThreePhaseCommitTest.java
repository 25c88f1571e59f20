package io.capstan.node.dispatch;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.TransactionId;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.node.version.ProgramVersions;
import io.capstan.transaction.coordinator.ThreePhaseMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A commit that writes one row in each of three tables. Each table has one shard with one replica
/// on a node of its own, so a killed node is a shard without a quorum. A fourth node coordinates.
class ThreePhaseCommitTest {
    private final TestCluster cluster = TestCluster.atNewestVersion(5);
    private final TestClient client = cluster.client();
    private final List<String> names = new ArrayList<>();
    private final List<TableId> tables = new ArrayList<>();
    private final List<TestNode> holders = new ArrayList<>();
    private final List<ShardId> shards = new ArrayList<>();
    private final TestNode coordinator;
    private Attempt attempt;

    ThreePhaseCommitTest() {
        TablePolicy policy =
                PolicyOptions.parse(Map.of("replicas", "1", "shards", "1")).orElseThrow();
        for (int i = 0; tables.size() < 3; i++) {
            String name = "t" + i;
            TableId table = client.createTable(cluster.node("n1"), name, policy);
            ShardId shard =
                    ((Outcome.Done) client.put(cluster.node("n1"), table, "k", "old")).shard();
            TestNode holder = cluster.node(cluster.leaderOf(shard));
            if (holders.contains(holder)) continue;
            names.add(name);
            tables.add(table);
            shards.add(shard);
            holders.add(holder);
        }
        coordinator =
                cluster.nodes().stream()
                        .filter(node -> !holders.contains(node))
                        .findFirst()
                        .orElseThrow();
        cluster.run(Duration.ofSeconds(1));
        attempt = Attempt.first(new TransactionId(cluster.wallMillis(), 1));
    }

    @Test
    void twoPhasesWaitForTheDecidingShard() {
        loseFirstShardBeforeItsVote(CommitProtocol.TWO_PHASE);
        Request read = client.read(tables.get(1), "k", Consistency.LINEARIZABLE);
        client.send(holders.get(1), read);
        cluster.run(Duration.ofSeconds(8));
        assertThat(client.answer(read).filter(Outcome.Done.class::isInstance)).isEmpty();
    }

    @Test
    void threePhasesAbortWithoutIt() {
        loseFirstShardBeforeItsVote(CommitProtocol.THREE_PHASE);
        long start = cluster.wallMillis();
        assertThat(List.of(value(1), value(2))).containsOnly("old");
        assertThat(cluster.wallMillis() - start).isLessThan(2_000);
    }

    @Test
    void threePhasesCommitWithoutItAndItFollowsWhenItReturns() {
        loseCoordinatorAfterItsDecision();
        cluster.kill(holders.getFirst().name);
        assertThat(List.of(value(1), value(2))).containsOnly("new");
        cluster.start(holders.getFirst().name);
        cluster.start(coordinator.name);
        cluster.run(Duration.ofSeconds(5));
        assertThat(value(0)).isEqualTo("new");
    }

    @Test
    void aRetryThroughAnotherNodeHearsOfTheCommit() {
        loseCoordinatorAfterItsDecision();
        NodeOutcome retried = client.ask(holders.get(1), commit(CommitProtocol.THREE_PHASE));
        assertThat(((Outcome.Done) retried).result())
                .isInstanceOf(TransactionResult.Committed.class);
    }

    @Test
    void aRequestToSettleTheOutcomeWaitsForTheBallots() {
        loseCoordinatorAfterItsDecision();
        Attempt all = Attempt.all(attempt.transaction());
        var reason = new TransactionResult.Aborted(ErrorCode.TRANSACTION_ENDED, "settled");
        Request abort =
                client.request(
                        tables.get(1),
                        Consistency.LINEARIZABLE,
                        tag -> new TransactionCommand.Abort(tag, all, reason));
        NodeOutcome settled = client.ask(holders.get(1), abort.withShard(shards.get(1), 0));
        assertThat(((Outcome.Done) settled).result())
                .isInstanceOf(TransactionResult.Committed.class);
    }

    @Test
    void fullDisksDoNotStopTheBallots() {
        loseCoordinatorAfterItsDecision();
        holders.forEach(node -> node.disk.setFreeBytes(64 << 20));
        assertThat(value(1)).isEqualTo("new");
        assertThat(holders.get(1).diskFullChanges).contains(true);
    }

    @Test
    void theLastVoterEndsTheCommitIfTheOtherTablesAreDropped() {
        List<NodeId> lost = holders.stream().limit(2).map(TestNode::id).toList();
        cluster.kill(holders.get(1).name);
        loseFirstShardBeforeItsVote(CommitProtocol.THREE_PHASE);
        cluster.start(coordinator.name);
        cluster.run(Duration.ofSeconds(5));
        for (NodeId node : lost)
            client.administer(coordinator, ShardId.SYSTEM, new AdminOperation.RemoveNode(node));
        for (String name : names.subList(0, 2))
            client.administer(coordinator, ShardId.SYSTEM, new AdminOperation.DropTable(name));
        assertThat(value(2)).isEqualTo("old");
    }

    @Test
    void aClusterBelowVersionTenRefusesAndNamesTheRemedy() {
        TestCluster old = new TestCluster(1);
        old.kill("n1");
        TestNode node = old.start("n1", new ProgramVersions(new SupportedVersions(1, 9), 9));
        old.runUntil("version 9", () -> node.host().clusterVersion().active() == 9);
        TestClient its = old.client();
        Operation commit = (Operation) commit(CommitProtocol.THREE_PHASE).operation();
        assertThat(
                        its.ask(
                                        node,
                                        its.request(
                                                tables.getFirst(),
                                                Consistency.LINEARIZABLE,
                                                _ -> commit))
                                .toString())
                .contains("CAP-1602", "commit=3pc needs cluster version 10");
    }

    private void loseFirstShardBeforeItsVote(CommitProtocol protocol) {
        cluster.kill(holders.getFirst().name);
        client.send(coordinator, commit(protocol));
        cluster.run(Duration.ofMillis(50));
        cluster.kill(coordinator.name);
    }

    /// Neither its answer nor its `Finish` leaves the node.
    private void loseCoordinatorAfterItsDecision() {
        client.send(coordinator, commit(CommitProtocol.THREE_PHASE));
        cluster.runUntil(
                "it decides",
                () -> coordinator.marks.contains(ThreePhaseMark.COMMITTED_IN_FIRST_BALLOT));
        cluster.kill(coordinator.name);
    }

    private String value(int table) {
        return client.get(holders.get(table), tables.get(table), "k");
    }

    private Request commit(CommitProtocol protocol) {
        var rows =
                new ReadWriteSet(
                        List.of(), List.of(), List.of(new Mutation.Put(utf8("k"), utf8("new"))));
        List<CommitRequest.TablePart> parts =
                tables.stream().map(table -> new CommitRequest.TablePart(table, rows)).toList();
        return client.request(
                tables.getFirst(),
                Consistency.LINEARIZABLE,
                _ ->
                        new CommitRequest(
                                attempt,
                                0,
                                true,
                                parts,
                                List.of(),
                                HybridTime.ZERO,
                                false,
                                protocol));
    }

    @Test
    void aDropWaitsUntilItsDecisionsHaveReachedTheOtherTables() {
        Request commit = commit(CommitProtocol.TWO_PHASE);
        holders.getFirst().stallSyncs(true);
        client.send(coordinator, commit);
        cluster.run(Duration.ofMillis(100));
        cluster.kill(holders.get(2).name);
        holders.getFirst().stallSyncs(false);
        assertThat(client.await(commit)).asString().contains("Committed");

        assertThat(dropFirst()).asString().contains("may hold the decision");
        cluster.start(holders.get(2).name);
        cluster.run(Duration.ofSeconds(3));

        assertThat(dropFirst()).isInstanceOf(Outcome.Done.class);
        assertThat(List.of(value(1), value(2))).containsOnly("new");
    }

    @Test
    void aShardDecidesNothingForOthersUntilAnInterruptedDropHasExpired() {
        holders.getFirst().stallSyncs(true);
        client.send(
                coordinator,
                client.request(
                        TableId.SYSTEM,
                        Consistency.LINEARIZABLE,
                        _ -> new AdminOperation.DropTable(names.getFirst())));
        cluster.run(Duration.ofMillis(100));
        cluster.kill(coordinator.name);
        holders.getFirst().stallSyncs(false);
        cluster.start(coordinator.name);

        assertThat(client.ask(holders.get(1), commit(CommitProtocol.TWO_PHASE)))
                .asString()
                .contains("being dropped");
        cluster.run(Duration.ofSeconds(10));
        attempt = Attempt.first(new TransactionId(cluster.wallMillis(), 2));
        assertThat(client.ask(holders.get(1), commit(CommitProtocol.TWO_PHASE)))
                .asString()
                .contains("Committed");
    }

    @Test
    void aTableWithoutQuorumIsNotDroppedWhileAnotherWaitsForItsDecision() {
        loseFirstShardBeforeItsVote(CommitProtocol.TWO_PHASE);
        cluster.start(coordinator.name);
        cluster.run(Duration.ofSeconds(5));

        assertThat(dropFirst()).asString().contains("may hold the decision");
    }

    private NodeOutcome dropFirst() {
        return client.administer(
                coordinator, ShardId.SYSTEM, new AdminOperation.DropTable(names.getFirst()));
    }
}
