package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.store.KvException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a comparison with PostgreSQL cannot show of routines: limits, repetitions and other
/// sessions.
class RoutineTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTable() {
        db.execute("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)");
    }

    @Test
    void aCancelRequestEndsALoopThatCatchesEverything() {
        db.client().cancelled = true;
        assertThat(
                        db.outcome(
                                "DO $$ BEGIN LOOP BEGIN LOOP END LOOP; EXCEPTION WHEN query_canceled OR OTHERS THEN NULL; END; END LOOP; END $$"))
                .isEqualTo("57014");
    }

    @Test
    void aTimeoutEndsARecursionThatCatchesItsOwnDepth() {
        db.execute(
                "CREATE FUNCTION f() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN f(); EXCEPTION WHEN OTHERS THEN RETURN f(); END $$");
        db.execute("SET statement_timeout = 100");
        assertThat(db.outcome("SELECT f()")).isEqualTo("57014");
        assertThat(db.rows("SELECT n FROM t")).containsExactly("0");
    }

    @Test
    void variablesCountAsTheStatementsMemory() {
        db.execute("SET capstan.statement_memory = '1MB'");
        assertThat(
                        db.outcome(
                                "DO $$ DECLARE s text := 'x'; BEGIN LOOP s := s || s; END LOOP; END $$"))
                .isEqualTo("53200");
        db.execute(
                "CREATE FUNCTION f() RETURNS SETOF int LANGUAGE plpgsql AS $$ BEGIN LOOP RETURN NEXT 1; END LOOP; END $$");
        assertThat(db.outcome("SELECT f()")).isEqualTo("53200");
    }

    @Test
    void aRepeatedStatementDoesNotRepeatItsNotices() {
        db.store()
                .beforeNextCommit(() -> {
                    throw new KvException(KvException.Kind.SERIALIZATION, "injected");
                });
        db.execute(
                "DO $$ BEGIN RAISE NOTICE 'a'; RAISE NOTICE 'a'; UPDATE t SET n = n + 1; END $$");
        assertThat(db.notices()).extracting(Notice::message).containsExactly("a", "a");
        assertThat(db.rows("SELECT n FROM t")).containsExactly("1");
    }

    @Test
    void aProcedureIsNotRepeatedAfterItsCommit() {
        db.store()
                .beforeNextCommit(() ->
                        db.store()
                                .beforeNextCommit(() -> {
                                    throw new KvException(
                                            KvException.Kind.SERIALIZATION, "injected");
                                }));
        assertThat(
                        db.outcome(
                                "DO $$ BEGIN UPDATE t SET n = n + 1; COMMIT; UPDATE t SET n = n + 10; END $$"))
                .isEqualTo("40001");
        assertThat(db.rows("SELECT n FROM t")).containsExactly("1");
    }

    @Test
    void aStatementOfAFunctionSeesWhatWasCommittedWhileItWaited() {
        TestDatabase other = db.connect();
        other.execute("BEGIN; UPDATE t SET n = 1; INSERT INTO t VALUES (2, 5)");
        CompletableFuture<String> waiting =
                db.blockedOutcome(
                        "DO $$ BEGIN PERFORM FROM t FOR UPDATE; INSERT INTO t SELECT 3, sum(n) FROM t; END $$");
        other.execute("COMMIT");
        assertThat(waiting.join()).isEqualTo("DO");
        assertThat(db.rows("SELECT n FROM t WHERE id = 3")).containsExactly("6");
    }

    /// Creates `total()`, which waits for the returned session, writes, and then sums the rows.
    private TestDatabase blockSumming() {
        db.execute(
                """
                INSERT INTO t SELECT g, 0 FROM generate_series(2, 3) g;
                CREATE FUNCTION total() RETURNS int LANGUAGE plpgsql AS $$ BEGIN
                  PERFORM pg_advisory_xact_lock(1);
                  UPDATE t SET n = n WHERE id > 2;
                  RETURN (SELECT sum(n) FROM t); END $$;
                CREATE TABLE seen (inside int, outside int)\
                """);
        TestDatabase other = db.connect();
        other.execute("SELECT pg_advisory_lock(1)");
        return other;
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT", "CREATE TABLE unrelated ()"})
    void aQueryKeepsItsSnapshotWhileItsFunctionTakesNewOnes(String meanwhile) {
        TestDatabase other = blockSumming();
        CompletableFuture<String> waiting =
                db.blockedOutcome(
                        "INSERT INTO seen SELECT total(), (SELECT sum(n) FROM t) FROM t WHERE id = 1");
        other.execute("UPDATE t SET n = 1; INSERT INTO t VALUES (4, 10)");
        other.execute(meanwhile);
        other.execute("SELECT pg_advisory_unlock(1)");
        assertThat(waiting.join()).isEqualTo("INSERT 0 1");
        assertThat(db.rows("TABLE seen")).containsExactly("13|0");
    }

    @Test
    void aQueryStartsAgainIfItsFunctionMeetsAChangedTable() {
        // Its readers hold no table locks, as after the failure of a leader.
        db.store().setClusterVersion(14);
        TestDatabase other = blockSumming();
        CompletableFuture<String> waiting =
                db.blockedOutcome("INSERT INTO seen SELECT total(), n FROM t WHERE id = 1");
        other.execute("TRUNCATE t; INSERT INTO t VALUES (1, 7)");
        other.execute("SELECT pg_advisory_unlock(1)");
        assertThat(waiting.join()).isEqualTo("INSERT 0 1");
        assertThat(db.rows("TABLE seen")).containsExactly("7|7");
    }

    @Test
    void aStableFunctionSeesNoneOfTheManyWritesOfItsStatement() {
        db.execute(
                """
                CREATE FUNCTION fill() RETURNS void LANGUAGE sql AS 'INSERT INTO t SELECT generate_series(2, 10002)';
                CREATE FUNCTION size() RETURNS int8 STABLE LANGUAGE sql AS 'SELECT count(*) FROM t'\
                """);
        assertThat(db.rows("SELECT fill() IS NULL, size()")).containsExactly("t|1");
    }

    @Test
    void aProcedureFollowsASchemaChangeAfterItsCommit() {
        TestDatabase other = db.connect();
        other.execute("SELECT pg_advisory_lock(1)");
        CompletableFuture<String> waiting =
                db.blockedOutcome(
                        "DO $$ BEGIN UPDATE t SET n = 1; COMMIT; PERFORM pg_advisory_lock(1); UPDATE t SET added = n; END $$");
        other.execute("ALTER TABLE t ADD added int");
        other.execute("SELECT pg_advisory_unlock(1)");
        assertThat(waiting.join()).isEqualTo("DO");
        assertThat(db.rows("TABLE t")).containsExactly("1|1|1");
    }

    @Test
    void aSessionNeverRunsAFunctionThatAnotherHasReplaced() {
        db.execute(
                "CREATE FUNCTION f() RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RAISE NOTICE 'old'; RETURN 1; END $$");
        db.connect().execute("CREATE OR REPLACE FUNCTION f() RETURNS int RETURN 2");
        assertThat(db.rows("SELECT f()")).containsExactly("2");
        assertThat(db.notices()).isEmpty();
    }

    @Test
    void anErrorSaysWhereItAroseInEachCall() {
        db.execute(
                "CREATE FUNCTION f(int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN\nRETURN 1 / $1; END $$");
        SqlException error = db.error("DO $$ BEGIN PERFORM f(0); END $$");
        assertThat(String.valueOf(error.context()).lines())
                .isEqualTo(
                        List.of(
                                "PL/pgSQL function f(integer) line 2 at RETURN",
                                "SQL statement \"SELECT f(0)\"",
                                "PL/pgSQL function inline_code_block line 1 at PERFORM"));
    }

    @Test
    void routinesWaitForTheClusterVersion() {
        db.store().setClusterVersion(11);
        assertThat(db.outcome("CREATE FUNCTION f() RETURNS int RETURN 1")).isEqualTo("0A000");
    }

    @Test
    void aDeleteInWithFreesItsKeysForTheInsert() {
        db.execute("WITH d AS (DELETE FROM t) INSERT INTO t VALUES (1, 7)");
        assertThat(db.rows("TABLE t")).containsExactly("1|7");
    }
}
