package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.TransactionId;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestFolder;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Cleared ranges on whole nodes.
class RangeDropsTest {
    private final TestCluster world = TestCluster.atNewestVersion(3);
    private final TestClient client = world.client();
    private final TestNode one = world.node("n1");
    private final TableId table;
    private int commits;

    RangeDropsTest() {
        world.awaitCatalog();
        var options = Map.of("partitioning", "range", "version_age", "20s");
        table = client.createTable(one, "t", PolicyOptions.parse(options).orElseThrow());
        world.run(Duration.ofSeconds(5));
        client.put(one, table, "doomed, then dropped", "v");
    }

    private void clear(String from, String until) {
        var rows =
                new ReadWriteSet(
                        List.of(), List.of(), List.of(new Mutation.Delete(Bytes.utf8(from))));
        var commit =
                new CommitRequest(
                        Attempt.first(new TransactionId(world.wallMillis(), ++commits)),
                        0,
                        true,
                        List.of(new CommitRequest.TablePart(table, rows)),
                        List.of(),
                        HybridTime.ZERO,
                        false,
                        CommitProtocol.TWO_PHASE,
                        Optional.empty(),
                        Optional.of(Bytes.utf8(until)),
                        CommitShortcuts.NONE,
                        Optional.empty());
        assertThat(client.ask(one, client.request(table, Consistency.LINEARIZABLE, _ -> commit)))
                .isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aFollowerThatRestartsWithNothingToApplyFreesTheRows() {
        clear("d", "e");
        world.run(Duration.ofSeconds(1));
        String follower = world.leaderOf(one.replicas().lastKey()).equals("n2") ? "n3" : "n2";
        new TestFolder(world.node(follower)).flushStore();
        world.kill(follower);
        assertThat(world.start(follower).storedKeys("dropped")).isNotEmpty();
        world.run(Duration.ofSeconds(50));
        assertThat(world.nodes()).allMatch(node -> node.storedKeys("dropped").isEmpty());
    }

    @Test
    @Tag("slow")
    void aShardWithManyRangesTakesNoMoreUntilTheyAreCollected() {
        for (int i = 0; i < 256; i++) clear("a", "b");
        clear("d", "e");
        assertThat(client.scan(one, table, 9)).hasSize(1);
        world.run(Duration.ofSeconds(50));
        clear("d", "e");
        assertThat(client.scan(one, table, 9)).isEmpty();
    }
}
