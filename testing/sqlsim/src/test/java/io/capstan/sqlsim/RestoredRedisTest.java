package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.DataFile;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.job.Undo;
import io.capstan.backup.job.VerificationResult;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.client.gateway.RedisFlush;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Row;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.Protocols;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a restore does to Redis's databases. Plain rows stand for their keys and their state.
class RestoredRedisTest extends SimulatedSqlCases {
    private static final Bytes KEY = Bytes.ofLong(0).concat(Bytes.utf8("d"));
    private static final Bytes SAVED = Bytes.utf8("saved");
    private static final Bytes LATER = Bytes.utf8("later");
    private static final String[] IN_MEMORY = {"durability=memory", "max_bytes=1MiB"};

    private final MemoryLocation files = new MemoryLocation();
    private final Progress progress = new Progress(0, _ -> {});
    private SqlProcess process;
    private CapstanClient client;

    @Override
    void startWorld() {
        world.runShardProgramsWith(
                ShardPrograms.BUILT_IN.with(RedisFlush.CALL.kind(), RestoredRedisTest::flush));
        super.startWorld();
    }

    private static Bytes flush(Bytes arguments, ProgramRows rows) {
        rows.delete(KEY);
        return Bytes.EMPTY;
    }

    @BeforeEach
    void startClient() {
        process = startProcess(1);
        client = process.client();
    }

    private void with(Runnable work) {
        on(
                process,
                () -> {
                    work.run();
                    return true;
                });
    }

    private Table create(String name, String... options) {
        Map<String, String> all = new TreeMap<>(Map.of("shards", "1", "partitioning", "prefix"));
        for (String pair : options) all.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        client.createTable(name, Protocols.REGISTRY.parse(all).orElseThrow());
        return client.table(name);
    }

    /// As a command does, it changes a key and the state.
    private static void write(Table database, Bytes value) {
        database.put(KEY, value);
        database.put(LoadingMark.KEY, value);
    }

    private Optional<Bytes> read(String database, Bytes key) {
        return client.table(database).get(key).map(Row::value);
    }

    private List<SavedTable> backUp() {
        return backUp("redis.*");
    }

    private List<SavedTable> backUp(String name) {
        return new BackupJob(client, files, progress)
                .run(new TableSelection(List.of(name)), Optional.empty(), Optional.empty())
                .tables();
    }

    private RestoreJob prepare(List<SavedTable> backup, boolean replace) {
        var options =
                new RestoreOptions(
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        replace,
                        false,
                        Protocols.REGISTRY);
        return RestoreJob.prepare(client, files, backup, options, progress);
    }

    @Test
    void aBackupLeavesRedisOutWhileADatabaseIsHalfRestored() {
        with(() -> {
            write(create("redis.0"), SAVED);
            write(create("redis.1"), LoadingMark.VALUE);
            create("other");
            assertThatThrownBy(this::backUp).hasMessageContaining("redis.1 is in the middle of");
            Manifest backup =
                    new BackupJob(client, files, progress)
                            .run(TableSelection.ALL, Optional.empty(), Optional.empty());
            assertThat(backup.hasAllTables()).isFalse();
            assertThat(backup.tables()).map(SavedTable::groupName).doesNotContain("redis.*");
            assertThat(backup.table("other")).isPresent();
        });
    }

    @Test
    void rowsWithTheLoadingMarkCannotBeRestored() {
        with(() -> {
            write(create("redis.0"), SAVED);
            List<SavedTable> whole = backUp();
            write(create("other"), LoadingMark.VALUE);
            SavedTable partial = backUp("other").getFirst().withName("redis.0");
            assertThatThrownBy(() -> prepare(List.of(partial), true))
                    .hasMessageContaining("redis.0 was saved while it was being restored");
            client.table("redis.0").put(LoadingMark.KEY, LoadingMark.VALUE);
            prepare(whole, false).run();
            assertThat(read("redis.0", LoadingMark.KEY)).contains(SAVED);
            assertThat(read("redis.0", HistoryEpoch.key(KEY))).isPresent();
        });
    }

