package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Row;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What becomes of a client's objects when an online copy replaces their table.
@Tag("slow")
class CopiedTableTest extends SimulatedSqlCases {
    private static final Bytes KEY = Bytes.utf8("key");

    private SqlProcess process;
    private CapstanClient client;
    private Table table;

    @BeforeEach
    void openTable() {
        process = connect(1).process();
        client = process.client();
        table =
                on(
                        process,
                        () -> {
                            client.createTable("t", Map.of("shards", "1"));
                            client.table("t").put(KEY, KEY);
                            return client.table("t");
                        });
    }

    private void copyTo(String replication, String level) {
        var options = new TreeMap<>(Map.of("replication", replication, "consistency", level));
        if (!replication.equals("raft")) options.put("conflict", "lww");
        on(process, () -> client.alterTable("t", options));
    }

    private Receipt read(ReadOptions options) {
        return on(process, () -> table.withReceipts().get(KEY, options)).receipt();
    }

    @Test
    void aReadWithoutALevelTakesThatOfTheNewTable() {
        copyTo("multi_primary", "eventual");
        assertThat(on(process, () -> table.get(KEY))).map(Row::value).contains(KEY);
        assertThatThrownBy(() -> read(ReadOptions.at(Consistency.LINEARIZABLE)))
                .hasMessageContaining("CAP-1202");

        copyTo("raft", "linearizable");
        Receipt receipt = read(ReadOptions.DEFAULT);
        assertThat(receipt.held()).contains(Consistency.LINEARIZABLE);
        assertThat(receipt.isFallback()).isFalse();
    }

    @Test
    void aBackupLearnsThatItsTableWasReplaced() {
        for (String replication : List.of("multi_primary", "raft")) {
            Snapshot snapshot =
                    on(
                            process,
                            () ->
                                    new Snapshot(
                                            client,
                                            new TableSelection(List.of("t")),
                                            Optional.empty()));
            copyTo(replication, "eventual");

            assertThatThrownBy(() ->
                            on(process, () -> snapshot.read(snapshot.tables().getFirst()).next()))
                    .hasMessage("CAP-1301: table t was replaced");
        }
    }
}
