package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.ProgramOutput;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.table.write.BuildHeartbeat;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Index builds on six nodes, for a table whose six shards are spread over them.
@Tag("slow")
class DistributedBuildsTest extends SimulatedSqlCases {
    private static final int ROWS = 600;
    private static final String FOREIGN_KEY = "foreign key (n) references parent";
    private static final String CHECK = "check (n > 0)";
    private static final String VALIDATE = "alter table t validate constraint k";
    private static final String VALIDATED_ROWS =
            "select blocks_done from pg_stat_progress_create_index where blocks_done > 0";

    private final List<SqlConnection> sessions = new ArrayList<>();
    private SqlConnection first;
    private SqlConnection second;
    private Runnable afterCatalogChange = () -> {};
    private long writtenEntries;

    /// By programs at the shards.
    private long examinedRows;

    @Override
    int places() {
        return 6;
    }

    @Override
    void sentBySql(NodeOperation operation) {
        if (operation instanceof CommitRequest commit
                && commit.tables().stream()
                        .flatMap(part -> part.rows().writes().stream())
                        .anyMatch(write -> write.key().startsWith(StorageKeys.CATALOG_ENTRIES)))
            afterCatalogChange.run();
    }

    @Override
    void answered(NodeOperation operation, Result result) {
        if (operation instanceof Command.EvaluatedWrite block)
            writtenEntries += block.mutations().size();
        if (result instanceof TransactionResult.PartRead part && !part.output().isEmpty())
            examinedRows += ProgramOutput.examinedRows(part.output());
    }

    @BeforeEach
    void growAndFill() {
        for (int place = 4; place <= places(); place++) world.startNode(place, "n" + place);
        pass(5);
        for (int place = 1; place <= places(); place++) sessions.add(connectAgain(place, 1));
        sessions.forEach(this::meetPeers);
        first = sessions.get(0);
        second = sessions.get(1);
        set(Map.of("balancing", "on", "balance.delay", "2s"));
        run(
                first,
                "create table t (id int primary key, n int, s text)",
                "insert into t select i, i * 7 % 601, 'v' || i from generate_series(1, 600) i",
                "alter table t split at select generate_series(100, 500, 100)",
                "analyze t");
        pass(15);
    }

    private void meetPeers(SqlConnection own) {
        own.process()
                .usePeers(() ->
                        sessions.stream()
                                .filter(other -> !other.equals(own))
                                .map(SqlConnection::process)
                                .toList());
        own.process().listAllSessions();
        run(own, "set capstan.distributed_build_rows = 100");
    }

    @Test
    void otherNodesReadAllRowsAndShareThem() {
        run(first, "create index i on t (n)");

        assertThat(builtRows()).isEqualTo(ROWS);
        assertThat(sessions).allMatch(each -> each.process().builtRows() < ROWS / 3 + 10);
        assertComplete(first);
    }

