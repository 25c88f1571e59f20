package io.capstan.acceptance.security;

import static io.capstan.acceptance.Retries.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.cli.status.AdminClient;
import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.RoleChange;
import io.capstan.core.request.Row;
import io.capstan.core.secret.AccessKey;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.time.HybridTime;
import io.capstan.server.secret.KeyFile;
import io.capstan.server.secret.SecretCounts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A cluster gets its first key file while it has secrets, and later a second key.
abstract class SecretCases {
    private static final SagaDefinition SAGA =
            SagaDefinition.named("pay")
                    .then(
                            SagaStep.of(
                                    "only",
                                    SagaAction.transaction(
                                            new KeyOperation.Put("orders", "paid", "yes"))));
    private static final String CANARY = "never-in-clear-text";

    private final SecureCluster cluster;
    private final Path file;

    SecretCases(SecureCluster cluster) {
        this.cluster = cluster;
        file = cluster.folder.resolve("secrets.key");
    }

    private void store(String id, String secret) {
        cluster.root.changeRoles(List.of(new AccessKey(id, "root", secret).creation()));
        cluster.root.sagas().start(id, SAGA, Map.of("token", secret));
        assertThat(cluster.root.sagas().await(id, Duration.ofMinutes(1)).state())
                .isEqualTo(SagaState.DONE);
    }

    private AccessKey key(String id) {
        return Objects.requireNonNull(AccessKey.in(cluster.root.roles()).get(id));
    }

    private Row plan(String id) {
        return cluster.root.table(SagaRows.TABLE).get(Bytes.utf8("plan/" + id)).orElseThrow();
    }

    private void awaitNewestKey() {
        String newest = KeyFile.read(file).sealingId();
        eventually(() -> {
            assertThat(key("OLD").stored().keyId()).isEqualTo(newest);
            assertThat(plan("OLD").value().utf8()).contains(newest);
            assertThat(cluster.run("secrets status").text()).contains("all secrets are encrypted");
        });
    }

    @Test
    void oldAndNewSecretsAreEncryptedAndOutliveARotation() throws IOException {
        store("OLD", "old secret");
        HybridTime expiry = plan("OLD").expiry();
        assertThat(cluster.run("secrets status").text()).contains("in clear text");

        SecureCluster.capstan("secrets create-key " + file);
        cluster.nodes.nodes().getFirst().runner().secrets().useKeyFile(file);
        assertThat(cluster.run("secrets status").text()).contains("missing on n2, n3");
        assertThat(key("OLD").stored().isSealed()).isFalse();
        cluster.nodes.nodes().forEach(node -> node.runner().secrets().useKeyFile(file));
        awaitNewestKey();

        store("NEW", CANARY);
        assertThat(logContains("old secret")).isTrue();
        assertThat(logContains(CANARY)).isFalse();
        AccessKey saved = key("NEW");
        cluster.run("user key revoke NEW");

        SecureCluster.capstan("secrets rotate-key " + file);
        awaitNewestKey();
        assertThat(AccessKey.in(cluster.root.roles())).doesNotContainKey("NEW");
        assertThat(plan("OLD").expiry()).isEqualTo(expiry);
        assertThat(cluster.root.sagas().start("NEW", SAGA, Map.of("token", CANARY)).state())
                .isEqualTo(SagaState.DONE);

        cluster.root.changeRoles(List.of(saved.creation()));
        assertThat(key("NEW").secret(KeyFile.read(file))).isEqualTo(CANARY);
        assertThat(cluster.run("secrets status").text())
                .contains("may still have the clear text", "access key OLD")
                .doesNotContain("NEW");
        var monitor =
                new AdminClient(
                        Duration.ofMinutes(1),
                        Optional.of(cluster.user("auditor", Grant.MONITORING)));
        assertThat(monitor.get(cluster.admin(), SecretCounts.PATH).orElseThrow().body())
                .contains("once_clear")
                .doesNotContain("OLD");
    }

    @Test
    void aSavedAccessKeyUnderAnUnknownKeyIsRefusedWithItsUser() {
        SecretKeys other = SecretKeys.of(Bytes.utf8("x".repeat(SecretKeys.KEY_BYTES)));
        var saved = new AccessKey("LOST", "saved", other.seal("access key LOST", Bytes.EMPTY));

        assertThatThrownBy(() ->
                        cluster.root.changeRoles(
                                List.of(new RoleChange.Create("saved", true), saved.creation())))
                .hasMessageContaining(
                        "cannot decrypt access key LOST: that needs key " + other.sealingId());
        assertThat(cluster.root.roles().find("saved")).isEmpty();
    }

    private boolean logContains(String text) throws IOException {
        try (Stream<Path> files = Files.list(cluster.folder.resolve("n1/log"))) {
            for (Path each : files.toList()) {
                try (InputStream in = Files.newInputStream(each)) {
                    if (new String(in.readNBytes(16 << 20), StandardCharsets.ISO_8859_1)
                            .contains(text)) return true;
                } catch (NoSuchFileException _) {
                    // The node has just replaced it.
                }
            }
            return false;
        }
    }
}
