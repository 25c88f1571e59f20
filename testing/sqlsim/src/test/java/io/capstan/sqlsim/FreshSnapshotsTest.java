package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.TransactionQuery;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What fresh snapshots cost. The workload `sql-fresh` checks that they are fresh.
class FreshSnapshotsTest extends SimulatedSqlCases {
    private static final String SPLIT = "alter table t split at values (500)";
    private static final String[] REPEATABLE_READ = {
        "begin isolation level repeatable read", "select from t where id = 1", "commit"
    };

    private SqlConnection app;
    private final Set<ShardId> askedShards = new TreeSet<>();
    private int rounds;

    @BeforeEach
    void fillTable() {
        app = connect(1);
        run(
                app,
                "create table t (id int primary key, n int)",
                "insert into t select i, 1 from generate_series(1, 1000) i");
    }

    @Override
    void sentBySql(NodeOperation operation) {
        if (operation instanceof TransactionQuery.FindFreshTime(List<String> tables)
                && !tables.isEmpty()) rounds++;
    }

    @Override
    void asked(ShardId shard) {
        if (!shard.equals(ShardId.SYSTEM)) askedShards.add(shard);
    }

    private int roundsOf(String... statements) {
        rounds = 0;
        run(app, statements);
        return rounds;
    }

    @Test
    void aDatabaseOfOneShardAsksNoLeaders() {
        assertThat(roundsOf("select id from t", "update t set n = 2")).isZero();
        assertThat(roundsOf(REPEATABLE_READ)).isZero();
    }

    @Test
    void afterASplitOnlyLongStatementsAndHigherLevelsAsk() {
        run(app, SPLIT);
        pass(3);
        assertThat(
                        roundsOf(
                                "select n from t where id = 900",
                                "select n from t where id between 510 and 530",
                                "begin",
                                "update t set n = 2 where id in (1, 900)",
                                "commit"))
                .isZero();
        assertThat(roundsOf("select id from t")).isOne();
        assertThat(roundsOf(REPEATABLE_READ)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withMoreShardsThanNodesNoUnreadShardIsAsked(boolean isNodeDown) {
        run(app, "alter table t split at select generate_series(100, 900, 100)");
        if (isNodeDown) world.node(3).switchOff();
        pass(15);
        run(app, REPEATABLE_READ);
        askedShards.clear();
        long startNanos = world.now();
        assertThat(roundsOf(REPEATABLE_READ)).isOne();
        assertThat(askedShards).hasSize(1);
        assertThat(world.now() - startNanos).isLessThan(SECOND_NANOS / 10);
    }

    @Test
    void aNodeThatSendsButReceivesNothingHoldsUpNoRound() {
        run(app, "alter table t split at select generate_series(100, 900, 100)");
        run(app, REPEATABLE_READ);
        for (int other = 1; other < 3; other++) world.network().cut(other, 3, FaultKind.PARTITION);
        for (int i = 0; i < 15; i++) {
            pass(1);
            if (i > 10) run(app, REPEATABLE_READ);
        }
        long startNanos = world.now();
        run(app, REPEATABLE_READ);
        assertThat(world.now() - startNanos).isLessThan(SECOND_NANOS / 10);
    }

    @Test
    void aNodeThatHasJustStoppedAnsweringSendsNoRoundToTheShards() {
        run(app, "alter table t split at select generate_series(100, 900, 100)");
        pass(5);
        run(app, REPEATABLE_READ);
        for (int other = 1; other < 3; other++) world.network().cut(other, 3, FaultKind.PARTITION);
        askedShards.clear();
        for (long startNanos = world.now(); world.now() - startNanos < 4 * SECOND_NANOS; pass(1))
            run(app, REPEATABLE_READ);
        assertThat(askedShards).hasSizeLessThan(3);
    }

    @Test
    void anAbsentNodeThatCouldDecideACommitAloneIsNotLeftOut() {
        run(app, "alter table t split at select generate_series(100, 900, 100)");
        on(
                app.process(),
                () -> {
                    app.process()
                            .client()
                            .createTable("alone", Map.of("replicas", "1", "shards", "6"));
                    return true;
                });
        world.node(3).switchOff();
        pass(15);
        askedShards.clear();
        run(app, REPEATABLE_READ);
        assertThat(askedShards).hasSizeGreaterThan(9);
    }

    @Test
    void anExportedSnapshotIsSettled() {
        run(app, SPLIT);

        assertThat(roundsOf("do $$declare id text = pg_export_snapshot(); begin end$$")).isOne();
    }

    @Test
    void aProcedureThatHasCommittedAsksBeforeReadsThatCannotStartAgain() {
        run(app, SPLIT);

        assertThat(
                        roundsOf(
                                """
                                do $$begin commit; execute 'explain analyze select from t where id = 900'; end$$\
                                """))
                .isOne();
    }

    @Test
    void aProcedureThatHasCommittedOpensACursorAfterAnotherSessionsSchemaChange() {
        SqlConnection other = connect(2);
        other.process()
                .startThread(
                        0,
                        () -> {
                            other.process().sleep(500);
                            other.execute("create table unrelated (id int primary key)");
                        },
                        () -> {});

        run(
                app,
                """
                do $$declare c cursor for select n from t; slept text;
                begin commit; slept = pg_sleep(2); open c; end$$\
                """);
    }

    @Test
    void aRowThatIsComputedAheadStillFailsItsStatement() {
        run(app, SPLIT);
        assertThatThrownBy(() -> run(app, "select 1 / (id - 3) from t where id < 9"))
                .hasMessage("division by zero");
    }

    @Test
    void aTimeoutWhileALeaderIsMissingPassesABlockWithHandlers() {
        run(app, "create table alone (id int primary key) with (replicas = 1, shards = 6)");
        world.node(3).switchOff();
        pass(3);
        String block =
                """
                do $$begin perform from alone where id in (1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12);
                exception when division_by_zero then null; end$$\
                """;

        assertThatThrownBy(() -> run(app, "set statement_timeout = 200", block))
                .hasMessageContaining("statement timeout");
        assertThat(run(app, "select n from t where id = 1")).containsExactly(1L);
    }

    @Test
    void aShardWithoutALeaderFailsNoStatementThatDoesNotReadIt() {
        run(app, "create table alone (id int primary key) with (replicas = 1, shards = 6)");
        world.node(3).switchOff();
        pass(5);
        long startNanos = world.now();
        assertThat(roundsOf(REPEATABLE_READ)).isOne();
        assertThat(world.now() - startNanos).isBetween(SECOND_NANOS * 3 / 4, SECOND_NANOS);
        assertThat(run(app, "select sum(n) from t")).containsExactly(1000L);
    }

    @Test
    void aRepeatableReadTransactionCanCreateAndFillATableWithAPolicy() {
        assertThat(
                        run(
                                app,
                                "begin isolation level repeatable read",
                                "create table spread (id int primary key) with (shards = 3)",
                                "insert into spread values (7)",
                                "commit",
                                "table spread"))
                .containsExactly(7L);
    }
}
