package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.syntax.TableLockMode;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A rollback to a savepoint returns every lock of the transaction to what it was there.
class SavepointLocksTest extends SimulatedSqlCases {
    private static final List<String> ROW_MODES =
            List.of("key share", "share", "no key update", "update");

    private List<SqlConnection> sessions = List.of();

    @BeforeEach
    void createTables() {
        sessions = List.of(connect(1), connect(2));
        own(
                "create table t (id int primary key, n int)",
                "create table other (id int primary key)",
                "insert into t values (1, 0)");
    }

    private List<Long> own(String... statements) {
        return run(sessions.getFirst(), statements);
    }

    private String answer(SqlConnection session, String sql) {
        var sent = new SentStatement(session, sql);
        world.runUntil(sent::isAnswered, 5 * SECOND_NANOS);
        return sent.answer();
    }

    private boolean othersCan(String sql) {
        run(sessions.getLast(), "begin", "set local lock_timeout = 500");
        String answer = answer(sessions.getLast(), sql);
        run(sessions.getLast(), "rollback");
        assertThat(answer).isNotEqualTo("waits").isNotEqualTo("40001");
        return !answer.equals("55P03") && !answer.equals("[[0]]");
    }

    private static String lock(TableLockMode mode) {
        return "lock t in " + mode.name().replace('_', ' ') + " mode";
    }

    @ParameterizedTest
    @EnumSource
    void aTableLockReturnsToItsEarlierMode(TableLockMode earlier) {
        for (TableLockMode later :
                List.of(
                        TableLockMode.ROW_EXCLUSIVE,
                        TableLockMode.SHARE,
                        TableLockMode.ACCESS_EXCLUSIVE)) {
            own("begin", lock(earlier), "savepoint s", lock(later), "rollback to s");
            for (TableLockMode asked : TableLockMode.values())
                assertThat(othersCan(lock(asked) + " nowait"))
                        .as("%s beside %s after %s", asked, earlier, later)
                        .isEqualTo(!asked.conflictsWith(earlier));
            own("commit");
        }
    }

