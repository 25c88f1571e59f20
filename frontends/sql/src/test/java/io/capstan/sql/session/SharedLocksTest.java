package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharedLocksTest {
    private final TestDatabase first = new TestDatabase();
    private final TestDatabase second = first.connect();
    private final TestDatabase third = first.connect();

    private static String call(TestDatabase session, String function) {
        return session.rows("select pg_" + function).getFirst();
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
