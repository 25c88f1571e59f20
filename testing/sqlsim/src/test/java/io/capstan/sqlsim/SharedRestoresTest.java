package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.CurrentRows;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.ManualBackup;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.ForwardingLocation;
import io.capstan.client.Requests;
import io.capstan.client.net.BlockWriter;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import io.capstan.sqlsim.program.SimulatedRestoreNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores whose slices the nodes write. Law: when the command has ended, the table has the
/// backup's rows, and nothing of the restore overwrites a later write.
@Tag("slow")
class SharedRestoresTest extends SimulatedSqlCases {
    private static final int ROWS = 12_000;

    private final MemoryLocation files = new MemoryLocation();
    private final List<SqlProcess> processes = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private final List<RestoreJob> jobs = new ArrayList<>();
    private final Progress progress = new Progress(0, notices::add);
    private final Set<String> readers = new TreeSet<>();
    private Function<SqlProcess, BackupLocation> filesAt = this::watchedFiles;
    private IntSupplier delayMillis = () -> 0;
    private double stallChance;
    private long rowsFromNodes;
    private long rowsFromCommand;

    @Override
    void answered(NodeOperation operation, Result result) {
        if (operation instanceof Command.EvaluatedWrite block)
            rowsFromNodes += block.mutations().size();
        if (operation instanceof Command.ConditionalWrite block)
            rowsFromCommand += block.mutations().size();
    }

    @BeforeEach
    void startProcesses() {
        for (int place = 1; place <= 3; place++) processes.add(connect(place).process());
    }

    @Test
    void allNodesWriteRowsAndTheCommandNone() {
        Manifest backup = saveKeyValueTable();

        RestoreJob job = restore(0, backup, false);

        assertThat(readers).containsExactly("n1", "n2", "n3");
        assertThat(rowsFromNodes).isEqualTo(ROWS);
        assertThat(rowsFromCommand).isZero();
        assertThat(job.changes().added()).isEqualTo(ROWS);
        assertThat(notices).isEmpty();
        assertRestored(0, backup);
    }

    /// The command runs beside the first node, and is repeated if it dies.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void afterTheDeathOfAnyNodeOnlyTheMissingRowsAreWritten(int victim) {
        Manifest backup = saveKeyValueTable();
        stallChance = 0.5;
        List<Boolean> outcome = start(0, backup, false);
        world.runUntil(() -> rowsFromNodes > ROWS / 2, 120 * SECOND_NANOS);
        assertThat(rowsFromNodes).isLessThan(ROWS);
        assertThat(progress.text()).startsWith("restoring copy at the nodes: ");

        world.node(victim + 1).switchOff();
        processes.get(victim).end();
        if (victim == 0) outcome = start(1, backup, false);
        await(outcome);