    @Test
    void aRowLockReturnsToItsEarlierMode() {
        for (int earlier = 0; earlier < ROW_MODES.size(); earlier++)
            for (String later : ROW_MODES) {
                own(
                        "begin",
                        "select id from t for " + ROW_MODES.get(earlier),
                        "savepoint s",
                        "select id from t for " + later,
                        "rollback to s");
                for (int asked = 0; asked < ROW_MODES.size(); asked++)
                    assertThat(
                                    othersCan(
                                            "select id from t for "
                                                    + ROW_MODES.get(asked)
                                                    + " nowait"))
                            .as(
                                    "%s beside %s after %s",
                                    ROW_MODES.get(asked), ROW_MODES.get(earlier), later)
                            .isEqualTo(earlier + asked <= 2);
                own("commit");
            }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    select 1 from pg_advisory_xact_lock(7)          | select pg_try_advisory_xact_lock(7)::int
                    select pg_try_advisory_xact_lock_shared(7)::int | select pg_try_advisory_xact_lock(7)::int
                    select id from t for key share                  | delete from t
                    update t set n = 1                              | select id from t for share
                    update t set n = 1                              | lock t in share mode
                    select count(*) from t                          | truncate t
                    lock t                                          | update t set n = 2
                    alter table t add check (n < 5)                 | update t set n = 2
                    create index on t (n)                           | alter table t add w int
                    truncate t                                      | select count(*) from t
                    """)
    void whatWasLockedAfterASavepointIsFreeOnceThatPartFails(String locking, String probe) {
        for (String isolation : List.of("read committed", "repeatable read", "serializable"))
            for (String first :
                    List.of(
                            "set local work_mem = 64",
                            "lock other",
                            "create table fresh (n int)")) {
                // Above READ COMMITTED, a schema change keeps all others waiting.
                if (first.startsWith("create")
                        && !isolation.equals("read committed")
                        && probe.matches("(alter|truncate).*")) continue;
                own("begin isolation level " + isolation, first, "savepoint s", locking);
                assertThat(othersCan(probe)).as("before the error").isFalse();
                assertThat(answer(sessions.getFirst(), "select 1 / 0")).isEqualTo("22012");
                assertThat(othersCan(probe)).as("%s after %s", isolation, first).isTrue();
                own("rollback to s", "update t set n = n + 1");
                // A table that another session has fenced since the snapshot is a conflict.
                boolean mayConflict =
                        !isolation.equals("read committed") && probe.matches("(lock|truncate).*");
                assertThat(answer(sessions.getFirst(), "commit"))
                        .as("%s after %s", isolation, first)
                        .isIn("0", mayConflict ? "40001" : "0");
                own("delete from t", "insert into t values (1, 0)", "drop table if exists fresh");
            }
    }

    @Test
    void anExceptionBlockReleasesTheLocksOfItsTransactionOnly() {
        own(
                "begin",
                "do $$ begin perform pg_advisory_xact_lock(1), pg_advisory_lock(2); lock t; raise 'no'; exception when others then null; end $$");
        assertThat(othersCan("select pg_try_advisory_xact_lock(1)::int")).isTrue();
        assertThat(othersCan("update t set n = 2")).isTrue();
        assertThat(othersCan("select pg_try_advisory_xact_lock(2)::int")).isFalse();
    }

    @Test
    void anAdvisoryLockBecomesSharedAgain() {
        own(
                "begin",
                "select 1 from pg_advisory_xact_lock_shared(1)",
                "savepoint s",
                "select 1 from pg_advisory_xact_lock(1)",
                "rollback to s");
        assertThat(othersCan("select pg_try_advisory_xact_lock_shared(1)::int")).isTrue();
        assertThat(othersCan("select pg_try_advisory_xact_lock(1)::int")).isFalse();
        own("update t set n = 1", "commit");
    }

    @Test
    void aWriterKeepsItsTableLockWhenAStrongerOneEnds() {
        own(
                "begin",
                "update t set n = 1",
                "savepoint s",
                "alter table t add check (n < 5)",
                "rollback to s");
        assertThat(othersCan("insert into t values (2, 9)")).isTrue();
        assertThat(othersCan("lock t in share mode")).isFalse();
        assertThat(own("commit", "select n from t")).containsExactly(1L);
    }

    @Test
    void aSavepointFixesNoSnapshotAndItsRollbackKeepsOne() {
        own("begin isolation level repeatable read", "savepoint s");
        run(sessions.getLast(), "update t set n = 1");
        assertThat(
                        own(
                                "lock t in share mode",
                                "select n from t",
                                "rollback to s",
                                "select n from t"))
                .containsExactly(1L);
        run(sessions.getLast(), "update t set n = 2");
        assertThat(own("select n from t")).containsExactly(1L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    alter sequence numbered_id_seq restart 100 | insert into numbered (n) values (2)
                    create table fresh (n int)                 | create table later (n int)
                    """)
    void othersMayChangeWhatAnUndoneSchemaChangeHadLocked(String undone, String change) {
        own("create table numbered (id serial, n int)", "insert into numbered (n) values (1)");
        own(
                "begin isolation level serializable",
                "update t set n = 1",
                "savepoint s",
                undone,
                "rollback to s");
        run(sessions.getLast(), change);
        assertThat(own("commit", "select n from t")).containsExactly(1L);
    }

    @Test
    void aDeadlockBehindASavepointIsAnOrdinaryError() {
        own("begin", "update t set n = 1");
        run(sessions.getLast(), "begin", "savepoint s", "truncate other");
        var victim = new SentStatement(sessions.getLast(), "update t set n = 2");
        pass(1);
        var other = new SentStatement(sessions.getFirst(), "create index on t (n)");
        pass(10);
        assertThat(List.of(victim.answer(), other.answer()))
                .containsExactlyInAnyOrder("40P01", "0");
    }

    @Test
    void aFenceThatWasUndoneLeavesTheSnapshotAlone() {
        own(
                "begin isolation level repeatable read",
                "savepoint s",
                "select count(*) from t",
                "create index on t (n)",
                "rollback to s");
        run(sessions.getLast(), "insert into t values (7, 7)");
        assertThat(own("update t set n = 1 where id = 1", "commit", "select n from t order by id"))
                .containsExactly(1L, 7L);
    }

    @Test
    void aSavepointOutlastsTheRepetitionOfItsFirstStatement() {
        run(sessions.getLast(), "begin", "insert into other values (1)");
        own("begin", "savepoint s");
        var change =
                new SentStatement(
                        sessions.getFirst(),
                        "do $$ begin alter table t add check (n < 9); alter table other add check (id < 9); end $$");
        pass(1);
        run(sessions.getLast(), "commit");
        world.runUntil(change::isAnswered, 30 * SECOND_NANOS);
        assertThat(own("rollback to s", "update t set n = 20", "commit", "select n from t"))
                .containsExactly(20L);
    }
}
