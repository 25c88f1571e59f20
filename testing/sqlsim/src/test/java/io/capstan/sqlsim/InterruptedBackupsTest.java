package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.ManualBackup;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.schedule.ScheduledBackups;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.ForwardingLocation;
import io.capstan.client.Requests;
import io.capstan.client.net.BlockWriter;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import io.capstan.sqlsim.sink.SimulatedJobs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Slow backups of a table that soon forgets its old versions, while rows change and a node dies.
@Tag("slow")
class InterruptedBackupsTest extends SimulatedSqlCases {
    private static final Duration DAY = Duration.ofDays(1);
    private static final TableSelection KV = new TableSelection(List.of("kv"));

    /// Each wait of a backup's threads ends late, by about a second.
    private static final double ALWAYS = 1;

    private final List<Throwable> defects = new ArrayList<>();
    private final MemoryLocation stored = new MemoryLocation();
    private final Map<Integer, SqlProcess> processes = new TreeMap<>();
    private final Map<Integer, SimulatedJobs> jobs = new TreeMap<>();
    private final BitSet read = new BitSet();
    private final List<String> notices = new ArrayList<>();
    private Predicate<String> refused = _ -> false;
    private int rows;
    private int writtenRows;
    private final List<Bytes> blockStarts = new ArrayList<>();
    private int starts;
    private long round;

    private final BackupLocation files =
            new ForwardingLocation(stored) {
                @Override
                public void write(String name, byte[] content) {
                    if (exists(name)) defects.add(new AssertionError("overwrites " + name));
                    if (refused.test(name)) throw new BackupException("refuses %s", name);
                    super.write(name, content);
                }
            };

    @Override
    void answered(NodeOperation operation, Result result) {
        if (operation instanceof Command.ConditionalWrite write && !write.mutations().isEmpty()) {
            writtenRows += write.mutations().size();
            blockStarts.add(Partitioning.HASH.routingKey(write.mutations().getFirst().key()));
        }
        if (operation instanceof TransactionQuery.Read query
                && query.target() instanceof RowsToRead.Page page
                && page.limit() > 1
                && result instanceof TransactionResult.RowsRead found)
            for (Row row : found.rows())
                if (row.key().length() == Long.BYTES) read.set((int) row.key().longAt(0));
    }

    @AfterEach
    void requireNoDefect() {
        assertThat(defects).isEmpty();
    }

    private void load(int count, int valueBytes) {
        rows = count;
        for (int place = 1; place <= 3; place++) start(place);
        CapstanClient client = process(1).client();
        on(
                process(1),
                () -> {
                    client.createTable("kv", Map.of("shards", "3", "version_age", "2s"));
                    Table table = client.table("kv");
                    var blocks =
                            new BlockWriter(
                                    client,
                                    table,
                                    block -> table.command(Requests.operation(List.of(), block)),
                                    () -> {});
                    var random = new Random(1);
                    for (int i = 0; i < count; i++) {
                        byte[] value = new byte[valueBytes];
                        random.nextBytes(value);
                        blocks.add(new Mutation.Put(Bytes.ofLong(i), Bytes.wrap(value)));
                    }
                    blocks.flush();
                    return true;
                });
        changeRows(1);
    }

    private void start(int place) {
        processes.put(place, connectAgain(place, ++starts).process());
    }

    private SqlProcess process(int place) {
        return Objects.requireNonNull(processes.get(place));
    }

    /// Gives every 500th row the number of the next round, in one transaction.
    private void changeRows(int place) {
        Bytes value = Bytes.ofLong(++round);
        CapstanClient client = process(place).client();
        on(
                process(place),
                () ->
                        client.transact(tx -> {
                            for (int i = 0; i < rows; i += 500)
                                tx.put(client.table("kv"), Bytes.ofLong(i), value);
                            return true;
                        }));
    }

    private ManualBackup command(int place) {
        SqlProcess process = process(place);
        return new ManualBackup(
                process.client(),
                files,
                new Progress(0, notices::add),
                work -> process.startThread(ALWAYS, work, () -> {}));
    }

    private void inBackground(int place, Function<ManualBackup, Manifest> work) {
        ManualBackup command = command(place);
        process(place)
                .startThread(
                        0,
                        () -> {
                            try {
                                notices.add("created " + work.apply(command).id());
                            } catch (BackupException e) {
                                notices.add(String.valueOf(e.getMessage()));
                            }
                        },
                        () -> {});
    }

    private void await(BooleanSupplier condition) {
        world.runUntil(condition, 300 * SECOND_NANOS);
        assertThat(condition.getAsBoolean()).as("%s %s", notices, defects).isTrue();
    }

