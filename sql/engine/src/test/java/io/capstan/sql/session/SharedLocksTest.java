package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedLocksTest {
    private final TestDatabase first = new TestDatabase();
    private final TestDatabase second = first.connect();
    private final TestDatabase third = first.connect();

    private static String call(TestDatabase session, String function) {
        return session.rows("select pg_" + function).getFirst();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "update t set n = 1 | UPDATE 1",
                "update t set id = 1, name = 'a', n = 1 | UPDATE 1",
                "insert into t values (1) on conflict (id) do update set n = 1 | INSERT 0 1",
                "select from t for key share | SELECT 1",
                "select from t for share | SELECT 1",
                "select from t for no key update | SELECT 1",
                "select from t for update | 55P03",
                "select from t for update skip locked | SELECT 0",
                "update t set id = 2 | 55P03",
                "update t set name = 'b' | 55P03",
                "insert into t values (1) on conflict (id) do update set id = 2 | 55P03",
                "delete from t where id = 1 | 55P03"
            })
    void keyShareConflictsOnlyWithWhatMayChangeAKey(String statement, String outcome) {
        first.execute("create table t (id int primary key, name text unique, n int)");
        first.execute("insert into t values (1, 'a', 0)");
        first.execute("begin; select from t for key share");
        second.execute("set lock_timeout = 5");
        assertThat(second.outcome(statement)).isEqualTo(outcome);
        assertThat(first.outcome("commit")).isEqualTo("COMMIT");
        second.execute("begin; " + statement);
        assertThat(first.outcome("select from t for key share nowait").equals("55P03"))
                .isEqualTo(outcome.equals("55P03") || outcome.equals("SELECT 0"));
    }

    @Test
    void anExclusiveLockWaitsForAllSharedHolders() {
        call(first, "advisory_lock_shared(1)");
        second.execute("begin; select pg_advisory_xact_lock_shared(1)");
        var waiting = third.blockedOutcome("select pg_advisory_lock(1)");
        assertThat(call(first, "advisory_unlock_shared(1)")).isEqualTo("t");
        assertThat(waiting).isNotDone();
        second.execute("commit");
        assertThat(waiting.join()).isEqualTo("SELECT 1");
        assertThat(call(first, "try_advisory_lock_shared(1)")).isEqualTo("f");
    }

    @Test
    void aSharedHolderGetsTheExclusiveLockOnceItIsAlone() {
        call(first, "advisory_lock_shared(1, 2)");
        call(second, "advisory_lock_shared(1, 2)");
        assertThat(call(first, "try_advisory_lock(1, 2)")).isEqualTo("f");
        call(second, "advisory_unlock_all()");
        assertThat(call(first, "try_advisory_lock(1, 2)")).isEqualTo("t");
        call(first, "advisory_unlock(1, 2)");
        assertThat(call(second, "try_advisory_lock(1, 2)")).isEqualTo("f");
        call(first, "advisory_unlock_shared(1, 2)");
        assertThat(call(second, "try_advisory_lock(1, 2)")).isEqualTo("t");
    }

    @Test
    void aSharedHolderCannotWriteOnceAnExclusiveOneHasTakenItsLostLock() {
        first.execute("create table t (n int)");
        call(first, "advisory_lock_shared(1)");
        first.store().loseLocks();
        call(second, "advisory_lock_shared(1)");
        assertThat(first.outcome("insert into t values (1)")).isEqualTo("INSERT 0 1");
        first.store().loseLocks();
        third.execute("select pg_advisory_xact_lock(1)");
        assertThat(first.outcome("insert into t values (1)")).isEqualTo("40001");
        assertThat(call(second, "advisory_unlock_shared(1)")).isEqualTo("f");
    }

    @Test
    void anExclusiveHolderCannotWriteOnceASharedOneHasTakenItsLostLock() {
        first.execute("create table t (n int)");
        call(first, "advisory_lock(1)");
        first.store().loseLocks();
        call(second, "advisory_lock_shared(1)");
        assertThat(first.outcome("insert into t values (1)")).isEqualTo("40001");
    }
}
