package io.capstan.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.ClientOptions;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Row;
import io.capstan.server.local.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/// Three nodes in this process, a client, and short forms for rows of text.
final class TransactionCluster implements AutoCloseable {
    final CapstanClient client;
    private final LocalCluster nodes;

    TransactionCluster(Path folder) {
        nodes = LocalCluster.start(new LocalCluster.Plan(folder, 3, OptionalInt.of(0), false));
        client = connect();
    }

    CapstanClient connect() {
        return new CapstanClient(
                nodes.entries().stream().map(node -> Address.parse(node.address())).toList(),
                ClientOptions.DEFAULT,
                Duration.ofSeconds(60));
    }

    Table create(String name, Map<String, String> options) {
        client.createTable(name, PolicyOptions.parse(new TreeMap<>(options)).orElseThrow());
        return client.table(name);
    }

    static String text(Optional<Row> row) {
        return row.map(found -> found.value().utf8()).orElse("none");
    }

    static void assertRefused(ErrorCode code, Runnable step) {
        assertThatThrownBy(step::run)
                .isInstanceOfSatisfying(
                        CapstanException.class,
                        e -> assertThat(e.code()).as(e.toString()).contains(code));
    }

    @Override
    public void close() {
        client.close();
        nodes.close();
    }
}
