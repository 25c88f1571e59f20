package io.capstan.node.dispatch;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Requests of transactions in a cluster with simulated time.
class TransactionRequestsTest {
    private final TestCluster cluster = TestCluster.atNewestVersion(3);
    private final TestClient client = cluster.client();
    private final TestNode node = cluster.node("n1");
    private final TableId table = client.createTable(node, "t", TestCluster.policy(1));

    @Test
    void aFollowerThatIsCutOffAnswersForATimeThatItHas() {
        Outcome.Done first = (Outcome.Done) client.put(node, table, "k", "1");
        client.put(node, table, "k", "2");
        cluster.run(Duration.ofMillis(500));
        String follower = cluster.leaderOf(first.shard()).equals("n1") ? "n2" : "n1";
        cluster.partition(follower);
        NodeOutcome read =
                client.ask(
                        cluster.node(follower),
                        client.request(
                                table,
                                new Consistency.Bounded(Duration.ofSeconds(1)),
                                _ ->
                                        new TransactionQuery.Read(
                                                new RowsToRead.Keys(List.of(utf8("k"))),
                                                ReadTime.exactly(first.stamp()),
                                                Optional.empty())));
        assertThat(((TransactionResult.RowsRead) ((Outcome.Done) read).result()).rows())
                .extracting(Row::value)
                .containsExactly(utf8("1"));
    }

    @Test
    void aNodeThatIsCutOffSaysBeforeTheDeadlineWhichShardLacksAMajority() {
        Outcome.Done put = (Outcome.Done) client.put(node, table, "k", "1");
        cluster.partition("n1");
        cluster.run(Duration.ofSeconds(5));
        var read =
                new TransactionQuery.Read(
                        new RowsToRead.Keys(List.of(utf8("k"))),
                        ReadTime.atLeast(put.stamp()),
                        Optional.empty());
        Request request = client.request(table, Consistency.LINEARIZABLE, _ -> read);

        assertThat(((Refusal) client.ask(node, request)).message())
                .contains(put.shard() + " of table t has no majority", "n2", "n3");
        assertThat(cluster.wallMillis()).isLessThan(request.tag().expiry().millis());
    }

    @Test
    void aPreparedTransactionWithoutADecisionBlocksOthersForLessThanTwoSeconds() {
        client.put(node, table, "k", "before");
        NodeOutcome prepared =
                client.ask(node, firstOfSeveralParts(client, table, cluster.wallMillis()));
        assertThat(((Outcome.Done) prepared).result())
                .isInstanceOf(TransactionResult.Prepared.class);
        long start = cluster.wallMillis();
        assertThat(client.get(node, table, "k")).isEqualTo("before");
        assertThat(cluster.wallMillis() - start).isBetween(900L, 2_000L);
    }

    @Test
    void aClusterOfAnOlderVersionRefusesTransactionsAndNamesTheRemedy() {
        TestCluster old = new TestCluster(1);
        old.awaitCatalog();
        TestClient its = old.client();
        assertThat(its.ask(old.node("n1"), firstOfSeveralParts(its, table, old.wallMillis())))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refused ->
                                assertThat(refused.message())
                                        .contains("capstan cluster version --raise"));
    }

    @Test
    void aNodeThatHasNoCatalogYetAsksForARetryInsteadOfAnUpgrade() {
        TestCluster starting = new TestCluster(1);
        TestClient its = starting.client();
        Request commit = firstOfSeveralParts(its, table, starting.wallMillis());
        assertThat(((Refusal) its.ask(starting.node("n1"), commit)).code())
                .isEqualTo(ErrorCode.NOT_READY);
    }

    private static Request firstOfSeveralParts(TestClient client, TableId table, long nowMillis) {
        ReadWriteSet rows =
                new ReadWriteSet(
                        List.of(), List.of(), List.of(new Mutation.Put(utf8("k"), utf8("never"))));
        return client.request(
                table,
                Consistency.LINEARIZABLE,
                _ ->
                        new CommitRequest(
                                Attempt.first(new TransactionId(nowMillis, 1)),
                                0,
                                false,
                                List.of(new CommitRequest.TablePart(table, rows)),
                                List.of(),
                                HybridTime.ZERO,
                                false));
    }
}
