package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.program.HistoryEpoch;
import io.capstan.node.Protocols;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a backup keeps beside the values of rows.
class RestoredTablesTest extends SimulatedSqlCases {
    private static final Bytes KEY = Bytes.utf8("12345678k");
    private static final Bytes OTHER = Bytes.utf8("other");

    private final MemoryLocation files = new MemoryLocation();
    private final Progress progress = new Progress(0, _ -> {});
    private SqlProcess process;

    @BeforeEach
    void startClient() {
        process = startProcess(1);
    }

    private void with(Consumer<CapstanClient> work) {
        on(
                process,
                () -> {
                    work.accept(process.client());
                    return true;
                });
    }

    private static Table create(CapstanClient client, String name, String options) {
        Map<String, String> pairs = new TreeMap<>();
        for (String pair : ("shards=1 " + options).split(" ", -1))
            pairs.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        client.createTable(name, Protocols.REGISTRY.parse(pairs).orElseThrow());
        return client.table(name);
    }

    private Manifest backUp(CapstanClient client) {
        return new BackupJob(client, files, progress)
                .run(TableSelection.ALL, Optional.empty(), Optional.empty());
    }

    private void restore(CapstanClient client, Manifest backup) {
        var options =
                new RestoreOptions(
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        Protocols.REGISTRY);
        RestoreJob.prepare(client, files, backup.tables(), options, progress).run();
    }

    @Test
    void aRowThatIsOlderThanItsTablesTtlNeverExpires() {
        with(client -> {
            create(client, "t", "replication=quorum conflict=lww").put(KEY, KEY);
            client.alterTable("t", Map.of("ttl", "8s"));
            client.runtime().sleep(Duration.ofSeconds(9));
            client.table("t").put(OTHER, OTHER);
            Manifest backup = backUp(client);
            client.dropTable("t");
            restore(client, backup);
            assertThat(client.table("t").get(OTHER)).isPresent();
            client.runtime().sleep(Duration.ofSeconds(9));
            assertThat(client.table("t").get(OTHER)).isEmpty();
            assertThat(client.table("t").get(KEY)).isPresent();
        });
    }

    @Test
    void everyRestoreOfAGatewayBeginsALaterEpoch() {
        with(client -> {
            Table table = create(client, "dynamodb.t", "partitioning=prefix");
            table.put(KEY, KEY);
            restore(client, backUp(client));
            Bytes first = table.get(HistoryEpoch.key(KEY)).orElseThrow().value();
            Manifest second = backUp(client);
            restore(client, second);
            assertThat(second.rows()).isOne();
            assertThat(table.get(HistoryEpoch.key(KEY)).orElseThrow().value()).isGreaterThan(first);
        });
    }
}