    private void awaitProgress() {
        read.clear();
        await(() -> read.cardinality() > rows * 0.85);
    }

    private Backups.Folder newest() {
        return new Backups(stored).newestFirst().findFirst().orElseThrow();
    }

    private void kill(int place) {
        world.node(place).switchOff();
        process(place).end();
    }

    private void revive(int place) {
        world.node(place).switchOn();
        pass(5);
        start(place);
    }

    private static int besides(int place) {
        return place % 3 + 1;
    }

    /// Kills the node during the newest backup, which must then complete.
    private void requireLittleLostWith(int victim, Runnable resume) {
        String id = newest().id();
        long roundOfBackup = round;
        changeRows(besides(victim));
        BitSet before = (BitSet) read.clone();
        kill(victim);
        assertThat(newest().isIncomplete()).isTrue();
        read.clear();
        resume.run();
        await(() -> stored.exists(Backups.manifestNames(id).getLast()));

        read.and(before);
        assertThat(read.cardinality()).isLessThan(before.cardinality() / 10);
        requireRowsOf(roundOfBackup);
        revive(victim);
    }

    private void requireRowsOf(long wantedRound) {
        SavedTable table = newest().requireManifest().table("kv").orElseThrow();
        var found = new BitSet();
        RowCursor saved = table.read(stored);
        for (SavedRow row = saved.next(); row != null; row = saved.next()) {
            int number = (int) table.partitioning().key(row.routingKey()).longAt(0);
            found.set(number);
            if (number % 500 == 0)
                assertThat(row.values().getFirst().bytes()).isEqualTo(Bytes.ofLong(wantedRound));
        }
        assertThat(found.cardinality()).isEqualTo(rows);
        assertThat(table.rows()).isEqualTo(rows);
    }

    @Test
    void killingAnyNodeCostsAtMostATenthOfTheProgress() {
        load(150_000, 1);
        for (int victim = 1; victim <= 3; victim++) {
            inBackground(1, command -> command.create(KV, Optional.empty()));
            awaitProgress();
            requireLittleLostWith(victim, victim == 1 ? this::resumeAfterFiveMinutes : () -> {});
        }

        for (int place = 1; place <= 3; place++) startJobs(place);
        for (int request = 0; request < 2; request++) {
            schedule(request);
            awaitProgress();
            NodeId runner = BackupPlan.read(stored, newest().id()).orElseThrow().coordinator();
            int place = 1;
            while (!world.node(place).id().equals(runner)) place++;
            int victim = request == 0 ? place : besides(place);
            requireLittleLostWith(victim, () -> {});
            startJobs(victim);
        }
    }

    private void resumeAfterFiveMinutes() {
        pass(300);
        inBackground(2, command -> command.resume(Backups.LATEST));
    }

    private void startJobs(int place) {
        SqlProcess process = process(place);
        SimulatedJobs.Kind backups =
                (node, _) ->
                        new ScheduledBackups(
                                new JobNode(
                                        node.name(),
                                        node.client(),
                                        work -> process.startThread(ALWAYS, work, () -> {}),
                                        _ -> new Permissions(List.of(Grant.EVERYTHING)),
                                        () -> SecretKeys.NONE),
                                (_, _) -> files);
        jobs.put(
                place,
                new SimulatedJobs(world.node(place), process, List.of(backups), defects::add));
    }

    private void schedule(int requests) {
        var schedule =
                new BackupSchedule(
                        "/backups", DAY, Duration.ZERO, DAY, false, DAY, false, 0, requests);
        on(
                process(1),
                () -> {
                    Objects.requireNonNull(jobs.get(1))
                            .call(
                                    requests == 0 ? JobCall.Action.CREATE : JobCall.Action.ALTER,
                                    BackupSchedule.KIND,
                                    "main",
                                    BackupSchedule.CODEC.encode(schedule));
                    return true;
                });
    }

    @Test
    void aBackupThatIsResumedWhileItStillRunsHasAllItsFiles() {
        load(15_000, 1);
        inBackground(1, command -> command.create(KV, Optional.empty()));
        await(() -> read.cardinality() > 6_000);
        changeRows(1);
        inBackground(2, command -> command.resume(Backups.LATEST));
        pass(30);

        assertThat(notices).filteredOn(text -> text.startsWith("created")).hasSize(1);
        assertThat(notices).anyMatch(text -> text.contains("by somebody else"));
        requireRowsOf(1);
    }

    @Test
    void aBackupWhoseVersionsAreGoneIsNotResumed() {
        load(15_000, 1);
        inBackground(1, command -> command.create(KV, Optional.empty()));
        awaitProgress();
        process(1).end();
        changeRows(2);
        pass(16 * 60);

        assertThatThrownBy(() -> on(process(2), () -> command(2).resume(Backups.LATEST)))
                .hasMessageContaining("no longer has the versions");
    }

