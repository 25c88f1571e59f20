package io.capstan.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.harness.TestClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// What was given out before a copy or a recovery is not used again.
class BrokenHistoryTest {
    private final DamagedCluster cluster = new DamagedCluster(3);

    private HybridTime write(TableId table, String key) {
        return ((Outcome.Done) cluster.client.put(cluster.n1(), table, key, "v")).stamp();
    }

    private NodeOutcome poll(TableId table, HybridTime from) {
        var poll =
                new FeedPoll(
                        KeyRange.ALL,
                        List.of(FeedSpan.completeUntil(KeyRange.ALL, from)),
                        false,
                        1024,
                        0);
        return cluster.client.ask(
                cluster.n1(), cluster.client.request(table, Consistency.LINEARIZABLE, _ -> poll));
    }

    private void assertBeginsAfter(TableId table, HybridTime earlier, String reason) {
        assertThat(poll(table, earlier))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refused -> {
                            assertThat(refused.code()).isEqualTo(ErrorCode.FEED_BEHIND);
                            assertThat(refused.message()).contains(reason);
                        });
        assertThat(poll(table, write(table, "b"))).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void noFeedStartsBeforeACopy() {
        TableId source = cluster.create("t", "replication=raft");
        HybridTime before = write(source, "a");
        cluster.administer(
                new AdminOperation.CopyTable(
                        source, "t", new TreeMap<>(Map.of("replication", "paxos"))));
        cluster.await("the copy", catalog -> Jobs.unfinished(catalog).isEmpty());
        assertBeginsAfter(cluster.catalog().table("t").orElseThrow().id(), before, "a copy");
    }

    @Test
    void aReaderOfALostWriteCannotContinueAfterARecovery() {
        TableId table = cluster.create("t", "replication=raft");
        var kept = (Outcome.Done) cluster.client.put(cluster.n1(), table, "a", "kept");
        cluster.run(1);
        cluster.world.kill("n1");
        cluster.run(5);
        var lost = (Outcome.Done) cluster.client.put(cluster.world.node("n2"), table, "a", "lost");
        cluster.killAll();
        cluster.recover("n1");
        assertBeginsAfter(table, lost.stamp(), "recovered");
        assertThat(readAfter(table, kept)).isInstanceOf(Outcome.Done.class);
        assertThat(readAfter(table, lost).toString()).contains("CAP-1205");
    }

    private NodeOutcome readAfter(TableId table, Outcome.Done write) {
        return cluster.client.ask(
                cluster.n1(),
                cluster.client
                        .read(table, "a", Consistency.READ_YOUR_WRITES)
                        .withToken(
                                SessionToken.NONE.advance(
                                        write.shard(), write.position(), write.stamp())));
    }

    @Test
    void aRecoveryBeginsAnEpochInEachPartitionOfAGateway() {
        TableId table = cluster.create("sample:keys", "partitioning=prefix");
        write(table, "11111111a");
        write(table, "11111111b");
        HybridTime last = write(table, "22222222a");
        cluster.killAll();
        cluster.recover("n1");
        assertThat(TestClient.rows(cluster.client.page(cluster.n1(), table, 10, Bytes.EMPTY)))
                .filteredOn(row -> HistoryEpoch.isKey(row.key()))
                .hasSize(2)
                .allMatch(row -> row.value().longAt(0) > last.value());
    }
}
