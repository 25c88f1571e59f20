package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.access.RoleChange;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A client has sent a request to one node, and then had it carried out by another.
class LateRequestsTest {
    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();
    private final TestNode n1 = world.node("n1");
    private final TestNode n2 = world.node("n2");

    @BeforeEach
    void awaitCatalog() {
        world.awaitCatalog();
    }

    private Request request(AdminOperation operation) {
        return client.request(TableId.SYSTEM, Consistency.LINEARIZABLE, _ -> operation);
    }

    private static AdminOperation change(RoleChange change) {
        return new AdminOperation.ChangeRoles(List.of(change));
    }

    private void deliverLate(Request request) {
        client.send(n2, request);
        world.run(Duration.ofSeconds(1));
    }

    @Test
    void aLateDropSparesTheNewTableOfThatName() {
        client.createTable(n1, "carts", TestCluster.policy(1));
        Request drop = request(new AdminOperation.DropTable("carts"));
        assertThat(client.ask(n1, drop)).isInstanceOf(Outcome.Done.class);
        TableId table = client.createTable(n1, "carts", TestCluster.policy(1));
        client.put(n2, table, "k", "v");

        deliverLate(drop);

        assertThat(client.get(n1, table, "k")).isEqualTo("v");
    }

    @Test
    void aLateChangeOfUsersDoesNotUndoALaterOne() {
        for (TestNode node : world.nodes()) node.host().restrictClients((_, _) -> Optional.empty());
        AdminOperation create = change(new RoleChange.Create("ann", true));
        Request first = request(create);
        assertThat(client.ask(n1, first)).isInstanceOf(Outcome.Done.class);
        client.administer(n1, ShardId.NONE, change(new RoleChange.Drop("ann", false)));

        deliverLate(first);

        assertThat(client.administer(n1, ShardId.NONE, create)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aLateCreationDoesNotBringBackADroppedTable() {
        Request creation = client.creation("carts", TestCluster.policy(1));
        client.ask(n1, creation);
        client.administer(n1, ShardId.NONE, new AdminOperation.DropTable("carts"));

        deliverLate(creation);

        assertThat(client.askToCreate(n1, "carts", TestCluster.policy(1)))
                .isInstanceOf(Outcome.Done.class);
    }
}
