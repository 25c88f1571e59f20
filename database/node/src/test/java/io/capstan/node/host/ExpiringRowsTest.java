package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rows with their own expiry on idle shards, after restarts and in older clusters.
class ExpiringRowsTest {
    private TestCluster world = TestCluster.atNewestVersion(3);
    private TestClient client = world.client();

    private TableId create(String kind) {
        Map<String, String> options = new TreeMap<>(Map.of("shards", "1", "version_age", "5s"));
        if (!kind.equals("raft")) {
            options.put("replication", "quorum");
            options.put("conflict", kind.equals("siblings") ? kind : "lww");
        }
        if (kind.equals("conditional")) options.put(kind, "on");
        world.awaitCatalog();
        TableId table =
                client.createTable(
                        world.node("n1"), "t", PolicyOptions.parse(options).orElseThrow());
        world.run(Duration.ofSeconds(5));
        return table;
    }

    private NodeOutcome put(TableId table, int seconds) {
        Mutation put =
                new Mutation.Put(
                        Bytes.utf8("brief"),
                        Bytes.utf8("v"),
                        Bytes.EMPTY,
                        new Expiry.After(Duration.ofSeconds(seconds)));
        return client.ask(
                world.node("n1"),
                client.request(
                        table,
                        Consistency.LINEARIZABLE,
                        tag -> new Command.ConditionalWrite(tag, List.of(), List.of(put))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "lww", "siblings", "conditional"})
    void anIdleShardFreesTheSpaceAlsoAfterARestart(String kind) {
        put(create(kind), 60);
        world.run(Duration.ofSeconds(25));
        world.kill("n2");
        world.start("n2");
        world.run(Duration.ofSeconds(25));
        assertThat(world.nodes()).allMatch(node -> !node.storedKeys("brief").isEmpty());
        world.run(Duration.ofSeconds(45));
        assertThat(world.nodes())
                .allMatch(node -> node.storedKeys("brief").isEmpty() && node.failures.isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "conditional"})
    void noConditionFindsARowThatAReadWithAFastClockSawGone(String kind) {
        TableId table = create(kind);
        for (TestNode reader : world.nodes()) {
            assertThat(put(table, 2)).isInstanceOf(Outcome.Done.class);
            world.run(Duration.ofMillis(1900));
            reader.setClockAhead(Duration.ofMillis(200));
            assertThat(
                            TestClient.rows(
                                    client.ask(
                                            reader,
                                            client.read(table, "brief", Consistency.LINEARIZABLE))))
                    .isEmpty();
            Outcome.Done renewal =
                    (Outcome.Done) client.compareAndSet(world.node("n2"), table, "brief", "v", "w");
            assertThat(renewal.result()).isInstanceOf(Result.ConditionFailed.class);
            reader.setClockAhead(Duration.ZERO);
            world.run(Duration.ofSeconds(1));
        }
    }

    @Test
    void anOlderClusterRefusesExpiryAndCommitWait() {
        world = new TestCluster(3);
        client = world.client();
        NodeOutcome put = put(create("raft"), 1);
        NodeOutcome creation =
                client.askToCreate(world.node("n1"), "w", TablePolicy.DEFAULT.withCommitWait(true));
        assertThat(List.of(put, creation))
                .extracting(outcome -> ((Refusal) outcome).code())
                .containsOnly(ErrorCode.INCOMPATIBLE_VERSION);
    }
}