        assertThat(rowsFromNodes + rowsFromCommand).isLessThanOrEqualTo(ROWS + ROWS / 10);
        assertRestored((victim + 1) % 3, backup);
    }

    @Test
    void slowNodesReplaceTheRowsOfASliceInSeveralTasks() {
        Manifest backup = saveKeyValueTable();
        fill("copy", ROWS / 2, 3 * ROWS, 2);
        stallChance = 0.5;
        int[] calls = {0};
        delayMillis =
                () -> {
                    calls[0]++;
                    return 0;
                };

        RestoreJob job = restore(0, backup, true);

        // Each of the six slices takes one call besides its tasks.
        assertThat(calls[0]).isGreaterThan(12);
        assertThat(notices).noneMatch(text -> text.contains("could not"));
        assertThat(job.changes().added()).isEqualTo(ROWS / 2);
        assertThat(job.changes().overwritten()).isEqualTo(ROWS / 2);
        assertThat(job.changes().deleted()).isEqualTo(2 * ROWS);
        assertRestored(0, backup);
    }

    @Test
    void noTaskThatWasGivenUpWritesAfterTheRestore() {
        Manifest backup = saveKeyValueTable();
        int[] calls = {0};
        delayMillis = () -> ++calls[0] == 8 ? 8_000 : calls[0] == 9 ? 25_000 : 0;
        var _ = restore(0, backup, false);
        assertRestored(0, backup);

        fill("copy", 0, ROWS, 2);
        pass(30);

        assertThat(rowsOf(0, "copy"))
                .hasSize(ROWS)
                .allMatch(row -> row.values().getFirst().bytes().equals(Bytes.ofLong(2)));
    }

    @Test
    void aRestoreEndsAlthoughACopyReplacesItsTable() {
        Manifest backup = saveKeyValueTable();
        List<Boolean> outcome = start(0, backup, false);
        world.runUntil(() -> rowsFromNodes == ROWS, 120 * SECOND_NANOS);
        CapstanClient client = processes.get(1).client();
        TableId restored = on(processes.get(1), () -> client.table("copy").id());
        var change =
                new AdminOperation.CopyTable(
                        restored, "copy", new TreeMap<>(Map.of("replication", "paxos")));
        var _ = on(processes.get(1), () -> new ClusterJobs(client).start(change));

        await(outcome);

        assertThat(on(processes.get(1), () -> client.table("copy").id())).isNotEqualTo(restored);
        assertRestored(0, backup);
    }

    @Test
    void theCommandWritesTheRowsIfTheNodesHaveOtherFiles() {
        Manifest backup = saveKeyValueTable();
        filesAt = _ -> new MemoryLocation();

        var _ = restore(0, backup, false);

        assertThat(rowsFromCommand).isEqualTo(ROWS);
        assertThat(notices).hasSize(3).allMatch(text -> text.contains("it is missing"));
        assertRestored(0, backup);
    }

    @Test
    void aSqlDatabaseComesBackInPlaceAlthoughANodeDies() {
        SqlConnection session = connectAgain(1, 1);
        String digest = "select sum(id * n) from t";
        run(
                session,
                "create table t (id int primary key, n bigint unique)",
                "insert into t select i, -i from generate_series(1, 3000) i",
                "alter table t split at select generate_series(500, 2500, 500)");
        List<Long> saved = run(session, digest);
        Manifest backup = save("sql.capstan");
        run(session, "update t set n = -n where id % 2 = 0", "insert into t values (0, 0)");
        rowsFromNodes = 0;
        stallChance = 0.5;

        List<Boolean> outcome = start(0, backup, true);
        world.runUntil(() -> rowsFromNodes > 0, 120 * SECOND_NANOS);
        processes.get(2).kill(true);
        await(outcome);

        assertThat(readers).contains("n2", "n3");
        assertThat(run(session, digest)).isEqualTo(saved);
        assertThat(run(session, "select count(*) from t")).containsExactly(3000L);
        assertThat(on(session.process(), () -> session.execute("check table t")).rows()).isEmpty();
    }

    private BackupLocation watchedFiles(SqlProcess reader) {
        return new ForwardingLocation(files) {
            @Override
            public Optional<byte[]> read(String name, int maxBytes) {
                readers.add(reader.nodeName());
                return super.read(name, maxBytes);
            }
        };
    }

    /// Each shard gives a file.
    private Manifest saveKeyValueTable() {
        fill("kv", 0, ROWS, 1);
        Manifest backup = save("kv");
        rowsFromCommand = 0;
        return backup;
    }

    private void fill(String name, int from, int until, long value) {
        CapstanClient client = processes.getFirst().client();
        on(
                processes.getFirst(),
                () -> {
                    if (client.tables().stream().noneMatch(table -> table.name().equals(name)))
                        client.createTable(name, Map.of("shards", "6"));
                    Table table = client.table(name);
                    var blocks =
                            new BlockWriter(
                                    client,
                                    table,
                                    block -> table.command(Requests.operation(List.of(), block)),
                                    () -> {});
                    IntStream.range(from, until)
                            .mapToObj(i -> new Mutation.Put(Bytes.ofLong(i), Bytes.ofLong(value)))
                            .forEach(blocks::add);
                    blocks.flush();
                    return true;
                });
    }

    private Manifest save(String table) {
        SqlProcess process = processes.getFirst();
        var command =
                new ManualBackup(
                        process.client(),
                        files,
                        new Progress(0, _ -> {}),
                        work -> process.startThread(0, work, () -> {}));
        return on(
                process,
                () -> command.create(new TableSelection(List.of(table)), Optional.empty()));
    }

    private RestoreJob prepare(SqlProcess process, Manifest backup, boolean replace) {
        var options =
                new RestoreOptions(
                        backup.table("kv").isPresent() ? Map.of("kv", "copy") : Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        replace);
        RestoreJob job =
                RestoreJob.prepare(process.client(), files, backup.tables(), options, progress);
        job.useThreads(work -> process.startThread(0, work, () -> {}));
        new SimulatedRestoreNodes(process, () -> processes, filesAt, stallChance, delayMillis)
                .serve(job);
        return job;
    }

    private RestoreJob restore(int at, Manifest backup, boolean replace) {
        await(start(at, backup, replace));
        return jobs.getLast();
    }

    /// The list gets whether the command has succeeded.
    private List<Boolean> start(int at, Manifest backup, boolean replace) {
        SqlProcess process = processes.get(at);
        List<Boolean> outcome = new ArrayList<>();
        process.startThread(
                0,
                () -> {
                    try {
                        jobs.add(prepare(process, backup, replace));
                        var _ = jobs.getLast().run();
                        outcome.add(true);
                    } catch (BackupException | CapstanException failure) {
                        notices.add(String.valueOf(failure.getMessage()));
                        outcome.add(false);
                    }
                },
                () -> {});
        return outcome;
    }

    private void await(List<Boolean> outcome) {
        world.runUntil(() -> !outcome.isEmpty(), 180 * SECOND_NANOS);
        assertThat(outcome).as("%s", notices).containsExactly(true);
    }

    private void assertRestored(int at, Manifest backup) {
        assertThat(rowsOf(at, "copy"))
                .hasSize(ROWS)
                .isEqualTo(all(backup.table("kv").orElseThrow().read(files)));
    }

    private List<SavedRow> rowsOf(int at, String table) {
        CapstanClient client = processes.get(at).client();
        return on(
                processes.get(at), () -> all(new CurrentRows(client, client.table(table)).read()));
    }

    private static List<SavedRow> all(RowCursor cursor) {
        List<SavedRow> rows = new ArrayList<>();
        for (SavedRow row = cursor.next(); row != null; row = cursor.next()) rows.add(row);
        return rows;
    }
}
