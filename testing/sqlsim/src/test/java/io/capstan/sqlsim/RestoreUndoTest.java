package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.UndoHolds;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.job.Undo;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Row;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreUndoTest extends SimulatedSqlCases {
    private static final Bytes KEY = Bytes.utf8("k");

    private final MemoryLocation files = new MemoryLocation();

    private RestoreJob restoreOf(CapstanClient client, String table, Optional<Instant> at) {
        return restoreOf(client, backUp(client, table, at));
    }

    private Manifest backUp(CapstanClient client, String table, Optional<Instant> at) {
        return new BackupJob(client, files, new Progress(0, _ -> {}))
                .run(new TableSelection(List.of(table)), Optional.empty(), at);
    }

    private RestoreJob restoreOf(CapstanClient client, Manifest backup) {
        var progress = new Progress(0, _ -> {});
        return RestoreJob.prepare(
                client,
                files,
                backup.tables(),
                new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), true),
                progress);
    }

    @Test
    void aDatabaseThatHasLostASchemaIsRestoredInPlace() {
        SqlConnection sql = connect(1);
        long schema =
                run(
                                sql,
                                "create schema s",
                                "create table s.t as select 1 a",
                                "select oid from pg_namespace where nspname = 's'")
                        .getFirst();
        pass(1);
        CapstanClient client = sql.process().client();
        on(
                sql.process(),
                () -> {
                    Manifest backup = backUp(client, "sql.capstan", Optional.empty());
                    client.table("sql.capstan").delete(StorageKeys.catalogEntry((int) schema));
                    restoreOf(client, backup).run();
                    return true;
                });
        assertThat(run(connect(2), "table s.t")).containsExactly(1L);
    }

    @Test
    void theVersionsForAnUndoOutlastALongRestoreButNotForLong() {
        SqlProcess process = startProcess(1);
        CapstanClient client = process.client();
        on(
                process,
                () -> {
                    client.createTable("kv", Map.of("shards", "1", "version_age", "10s"));
                    RestoreJob job = restoreOf(client, "kv", Optional.empty());
                    client.table("kv").put(KEY, Bytes.utf8("before"));
                    List<Instant> times = new ArrayList<>();
                    job.run(
                            Optional.of(() -> files),
                            undo -> {
                                times.add(((Undo.FromVersions) undo).point().time());
                                client.table("kv").put(KEY, Bytes.utf8("overwritten early"));
                                client.runtime().sleep(Duration.ofSeconds(30));
                            });
                    TableEntry table = client.catalog(ReadOptions.DEFAULT).table("kv");
                    assertThat(new UndoHolds(client).oldest(table)).isEqualTo(times.getFirst());
                    restoreOf(client, "kv", Optional.of(times.getFirst())).run();
                    assertThat(client.table("kv").get(KEY).map(Row::value))
                            .contains(Bytes.utf8("before"));
                    client.runtime().sleep(Duration.ofSeconds(11));
                    assertThat(new UndoHolds(client).oldest(table)).isAfter(times.getFirst());
                    return true;
                });
    }

    @Test
    void aRestoreThatIsCancelledBeforeItsFirstChangeLeavesTheDatabaseAndItsSlots() {
        SqlConnection sql = connect(1);
        run(
                sql,
                "CREATE TABLE t (id int PRIMARY KEY)",
                "CREATE PUBLICATION p FOR ALL TABLES",
                "SELECT count(*) FROM pg_create_logical_replication_slot('s', 'pgoutput')");
        RestoreJob job =
                on(
                        sql.process(),
                        () -> restoreOf(sql.process().client(), "sql.capstan", Optional.empty()));
        run(sql, "INSERT INTO t VALUES (1)");
        on(
                sql.process(),
                () ->
                        assertThatThrownBy(() -> job.run(Optional.empty(), _ -> job.cancel()))
                                .hasMessageContaining("nothing was changed"));
        assertThat(run(sql, "TABLE t")).containsExactly(1L);
        run(sql, "INSERT INTO t VALUES (2)");
        String inserts =
                "SELECT count(*) FROM pg_logical_slot_get_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'p') WHERE get_byte(data, 0) = ascii('I')";
        assertThat(run(sql, inserts)).containsExactly(2L);
    }
}