    @Test
    void aFailedBackupStaysOnlyIfItIsWorthResuming() {
        load(1_500, 1_000);
        refused = name -> name.endsWith(".rows");
        inBackground(1, command -> command.create(KV, Optional.empty()));
        pass(20);
        assertThat(stored.folders()).isEmpty();

        refused = name -> name.endsWith("manifest");
        inBackground(1, command -> command.create(KV, Optional.empty()));
        pass(20);
        assertThat(notices).anyMatch(text -> text.endsWith("--resume " + newest().id()));

        refused = _ -> false;
        changeRows(1);
        read.clear();
        on(process(2), () -> command(2).resume(newest().id()));
        assertThat(read.cardinality()).isZero();
        requireRowsOf(1);
    }

    @Test
    void aPartThatFailsIsCompletedFromItsLastReceipt() {
        load(15_000, 1);
        refused = name -> name.matches(".*/part-1(\\.[1-9])?");
        Manifest backup = on(process(1), () -> command(1).create(KV, Optional.empty()));

        assertThat(notices).anyMatch(text -> text.contains("was not saved"));
        assertThat(stored.files(backup.id())).hasSize(backup.files().size() + 2);
        requireRowsOf(1);
    }

    @Test
    void aRepeatedRestoreWritesOnlyWhatTheFirstHasLeft() {
        load(20_000, 1);
        Manifest backup = on(process(1), () -> command(1).create(KV, Optional.empty()));
        for (int victim = 1; victim <= 3; victim++) {
            String copy = "copy" + victim;
            SqlProcess first = process(1);
            boolean[] hasEnded = {false};
            writtenRows = 0;
            first.startThread(0, () -> restore(first, backup, copy), () -> hasEnded[0] = true);
            await(() -> writtenRows > rows / 2);
            int before = writtenRows;
            kill(victim);
            await(() -> hasEnded[0]);

            SqlProcess second = process(besides(victim));
            assertThat(on(second, () -> restore(second, backup, copy)))
                    .isLessThanOrEqualTo(victim == 1 ? rows - before : 0);
            revive(victim);
        }
    }

    @Test
    void aRestoreWritesToSeveralShardsAtOnceAndReplacesTheRowsOfAllSlices() {
        load(9_000, 1);
        Manifest full = on(process(1), () -> command(1).create(KV, Optional.empty()));
        changeRows(1);
        CapstanClient client = process(1).client();
        var job = new BackupJob(client, files, new Progress(0, _ -> {}));
        Manifest later = on(process(1), () -> job.run(KV, Optional.of(full), Optional.empty()));

        blockStarts.clear();
        assertThat(on(process(1), () -> restore(process(1), later, "copy"))).isEqualTo(rows);
        assertThat(blockStarts).isNotEqualTo(blockStarts.stream().sorted().toList());

        on(
                process(1),
                () ->
                        client.transact(tx -> {
                            for (int i = 1; i <= 50; i++)
                                tx.put(client.table("copy"), Bytes.ofLong(-i), Bytes.ofLong(i));
                            return true;
                        }));
        assertThat(on(process(1), () -> restore(process(1), full, "copy", true)))
                .isEqualTo(50 + rows / 500);
        assertThat(on(process(1), () -> restore(process(1), full, "copy", false))).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum", "multi_primary"})
    void aBackupHasTheRowAtWhichAShardBegins(String replication) {
        start(1);
        CapstanClient client = process(1).client();
        Manifest backup =
                on(
                        process(1),
                        () -> {
                            client.createTable(
                                    "kv",
                                    Map.of(
                                            "replication",
                                            replication,
                                            "conflict",
                                            "lww",
                                            "partitioning",
                                            "prefix",
                                            "shards",
                                            "2"));
                            client.table("kv").put(Bytes.ofLong(Long.MIN_VALUE), Bytes.ofLong(1));
                            return command(1).create(KV, Optional.empty());
                        });

        assertThat(backup.table("kv").orElseThrow().rows()).isEqualTo(1);
    }

    private long restore(SqlProcess process, Manifest backup, String name) {
        return restore(process, backup, name, false);
    }

    private long restore(SqlProcess process, Manifest backup, String name, boolean replace) {
        var options =
                new RestoreOptions(Map.of("kv", name), Optional.empty(), Optional.empty(), replace);
        RestoreJob job =
                RestoreJob.prepare(
                        process.client(),
                        files,
                        backup.tables(),
                        options,
                        new Progress(0, _ -> {}));
        job.useThreads(work -> process.startThread(0, work, () -> {}));
        return job.run();
    }
}