    /// A node's work is the entries that it computes, and those that it stores.
    @Test
    void theSessionsNodeDoesUnderAThirdOfTheWork() {
        set(Map.of("balancing", "off"));
        List<ShardDescriptor> shards = on(first.process(), () -> first.process().client().shards());
        // The index goes into the last shard.
        ShardDescriptor last =
                shards.stream()
                        .max(Comparator.comparing(shard -> shard.range().from()))
                        .orElseThrow();
        for (int place = 1; place <= places(); place++) {
            NodeId node = world.node(place).id();

            long builtBefore = builtRows();
            writtenEntries = 0;

            run(sessions.get(place - 1), "create index on t (n)");

            long computed = ROWS - (builtRows() - builtBefore);
            long stored =
                    last.holders().stream().filter(its -> its.node().equals(node)).count() * ROWS;
            assertThat(computed).isZero();
            assertThat(computed + stored)
                    .isLessThan((ROWS + writtenEntries * last.holders().size()) / 3);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 150", "1, 900", "1, 1500", "2, 300", "3, 500", "4, 800", "5, 1100", "6, 1600"})
    void killingAnyNodeCostsAtMostATenthOfTheProgress(int victim, int doneRows) {
        run(first, "alter database capstan set capstan.distributed_build_rows = 100");
        SqlConnection user = sessions.get(victim == 2 ? 2 : 1);
        watchBuilds();
        var _ = start(first, "create index concurrently i on t (n)");
        world.runUntil(() -> builtRows() > doneRows, 60 * SECOND_NANOS);
        long shown = progress(user);
        assertThat(shown).isGreaterThan(doneRows * 8L / 10);
        long done = builtRows();

        sessions.get(victim - 1).process().kill(true);

        List<Long> later = new ArrayList<>();
        for (int left = 3_000; left > 0 && !isValid(user); left--) {
            later.add(progress(user));
            world.runFor(SECOND_NANOS / (later.getLast() == 0 ? 2 : 5));
        }
        assertThat(later)
                .filteredOn(rows -> rows > 0)
                .isNotEmpty()
                .allMatch(rows -> rows >= shown * 0.9);
        assertThat(builtRows() - 3 * ROWS).isLessThanOrEqualTo(done / 10);
        assertThat(writtenEntries - ROWS).isLessThanOrEqualTo(done / 10);
        assertComplete(user);
    }

    /// The rows of all passes so far, as the view shows them; 0 without a scan.
    private long progress(SqlConnection user) {
        return run(
                        user,
                        """
                        select coalesce(max(blocks_done + 600 * case phase
                            when 'building index: scanning table' then 0
                            when 'index validation: scanning index' then 1
                            when 'index validation: scanning table' then 2 end), 0)
                        from pg_stat_progress_create_index\
                        """)
                .getFirst();
    }

    private boolean isValid(SqlConnection user) {
        return run(user, "select count(*) from pg_index where not indisvalid").equals(List.of(0L));
    }

    private void watchBuilds() {
        writtenEntries = 0;
        for (SqlConnection session : sessions) {
            SqlProcess process = session.process();
            process.startThread(
                    0,
                    () -> {
                        while (process.isAlive()) {
                            process.sleep(5_000);
                            process.continueIndexBuilds(BuildHeartbeat.MAX_SILENCE);
                        }
                    },
                    () -> {});
        }
    }

    @Test
    void aNodeCompletesTheReindexOfADeadSessionWhateverTheDatabasesSettings() {
        run(
                first,
                "create index i on t (n)",
                "alter database capstan set default_transaction_read_only = on",
                "alter database capstan set statement_timeout = 10");
        watchBuilds();
        killFirstDuring("reindex index concurrently i", 2 * ROWS);

        pass(90);

        assertComplete(second);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 10_000})
    void writesWithoutLocksBesideTheRepairOfAUniqueIndexLeaveNoOldEntry(int distributedRows) {
        run(first, "set capstan.distributed_build_rows = " + distributedRows);
        SqlConnection early =
                on(
                        first.process(),
                        () -> new SqlConnection(first.process(), "capstan", 7, false, _ -> {}));
        run(early, "begin", "update t set n = n + 1000");
        List<String> outcome = start(first, "create unique index concurrently i on t (n)");
        pass(5);
        run(early, "commit");
        for (int row = 0; outcome.isEmpty() && row < ROWS; row++)
            // A conflict makes a session take locks for a while, so they take turns.
            run(
                    sessions.get(1 + row % 5),
                    "update t set n = -id where id = " + (1 + row * 37 % ROWS));
        world.runUntil(() -> !outcome.isEmpty(), 60 * SECOND_NANOS);

        assertThat(outcome).containsExactly("done");
        assertThat(rows(first, "check table t")).isEmpty();
    }

    @Test
    void noNodeContinuesABuildThatWasCancelledOrHasMetADuplicate() {
        watchBuilds();
        List<String> outcome = start(first, "create index concurrently i on t (n)");
        world.runUntil(() -> builtRows() > ROWS / 4, 60 * SECOND_NANOS);
        first.cancel();
        world.runUntil(() -> !outcome.isEmpty(), 5 * SECOND_NANOS);
        assertThatThrownBy(() -> run(second, "create unique index concurrently u on t ((n / 2))"))
                .hasMessageContaining("could not create unique index");
        pass(45);
        long before = builtRows();

        pass(60);

        assertThat(builtRows()).isEqualTo(before);
        assertThat(run(second, "select count(*) from pg_index where not indisvalid"))
                .containsExactly(2L);
    }

    @Test
    void aNodeThatHasRestartedFindsAnAbandonedBuild() {
        killFirstDuring("create index concurrently i on t (n)", ROWS / 2);
        pass(60);
        SqlProcess restarted = connectAgain(1, 2).process();

        on(
                restarted,
                () -> {
                    restarted.removeUnusedStorage(SqlNodes.CLEANER_LIMIT);
                    restarted.continueIndexBuilds(BuildHeartbeat.MAX_SILENCE);
                    return true;
                });

        assertComplete(second);
    }

    @ParameterizedTest
    @ValueSource(strings = {"partitioning = 'hash', shards = 4", "partitioning = 'directory'"})
    void otherNodesBuildTheIndexesOfHashedAndDirectoryTables(String policy) {
        run(
                first,
                "create table p (tenant int, id int, n int, primary key (tenant, id)) with ("
                        + policy
                        + ")",
                "insert into p select i % 5, i, -i from generate_series(1, 150) i",
                "analyze p");
        if (policy.contains("directory")) run(first, "alter table p split at values (1), (3)");

        run(first, "alter table p add unique (tenant, n)", "alter table p add unique (n)");
        assertThat(builtRows()).isEqualTo(4 * 150);
        run(first, "create unique index concurrently on p (tenant, (n * 2))");

        assertThat(builtRows()).isEqualTo(7 * 150);
        assertThat(rows(first, "check table p")).isEmpty();
        assertThatThrownBy(() -> run(first, "create unique index on p ((n % 149))"))
                .hasMessageContaining("could not create unique index");
    }

    @Test
    void otherNodesValidateAForeignKey() {
        run(
                first,
                "create table parent (id int primary key, code text unique)",
                "insert into parent select i, 'v' || i from generate_series(1, 600) i",
                "update t set n = null where id = 5");
        List<String> outcome = start(first, "alter table t add foreign key (n) references parent");
        world.runUntil(() -> builtRows() > 5 * ROWS / 2, 60 * SECOND_NANOS);
        assertThat(
                        rows(
                                second,
                                "select command, phase, blocks_done > 0 from pg_stat_progress_create_index"))
                .containsExactly(
                        List.of("ALTER TABLE", "constraint validation: scanning table", "true"));
        world.runUntil(() -> !outcome.isEmpty(), 60 * SECOND_NANOS);
        assertThat(outcome).containsExactly("done");
        // Two passes fill the hidden indexes.
        assertThat(builtRows()).isEqualTo(3 * ROWS);

        run(
                first,
                "update t set s = 'none' where id = 433",
                "alter table t add constraint k foreign key (s) references parent (code) not valid");
        assertThatThrownBy(() -> run(first, "alter table t validate constraint k"))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error ->
                                assertThat(error.detail())
                                        .isEqualTo(
                                                "Key (s)=(none) is not present in table \"parent\"."));
        run(first, "update t set s = 'v1' where id = 433", "alter table t validate constraint k");
        assertThat(keys()).noneMatch(DistributedBuildsTest::isBuildRecord);
        assertThat(rows(first, "check table parent")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {FOREIGN_KEY, CHECK})
    void aValidationContinuesAfterTheDeathOfItsSession(String constraint) {
        addUnvalidated(constraint);
        long before = builtRows();
        killFirstDuring(VALIDATE, (int) before + 2 * ROWS / 3);
        run(second, "update t set n = 5 where id in (1, 600)", "insert into t values (0, 5)");

        List<String> outcome = start(second, VALIDATE);

        List<Long> shown = new ArrayList<>();
        while (outcome.isEmpty()) shown.addAll(run(sessions.get(2), VALIDATED_ROWS));
        assertThat(outcome).containsExactly("done");
        assertThat(shown).isNotEmpty().allMatch(rows -> rows > ROWS / 2);
        assertThat(builtRows() - before).isBetween((long) ROWS, ROWS + ROWS / 10L);
        assertThat(run(second, "select count(*) from pg_constraint where not convalidated"))
                .containsExactly(0L);
        assertThat(keys()).noneMatch(DistributedBuildsTest::isBuildRecord);
    }

    @ParameterizedTest
    @ValueSource(strings = {VALIDATE, "alter table t add " + FOREIGN_KEY})
    void theDeathOfAnotherNodeCostsAValidationAtMostATenth(String statement) {
        killEachOtherNodeDuring(statement, ROWS / 2, ROWS / 10);
    }

    /// All shards test their rows at once.
    @Test
    void theDeathOfAnotherNodeCostsANewCheckAtMostOneShard() {
        killEachOtherNodeDuring("alter table t add check (n > 0)", 0, ROWS / 6);
    }

    /// One of the victims leads the catalog's shard, and so has the transaction's locks.
    private void killEachOtherNodeDuring(String statement, int doneRows, int repeatedRows) {
        addUnvalidated(FOREIGN_KEY);
        String anew = "add constraint k " + FOREIGN_KEY + " not valid";
        for (int victim = 0; victim < places(); victim++) {
            SqlConnection user = sessions.get((victim + 1) % places());
            run(user, "alter table t drop constraint k, " + anew);
            long before = builtRows() + examinedRows;
            LongSupplier checked = () -> builtRows() + examinedRows - before;
            List<String> outcome = start(user, statement);
            world.runUntil(() -> checked.getAsLong() > doneRows, 60 * SECOND_NANOS);
            assertThat(outcome).isEmpty();

            sessions.get(victim).process().kill(true);
            world.runUntil(() -> !outcome.isEmpty(), 120 * SECOND_NANOS);

            assertThat(outcome).containsExactly("done");
            assertThat(checked.getAsLong()).isLessThanOrEqualTo(ROWS + repeatedRows);
            pass(5);
            sessions.set(victim, connectAgain(victim + 1, 2));
            meetPeers(sessions.get(victim));
        }
    }

    /// Each story leaves a bad row among those that the first attempt has checked.
    @Test
    void aValidationBeginsAgainIfCheckedRowsMayHaveGoneBad() {
        addUnvalidated(FOREIGN_KEY);
        String unchecked = "set local session_replication_role = replica; ";
        String orphan = "update t set n = -1 where id = 1";
        String anew = "alter table t add constraint k " + FOREIGN_KEY + " not valid";
        String mendLast = "; update t set n = 5 where id = 600";
        for (String story :
                List.of(
                        "update t set id = 0 where id = 600",
                        unchecked + orphan + mendLast,
                        "savepoint s; update t set id = -5 where id = 600; rollback to s;"
                                + "update t set id = 0 where id = 600",
                        "set local capstan.staging_threshold = 20; update t set n = n;"
                                + "update t set id = 0 where id = 600",
                        unchecked + "delete from parent where id = 7" + mendLast,
                        "alter table t disable trigger all; "
                                + orphan
                                + "; alter table t enable trigger all"
                                + mendLast,
                        "alter table t drop constraint k; " + orphan + "; " + anew + mendLast,
                        unchecked + "truncate t; insert into t values (1, -1); ")) {
            runAll(
                    unchecked
                            + "delete from t where id in (0, 1, 600); insert into t values (1, 7), (600, -1);"
                            + "insert into parent values (7) on conflict do nothing");
            assertThatThrownBy(() -> run(first, VALIDATE)).hasMessageContaining("violates");
            assertThat(keys()).as(story).anyMatch(DistributedBuildsTest::isBuildRecord);

            runAll(story);

            assertThatThrownBy(() -> run(first, VALIDATE), story).hasMessageContaining("violates");
        }
        run(second, "drop table t", "vacuum");
        assertThat(keys()).noneMatch(DistributedBuildsTest::isBuildRecord);
    }

    @Test
    void writersWithoutChecksDoNotConflictOverTheProgress() {
        addUnvalidated(FOREIGN_KEY);
        run(first, "set session_replication_role = replica", "begin", "insert into t values (-1)");

        run(second, "set session_replication_role = replica", "insert into t values (-2)");
        run(first, "commit");

        assertThat(run(second, "select count(*) from t where id < 0")).containsExactly(2L);
    }

    @Test
    void aLargeWriteWithoutChecksHoldsUpNoOther() {
        addUnvalidated(FOREIGN_KEY);
        run(
                first,
                "set session_replication_role = replica",
                "set capstan.staging_threshold = 20",
                "begin",
                "insert into t select generate_series(1001, 1100)");

        run(
                second,
                "set session_replication_role = replica",
                "set statement_timeout = '5s'",
                "insert into t values (-1)");
        run(first, "commit");

        assertThat(run(second, "select count(*) from t")).containsExactly(ROWS + 101L);
    }

    @Test
    void twoWritersWithSnapshotsMayDiscardTheSameProgress() {
        run(first, "update t set n = -1 where id = 600");
        addUnvalidated(FOREIGN_KEY);
        assertThatThrownBy(() -> run(first, VALIDATE)).hasMessageContaining("violates");
        assertThat(keys()).anyMatch(DistributedBuildsTest::isBuildRecord);
        run(first, "begin isolation level repeatable read", "update t set id = -1 where id = 1");
        run(second, "begin isolation level repeatable read", "update t set id = -2 where id = 2");

        run(first, "commit");
        run(second, "commit");

        assertThat(keys()).noneMatch(DistributedBuildsTest::isBuildRecord);
    }

    @Test
    void aCheckFindsItsRowAndTakesTheSettingsOfItsSession() {
        run(
                first,
                "alter table t add constraint k check (n <> 77) not valid",
                "set app.bad = 'v433'",
                "alter table t add constraint own check (s <> current_setting('app.bad', true)) not valid");

        for (String name : List.of("k", "own"))
            assertThatThrownBy(() -> run(first, "alter table t validate constraint " + name))
                    .hasMessage(
                            "check constraint \"%s\" of relation \"t\" is violated by some row",
                            name);
    }

    private void addUnvalidated(String constraint) {
        run(
                first,
                "create table parent (id int primary key)",
                "insert into parent select generate_series(1, 600)",
                "alter table t add constraint k " + constraint + " not valid");
    }

    /// In one transaction.
    private void runAll(String statements) {
        run(second, ("begin;" + statements + ";commit").split(";[; ]*", -1));
    }

    @Test
    void aForeignKeyIsValidatedAgainstTheRowsOfItsTransaction() {
        run(
                first,
                "create table parent (id int primary key)",
                "insert into parent select generate_series(1, 600)",
                "begin",
                "delete from parent where id = 77");
        assertThatThrownBy(() -> run(first, "alter table t add foreign key (n) references parent"))
                .hasMessageContaining("violates foreign key");

        run(
                first,
                "rollback",
                "begin",
                "create table later (id int primary key)",
                "insert into later table parent",
                "alter table t add foreign key (n) references later",
                "commit",
                "alter table t add foreign key (id) references t");

        assertThat(rows(first, "check table t")).isEmpty();
    }

    @Test
    void theValidationOfACheckShowsItsProgress() {
        List<String> outcome = start(first, "alter table t add check (n > 0)");
        String query = "select coalesce(max(blocks_done), 0) from pg_stat_progress_create_index";
        long most = 0;
        while (outcome.isEmpty()) most = Math.max(most, run(second, query).getFirst());

        assertThat(most).isBetween(ROWS / 2L, (long) ROWS);
    }

    @Test
    void allKindsOfIndexesMatchTheirRows() {
        run(
                first,
                "create type mood as enum ('b', 'a')",
                "alter table t add m mood default 'a'",
                "set capstan.chunk_threshold = 1",
                "update t set s = repeat('large', 400) || id where id % 100 = 0",
                "create index i on t (m, lower(s) desc) where n > 5",
                "create index concurrently g on t using gin ((array[n, id]))",
                "alter table t add unique (s)",
                "reindex table t");

        assertThat(builtRows()).isGreaterThan(8 * ROWS);
        assertComplete(first);
    }

    @Test
    void aDuplicateInAnotherShardIsFound() {
        run(first, "update t set n = 7 where id = 599");

        for (String how : List.of("", "concurrently"))
            assertThatThrownBy(() -> run(first, "create unique index " + how + " i on t (n)"))
                    .isInstanceOfSatisfying(
                            SqlException.class,
                            error -> {
                                assertThat(error).hasMessage("could not create unique index \"i\"");
                                assertThat(error.state()).isEqualTo(SqlState.UNIQUE_VIOLATION);
                                assertThat(error.detail()).isEqualTo("Key (n)=(7) is duplicated.");
                            });
        run(first, "delete from t where id = 1", "reindex index concurrently i", "vacuum");
        assertComplete(first);
    }

    @Test
    void aTransactionsOwnRowsAreIndexed() {
        run(first, "begin", "insert into t values (0, 0)", "create index i on t (n)", "commit");

        assertComplete(first);
    }

    @Test
    void theDeathOfAWorkerCostsLessThanATenth() {
        List<String> outcome = start(first, "create index concurrently i on t (n)");
        world.runUntil(() -> builtRows() > ROWS / 2, 60 * SECOND_NANOS);

        second.process().kill(true);
        world.runUntil(() -> !outcome.isEmpty(), 120 * SECOND_NANOS);

        assertThat(outcome).containsExactly("done");
        assertThat(builtRows()).isLessThanOrEqualTo(3 * ROWS + ROWS / 10);
        assertComplete(first);
    }

    @ParameterizedTest
    @ValueSource(ints = {ROWS / 2, 3 * ROWS / 2, 5 * ROWS / 2})
    void reindexContinuesAfterTheDeathOfTheSessionsNode(int doneRows) {
        killFirstDuring("create index concurrently i on t (n)", doneRows);
        run(second, "update t set n = -n where id in (1, 600)");

        run(second, "reindex index concurrently i");

        assertThat(builtRows()).isLessThanOrEqualTo(3 * ROWS + ROWS / 10);
        assertComplete(second);
    }

    @Test
    void reindexContinuesAnEarlierReindex() {
        run(first, "create index i on t (n)");
        killFirstDuring("reindex index concurrently i", 3 * ROWS);

        run(second, "reindex index concurrently i");

        assertThat(builtRows()).isLessThanOrEqualTo(4 * ROWS + ROWS / 10);
        assertComplete(second);
    }

    @Test
    void checksBeginAgainIfWritersHaveLeftTheIndexAlone() {
        killFirstDuring("create index concurrently i on t (n)", 5 * ROWS / 2);
        SqlConnection third = sessions.get(2);
        afterCatalogChange = third::cancel;
        assertThatThrownBy(() -> run(third, "drop index concurrently i"))
                .hasMessageContaining("canceling");
        run(second, "update t set n = -n where id % 50 = 1");

        run(second, "reindex index concurrently i");

        assertComplete(second);
    }

    @Test
    void noTaskThatWasGivenUpWritesAfterTheBuild() {
        first.process().breakBuildCalls(1);

        run(first, "create index i on t (n)", "delete from t");
        pass(45);

        assertComplete(first);
    }

    @Test
    void aCancelledBuildLeavesNothingOnceItsIndexIsDropped() {
        run(first, "vacuum");
        long before = storedRows();
        List<String> outcome = start(first, "create index concurrently i on t (n)");
        world.runUntil(() -> builtRows() > ROWS / 2, 60 * SECOND_NANOS);
        first.cancel();
        world.runUntil(() -> !outcome.isEmpty(), SECOND_NANOS);
        assertThat(outcome).containsExactly("57014");
        assertThat(storedRows()).isGreaterThan(before + ROWS / 2);

        run(second, "drop index i", "vacuum");

        assertThat(storedRows()).isEqualTo(before);
    }

    @Test
    void aLargeIndexIsSplitAndSpreadBeforeItIsFilled() {
        set(Map.of("splitting", "on", "split.size", "1MiB"));
        List<String> outcome = start(first, "create index i on t ((repeat(md5(s), 100)))");

        world.runUntil(() -> first.process().sentBuildTasks() > 0, 60 * SECOND_NANOS);

        List<ShardDescriptor> shards =
                on(second.process(), () -> second.process().client().shards());
        int index =
                shards.stream()
                        .map(shard -> shard.range().from())
                        .filter(from -> from.length() > 100)
                        .findFirst()
                        .orElseThrow()
                        .intAt(0);
        List<ShardDescriptor> ofIndex =
                shards.stream()
                        .filter(shard -> shard.range().from().startsWith(StorageKeys.prefix(index)))
                        .toList();
        assertThat(ofIndex).hasSize(4);
        assertThat(
                        ofIndex.stream()
                                .flatMap(shard -> shard.holders().stream())
                                .map(each -> each.node())
                                .distinct())
                .hasSizeGreaterThan(3);
        world.runUntil(() -> !outcome.isEmpty(), 60 * SECOND_NANOS);
        assertComplete(first);
    }

    @Test
    void aNodeRefusesATaskThatNoSessionHasSent() {
        killFirstDuring("create index concurrently i on t (n)", ROWS / 2);
        Bytes sent = first.process().lastBuildTask();
        int ownerAt = 3 + "capstan".length();
        byte[] forged = sent.toArray();
        forged[ownerAt] ^= 1;
        SqlProcess worker = second.process();

        assertThat(on(worker, () -> worker.runBuildTask(Bytes.wrap(forged)))).isEmpty();
        assertThat(on(worker, () -> worker.runBuildTask(sent))).isPresent();
    }

    @Test
    void aRewriteKeepsTheShardsOfItsTable() {
        set(Map.of("splitting", "on"));

        run(first, "alter table t alter n type numeric");

        assertThat(rows(first, "show ranges from table t")).hasSize(6);
    }

    private void killFirstDuring(String statement, int doneRows) {
        var _ = start(first, statement);
        world.runUntil(() -> builtRows() > doneRows, 60 * SECOND_NANOS);
        first.process().kill(true);
        pass(5);
    }

    private List<String> start(SqlConnection session, String statement) {
        List<String> outcome = new ArrayList<>();
        session.process()
                .startThread(
                        0,
                        () -> {
                            try {
                                session.execute(statement);
                                outcome.add("done");
                            } catch (SqlException failure) {
                                outcome.add(failure.code());
                            }
                        },
                        () -> {});
        return outcome;
    }

    private void assertComplete(SqlConnection session) {
        assertThat(run(session, "select count(*) from pg_index where not indisvalid"))
                .containsExactly(0L);
        assertThat(run(session, "select count(*) from pg_indexes where indexname = 'i'"))
                .containsExactly(1L);
        assertThat(rows(session, "check table t")).isEmpty();
        assertThat(keys()).noneMatch(DistributedBuildsTest::isBuildRecord);
    }

    private static boolean isBuildRecord(Bytes key) {
        return key.startsWith(StorageKeys.indexBuild(0).slice(0, StorageKeys.PREFIX_BYTES + 1));
    }

    private long storedRows() {
        return keys().stream().filter(key -> key.intAt(0) != 0 || isBuildRecord(key)).count();
    }

    private List<Bytes> keys() {
        SqlProcess process =
                sessions.reversed().stream()
                        .map(SqlConnection::process)
                        .filter(SqlProcess::isAlive)
                        .findFirst()
                        .orElseThrow();
        CapstanClient client = process.client();
        return on(
                        process,
                        () ->
                                client.transact(
                                        TransactionOptions.READ_ONLY.asLinearizable(),
                                        tx ->
                                                tx.scanPrefix(
                                                        client.table("sql.capstan"), Bytes.EMPTY)))
                .stream()
                .filter(row -> !VersionCopy.isCopy(row.key(), row.value()))
                .map(Row::key)
                .toList();
    }

    private List<List<String>> rows(SqlConnection session, String query) {
        return on(session.process(), () -> session.execute(query)).rows();
    }

    private long builtRows() {
        return sessions.stream().mapToLong(each -> each.process().builtRows()).sum();
    }

    private void set(Map<String, String> settings) {
        on(
                first.process(),
                () -> {
                    new ClusterJobs(first.process().client()).set(new TreeMap<>(settings));
                    return true;
                });
        pass(2);
    }
}
