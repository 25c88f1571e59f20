package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.store.KvException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A repeated statement gives the result of one run, or an error.
final class SessionCheckpointTest {
    private final TestDatabase db = new TestDatabase();

    SessionCheckpointTest() {
        db.execute("create table t (id serial primary key, n int)");
        db.execute(
                "create function interrupt() returns int language plpgsql as $$ begin raise notice 'now'; return 0; end $$");
        db.client().onNotice =
                () -> {
                    throw new KvException(KvException.Kind.STALE_SNAPSHOT, "interrupted");
                };
    }

    /// Interrupts the outermost statement after these.
    private String outcomeOfBlock(String statements) {
        return db.outcome(
                "do $$ declare x int; c refcursor := 'c'; begin "
                        + statements
                        + "; raise notice 'now'; end $$");
    }

    @Test
    void aGuardAgainstRecursionDoesNotSkipTheSecondAttempt() {
        assertThat(
                        outcomeOfBlock(
                                "if current_setting('app.busy', true) is null then set local app.busy = yes; insert into t (n) values (1); end if"))
                .isEqualTo("DO");
        assertThat(db.rows("select n from t")).containsExactly("1");
    }

    @Test
    void currvalNamesNoRowOfAnUndoneAttempt() {
        db.execute("insert into t default values");
        assertThat(outcomeOfBlock("x := currval('t_id_seq'); insert into t (n) values (x)"))
                .isEqualTo("DO");
        assertThat(db.rows("select max(n), max(id) = lastval() from t")).containsExactly("1|t");
    }

    @Test
    void aRoutinesStatementTakesItsLockOnce() {
        db.execute(
                "do $$ begin perform pg_advisory_lock(7), interrupt() from generate_series(1, 1); end $$");
        db.client().onNotice = () -> {};
        assertThat(db.rows("select pg_advisory_unlock(7), pg_advisory_unlock(7)"))
                .containsExactly("t|f");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fetch c into x",
                "move c",
                "close c",
                "prepare p as select 1",
                "perform setval('t_id_seq', 9)"
            })
    void whatCannotBeTakenBackIsNotRepeated(String statement) {
        db.execute("declare c cursor with hold for select generate_series(1, 3)");
        assertThat(outcomeOfBlock(statement)).isEqualTo("40001");
    }

    @Test
    void aSavepointTakesBackSettingsButNotCurrval() {
        db.execute(
                "begin; set app.a = 1; savepoint s; set app.a = 2; insert into t default values; rollback to s");
        assertThat(db.rows("select current_setting('app.a'), lastval()")).containsExactly("1|1");
    }
}
