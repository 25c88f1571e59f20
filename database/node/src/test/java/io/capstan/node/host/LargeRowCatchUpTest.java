package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.version.ConflictRule;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rows that one request wrote while they were small, and that together exceed a frame now.
@Tag("slow")
class LargeRowCatchUpTest {
    private static final int ROWS = 9;

    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();
    private final TestNode first = world.node("n1");
    private final String large = "v".repeat(RequestLimits.MAX_VALUE_BYTES - 100);

    private TableId table(ConflictRule conflict) {
        world.awaitCatalog();
        TablePolicy policy =
                new TablePolicy(
                        "quorum",
                        3,
                        1,
                        Partitioning.HASH,
                        Duration.ofMinutes(10),
                        Consistency.EVENTUAL,
                        Optional.empty(),
                        Optional.of(
                                new QuorumPolicy(
                                        ReplicaCount.ONE,
                                        ReplicaCount.MAJORITY,
                                        conflict,
                                        Duration.ZERO)));
        return client.createTable(first, "carts", policy);
    }

    /// One request that writes all rows.
    private NodeOutcome putAll(TableId table, String value) {
        List<Mutation> puts = new ArrayList<>();
        for (int i = 0; i < ROWS; i++)
            puts.add(new Mutation.Put(Bytes.utf8("k" + i), Bytes.utf8(value)));
        return client.ask(
                first,
                client.request(
                        table,
                        Consistency.EVENTUAL,
                        tag -> new Command.ConditionalWrite(tag, List.of(), puts)));
    }

    private void putEach(TableId table, String value) {
        for (int i = 0; i < ROWS; i++)
            assertThat(client.put(first, table, "k" + i, value)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aReturningNodeReceivesRowsThatExceedOneFrame() {
        TableId table = table(ConflictRule.LWW);
        world.kill("n3");
        putAll(table, "small");
        putEach(table, large);
        client.put(first, table, "after", "them");

        TestNode back = world.start("n3");
        world.run(Duration.ofSeconds(20));

        assertThat(client.get(back, table, "after", Consistency.EVENTUAL)).isEqualTo("them");
        for (int i = 0; i < ROWS; i++)
            assertThat(client.get(back, table, "k" + i, Consistency.EVENTUAL)).isEqualTo(large);
    }

    /// On tables with concurrent values, a write carries the present values of its rows.
    @Test
    void aWriteThatWouldCarryAllSiblingsIsRefusedAsTooLarge() {
        TableId table = table(ConflictRule.SIBLINGS);
        putEach(table, large);

        NodeOutcome outcome = putAll(table, "small");

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.VALUE_TOO_LARGE));
        assertThat(client.put(first, table, "k0", "small")).isInstanceOf(Outcome.Done.class);
    }
}