    @Test
    void databasesInMemoryAreEmptiedAndKeepTheirTables() {
        with(() -> {
            write(create("redis.1", IN_MEMORY), SAVED);
            List<SavedTable> backup = backUp();
            write(create("redis.2", IN_MEMORY), LATER);
            List<TableEntry> before = client.tables();
            prepare(backup, true).run();
            assertThat(backup.getFirst().rows()).isZero();
            assertThat(client.tables()).isEqualTo(before);
            assertThat(List.of(read("redis.1", KEY), read("redis.2", KEY)))
                    .containsOnly(Optional.empty());
        });
    }

    @Test
    void theUndosHaveEveryAcknowledgedWriteAndWhatHasNoneStays() {
        with(() -> {
            write(create("redis.0"), SAVED);
            List<SavedTable> backup = backUp();
            write(create("redis.1", IN_MEMORY), LATER);
            create("redis.2");
            List<Undo> undos = new ArrayList<>();
            prepare(backup, true)
                    .run(
                            Optional.of(() -> files),
                            undo -> {
                                if (undos.isEmpty())
                                    List.of("redis.0", "redis.2")
                                            .forEach(name -> write(client.table(name), LATER));
                                undos.add(undo);
                            });
            assertThat(read("redis.0", KEY)).contains(SAVED);
            assertThat(read("redis.1", KEY)).contains(LATER);
            undos.forEach(undo -> prepare(((Undo.FromBackup) undo).backup().tables(), true).run());
            assertThat(
                            List.of(
                                    read("redis.0", KEY),
                                    read("redis.0", LoadingMark.KEY),
                                    read("redis.2", KEY)))
                    .containsOnly(Optional.of(LATER));
        });
    }

    @Test
    void withoutReplaceNoRowOfADatabaseInMemoryIsDeleted() {
        with(() -> {
            Table database = create("redis.1", IN_MEMORY);
            RestoreJob job = prepare(backUp(), false);
            write(database, LATER);
            job.run();
            assertThat(read("redis.1", KEY)).contains(LATER);
        });
    }

    @Test
    void aDatabaseInMemoryThatAClientCreatesAsDurableEndsTheRestore() {
        with(() -> {
            create("redis.1", IN_MEMORY);
            List<SavedTable> backup = backUp();
            client.dropTable("redis.1");
            RestoreJob job = prepare(backup, true);
            create("redis.1");
            assertThatThrownBy(job::run).hasMessageContaining("durability");
        });
    }

    @Test
    void withoutReplaceAWriteAfterTheChecksEndsTheRestoreAndStays() {
        with(() -> {
            write(create("redis.0"), SAVED);
            List<SavedTable> backup = backUp();
            client.dropTable("redis.0");
            RestoreJob job = prepare(backup, false);
            write(create("redis.0"), LATER);
            assertThatThrownBy(job::run).hasMessageContaining("a client has written to redis.0");
            assertThat(read("redis.0", LoadingMark.KEY)).contains(LATER);
        });
    }

    @Test
    void allDatabasesAreClosedBeforeTheFirstIsWritten() {
        with(() -> {
            write(create("redis.0"), SAVED);
            write(create("redis.1"), SAVED);
            List<SavedTable> backup = backUp();
            RestoreJob job = prepare(backup, true);
            backup.getFirst().files().forEach(file -> files.delete(file.name()));
            assertThatThrownBy(job::run).isInstanceOf(BackupException.class);
            assertThat(read("redis.1", LoadingMark.KEY)).contains(LoadingMark.VALUE);
        });
    }

    @Test
    void aDamagedFileLeavesTheWholeDatabaseOut() {
        with(() -> {
            write(create("redis.0"), SAVED);
            SavedTable saved = backUp().getFirst();
            DataFile present = saved.files().getFirst();
            DataFile lost = new DataFile(present.backup(), 99, 1, present.checksum());
            var damaged = saved.withLayers(List.of(List.of(present, lost)));
            client.dropTable("redis.0");
            prepare(VerificationResult.run(files, List.of(damaged), progress).intact(), false)
                    .run();
            assertThat(List.of(read("redis.0", KEY), read("redis.0", LoadingMark.KEY)))
                    .containsOnly(Optional.empty());
        });
    }
}
