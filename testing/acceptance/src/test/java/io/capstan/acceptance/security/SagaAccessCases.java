package io.capstan.acceptance.security;

import static io.capstan.core.access.Privilege.READ;
import static io.capstan.core.access.Privilege.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Who owns a saga, who sees it, and what its steps may do.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SagaAccessCases {
    private static final SagaDefinition ORDER =
            saga(
                    SagaAction.transaction(
                            new KeyOperation.Add("orders", "${saga.id}", "${input.n}")));

    private final SecureCluster cluster;
    private final CapstanClient owner;
    private final CapstanClient other;

    SagaAccessCases(SecureCluster cluster) {
        this.cluster = cluster;
        owner =
                cluster.client(
                        cluster.user("buyer", Grant.on(READ, "orders"), Grant.on(WRITE, "orders")));
        other = cluster.client(cluster.user("stranger"));
        owner.sagas().start("order-1", ORDER, Map.of("n", 2));
        assertThat(owner.sagas().await("order-1", Duration.ofMinutes(1)).state())
                .isEqualTo(SagaState.DONE);
    }

    private static SagaDefinition saga(SagaAction action) {
        return SagaDefinition.named("order").then(SagaStep.of("only", action));
    }

    @AfterAll
    void disconnect() {
        owner.close();
        other.close();
    }

    @Test
    void aRepeatedStartRunsNothingAgain() {
        assertThat(owner.sagas().start("order-1", ORDER, Map.of("n", 2)).owner())
                .isEqualTo("buyer");
        assertThatThrownBy(() -> owner.sagas().start("order-1", ORDER, Map.of("n", 3)))
                .hasMessageStartingWith("CAP-2002: the id order-1");
        assertThat(cluster.run("kv get order-1 --table orders").text()).isEqualTo("2\n");
        cluster.awaitAudit("done: start saga order-1 of order");
    }

    @Test
    void onlyItsOwnerAndAdministratorsHaveASaga() {
        assertThat(other.sagas().list(10)).isEmpty();
        for (ThrowingCallable call :
                List.<ThrowingCallable>of(
                        () -> other.sagas().get("order-1"),
                        () -> other.sagas().resume("order-1"),
                        () -> other.sagas().compensate("order-1")))
            assertThatThrownBy(call).hasMessageStartingWith("CAP-2001: there is no saga order-1");
        assertThatThrownBy(() -> other.sagas().start("order-1", ORDER, Map.of("n", 2)))
                .hasMessageStartingWith("CAP-2002");
        assertThat(owner.sagas().list(10)).extracting(SagaStatus::id).containsExactly("order-1");
        assertThat(cluster.run("job list").text()).contains("saga-order-1", "run order for buyer");
    }

    @Test
    void theOwnerCanNeitherReadNorWriteTheTableOfSagas() {
        Bytes key = Bytes.utf8("any");
        assertThatThrownBy(() -> owner.table(SagaRows.TABLE).get(key))
                .hasMessageContaining("CAP-1903");
        assertThatThrownBy(() -> owner.table(SagaRows.TABLE).put(key, key))
                .hasMessageContaining("CAP-1903");
    }

    @Test
    void aStepBeyondTheOwnersGrantsIsRefusedAtTheStart() {
        assertThatThrownBy(() -> other.sagas().start("order-2", ORDER, Map.of("n", 1)))
                .hasMessageContainingAll("step only: ", "user stranger lacks the privilege");
    }

    @Test
    void theCommandTellsCompensatedFromRefused(@TempDir Path folder) throws IOException {
        String steps =
                """
                name: order
                steps:
                  - name: hold
                    transaction: [put: {table: orders, key: held, value: x}]
                    compensate: {transaction: [delete: {table: orders, key: held}]}
                  - name: check
                    transaction: [require: {table: orders, key: held, exists: false}]
                """;
        Path file = Files.writeString(folder.resolve("order.yaml"), steps);
        SecureCluster.Output compensated = cluster.run("saga run " + file);
        assertThat(compensated.text())
                .contains("hold   compensation done", "failed and compensated");
        assertThat(compensated.code()).isEqualTo(3);

        String admin = "http://" + cluster.admin() + "/livez";
        Files.writeString(file, steps + "  - {name: call, http: {url: '" + admin + "'}}\n");
        SecureCluster.Output refused = cluster.run("saga run " + file);
        assertThat(refused.text())
                .contains("order.yaml:8: CAP-2003: step call: sagas may not call");
        assertThat(refused.code()).isOne();
    }
}
