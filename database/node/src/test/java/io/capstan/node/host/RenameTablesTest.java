package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.RenameTables;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Renames and drops that name a table by its id.
class RenameTablesTest {
    private final TestCluster world = TestCluster.atNewestVersion(3);
    private final TestClient client = world.client();
    private final TestNode n1 = world.node("n1");
    private final TableId first;
    private final TableId second;

    RenameTablesTest() {
        world.awaitCatalog();
        first = client.createTable(n1, "sql.a", TestCluster.policy(1));
        second = client.createTable(n1, "sql.b", TestCluster.policy(1));
        world.run(Duration.ofSeconds(3));
    }

    private NodeOutcome rename(TableId id, String from, String to) {
        return administer(new RenameTables(List.of(new RenameTables.Table(id, from, to))));
    }

    private NodeOutcome administer(AdminOperation.ClusterAdminOperation operation) {
        return client.administer(n1, ShardId.NONE, operation);
    }

    private static ErrorCode code(NodeOutcome outcome) {
        return ((Refusal) outcome).code();
    }

    @Test
    void everyNodeServesSwappedTablesAlsoOneThatWasDown() {
        world.kill("n3");
        assertThat(rename(first, "sql.a", "sql.z")).isInstanceOf(Outcome.Done.class);
        assertThat(rename(second, "sql.b", "sql.a")).isInstanceOf(Outcome.Done.class);
        world.start("n3");
        world.run(Duration.ofSeconds(5));
        for (TestNode node : world.nodes())
            for (TableId table : List.of(first, second))
                assertThat(client.put(node, table, "k", "v")).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aLateRequestDoesNotReachAnotherTableOfTheName() {
        assertThat(code(rename(second, "sql.a", "sql.z"))).isEqualTo(ErrorCode.UNKNOWN_TABLE);
        assertThat(administer(new AdminOperation.DropTableWithId(second, "sql.a")))
                .isInstanceOf(Refusal.class);
        assertThat(administer(new AdminOperation.DropTableWithId(first, "sql.a")))
                .isInstanceOf(Outcome.Done.class);
    }

    @Test
    void takenNamesAndNamesOutsideSqlAreRefused() {
        assertThat(code(rename(first, "sql.a", "sql.b"))).isEqualTo(ErrorCode.TABLE_EXISTS);
        assertThat(code(rename(first, "sql.a", "plain"))).isEqualTo(ErrorCode.MALFORMED);
    }
}
