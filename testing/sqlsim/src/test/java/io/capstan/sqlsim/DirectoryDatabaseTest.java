package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.SavedPlacement;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Directories;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.transaction.KeyRead;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.MemoryLocation;
import io.capstan.sqlstore.SqlDirectoryTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A database with a directory table `t`, whose partition 7 has been moved to the node n3.
@Tag("slow")
class DirectoryDatabaseTest extends SimulatedSqlCases {
    private static final Bytes PARTITION_7 =
            Bytes.wrap(new byte[] {(byte) 0x81, 1, (byte) 0x81, 7});

    private final List<Bytes> committedKeys = new ArrayList<>();
    private final MemoryLocation files = new MemoryLocation();
    private final Progress progress = new Progress(0, _ -> {});
    private SqlConnection app;
    private CapstanClient client;

    @BeforeEach
    void movePartition() {
        app = connect(1);
        client = app.process().client();
        run(
                app,
                "create table t (tenant int, id int, n int, primary key (tenant, id), unique (tenant, n))"
                        + " with (partitioning = 'directory', replicas = 1)",
                "insert into t values (6, 1, 1), (7, 1, 2), (8, 1, 3)");
        on(
                app.process(),
                () -> {
                    new Directories(client)
                            .move(
                                    table("capstan").id(),
                                    "7",
                                    Map.of(),
                                    List.of(world.node(3).id()));
                    return true;
                });
    }

    @Override
    void sentBySql(NodeOperation operation) {
        if (operation instanceof CommitRequest commit)
            for (CommitRequest.TablePart part : commit.tables()) {
                part.rows().keyReads().stream().map(KeyRead::key).forEach(committedKeys::add);
                part.rows()
                        .pageReads()
                        .forEach(page ->
                                committedKeys.addAll(
                                        List.of(page.keys().from(), page.keys().until())));
                part.rows().writes().stream().map(Mutation::key).forEach(committedKeys::add);
            }
    }

    @Test
    void aTransactionWithinOnePartitionCommitsInItsShardAlone() {
        for (int round = 0; round < 2; round++) {
            run(app, "update t set n = n where tenant = 7");
            pass(2);
        }
        committedKeys.clear();
        for (String level : List.of("read committed", "repeatable read", "serializable"))
            run(
                    app,
                    "begin isolation level " + level,
                    "insert into t select 7, max(id) + 1, max(n) + 100 from t where tenant = 7",
                    "update t set n = n + 1 where tenant = 7",
                    "commit");
        assertThat(committedKeys).isNotEmpty().allMatch(key -> key.startsWith(PARTITION_7));
        assertThat(run(app, "select tenant from t where id = 1")).containsExactly(6L, 7L, 8L);
    }

    @Test
    void aRestoreBringsTheDirectoryBackOrChangesNothing() {
        List<SavedTable> saved =
                on(
                        app.process(),
                        () ->
                                new BackupJob(client, files, progress)
                                        .run(TableSelection.ALL, Optional.empty(), Optional.empty())
                                        .tables());
        List<SavedTable> tables =
                new Backups(files)
                        .find(Backups.LATEST).requireManifest().tables().stream()
                                .filter(table -> KeyspaceNames.belongsToSql(table.name()))
                                .toList();
        assertThat(saved).containsAll(tables);
        restore(tables, "copy", false);
        assertThat(entries("copy")).containsExactly("7 nodes=n3");
        run(app, "drop table t");
        restore(tables, "capstan", false);
        assertThat(entries("capstan")).containsExactly("7 nodes=n3");

        var inAsia = Map.of("7", Placement.parse("placement=region=asia"));
        List<SavedTable> unmet =
                tables.stream()
                        .map(table ->
                                table.placement().layout().isEmpty()
                                        ? table
                                        : table.withPlacement(
                                                new SavedPlacement(
                                                        Placement.NONE,
                                                        table.placement().layout(),
                                                        inAsia)))
                        .toList();
        assertThatThrownBy(() -> restore(unmet, "other", false))
                .hasMessageContainingAll(
                        "partition '7' of other/public/t", "region=asia", "--skip-placement");
        assertThat(on(app.process(), client::tables))
                .noneMatch(table -> table.name().startsWith("sql.other"));
        restore(unmet, "other", true);
        assertThat(entries("other")).isEmpty();
        run(app, "alter database other rename to renamed");
        SqlConnection renamed =
                on(
                        app.process(),
                        () -> new SqlConnection(app.process(), "renamed", 9, false, _ -> {}));
        assertThat(run(renamed, "select n from t")).containsExactly(1L, 2L, 3L);
    }

    private void restore(List<SavedTable> tables, String database, boolean skipPlacement) {
        var options =
                new RestoreOptions(
                        Map.of("sql.capstan", "sql." + database),
                        Optional.empty(),
                        Optional.empty(),
                        database.equals("capstan"),
                        skipPlacement);
        on(app.process(), () -> RestoreJob.prepare(client, files, tables, options, progress).run());
    }

    private List<String> entries(String database) {
        return on(
                        app.process(),
                        () -> new Directories(client).entries(client.table(table(database).name())))
                .stream()
                .map(entry -> entry.name() + " " + entry.placement())
                .toList();
    }

    private TableEntry table(String database) {
        return client.table(
                        SqlDirectoryTable.find(client, database + ".t").orElseThrow().keyspace())
                .entry();
    }
}
