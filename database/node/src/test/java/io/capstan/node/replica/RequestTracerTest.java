package io.capstan.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.trace.TraceContext;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The stages of a traced request on all replicas.
class RequestTracerTest {
    private static final TraceContext TRACE = new TraceContext(7, 8, 9);

    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();

    private TableId table() {
        world.awaitCatalog();
        TableId table = client.createTable(world.node("n1"), "carts", TestCluster.policy(1));
        client.put(world.node("n1"), table, "warm", "up");
        return table;
    }

    private TestNode leader() {
        return world.node(world.leaderOf(new ShardId(2)));
    }

    private TestNode follower() {
        return world.nodes().stream().filter(m -> m != leader()).findFirst().orElseThrow();
    }

    private static List<String> at(TestNode node, String... stages) {
        return node.traceStages.stream().filter(s -> List.of(stages).contains(word(s))).toList();
    }

    private static String word(String stage) {
        return stage.split(" ", 2)[0];
    }

    @Test
    void aTracedWriteReportsStagesAtTheRouterAndEveryReplica() {
        TableId table = table();
        TestNode leader = leader();
        TestNode router = follower();

        NodeOutcome put = client.ask(router, client.putRequest(table, "k", "v").withTrace(TRACE));
        world.runUntil(
                "all have applied it",
                () -> world.nodes().stream().allMatch(m -> at(m, "APPLIED").size() == 1));

        assertThat(put).isInstanceOf(Outcome.Done.class);
        assertThat(at(router, "ROUTED", "ASKED", "HEARD", "REPLIED"))
                .containsExactly(
                        "ROUTED node write " + table,
                        "ASKED node " + leader.id(),
                        "HEARD node " + leader.id(),
                        "REPLIED node done");
        assertThat(leader.traceStages.stream().map(RequestTracerTest::word))
                .containsExactly(
                        "TAKEN", "APPENDED", "DURABLE", "COMMITTED", "APPLIED", "ANSWERED");
        for (TestNode node : world.nodes())
            if (node != leader)
                assertThat(at(node, "ANNOUNCED", "APPENDED", "DURABLE", "COMMITTED", "APPLIED"))
                        .extracting(RequestTracerTest::word)
                        .containsExactly(
                                "ANNOUNCED", "APPENDED", "DURABLE", "COMMITTED", "APPLIED");
    }

    @Test
    void aTracedReadReportsStagesOnlyWhereItIsAnswered() {
        TableId table = table();
        TestNode leader = leader();
        Request read = client.read(table, "warm", Consistency.LINEARIZABLE).withTrace(TRACE);

        client.ask(leader, read);

        assertThat(leader.traceStages.stream().map(RequestTracerTest::word))
                .containsExactly("ROUTED", "ASKED", "TAKEN", "ANSWERED", "HEARD", "REPLIED");
    }

    @Test
    void aRequestWithoutATraceReportsNoStages() {
        TableId table = table();

        client.put(follower(), table, "k", "v");

        assertThat(world.nodes()).allSatisfy(m -> assertThat(m.traceStages).isEmpty());
    }

    @Test
    void everyClientRequestIsReportedOnceWithItsDuration() {
        TableId table = table();
        TestNode router = follower();
        router.answeredRequests.clear();

        client.put(router, table, "k", "v");
        client.get(router, table, "k");

        assertThat(router.answeredRequests).hasSize(2);
        assertThat(router.answeredRequests.getFirst()).matches("WRITE in [1-9][0-9]* ms: Done.*");
        assertThat(router.answeredRequests.getLast()).matches("GET in [0-9]+ ms: Done.*");
        assertThat(leader().answeredRequests).noneMatch(line -> line.startsWith("GET"));
    }
}
