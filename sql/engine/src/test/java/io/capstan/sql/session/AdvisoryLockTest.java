package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Advisory locks between two sessions.
class AdvisoryLockTest {
    private static final String TRY = "select pg_try_advisory_xact_lock(1)";

    private final TestDatabase one = new TestDatabase();
    private final TestDatabase two = one.connect();

    @Test
    void aSessionsLockSurvivesARollbackAndIsCounted() {
        one.execute("begin; select pg_advisory_lock(1), pg_advisory_lock(1); rollback");
        one.execute("select pg_advisory_unlock(1)");
        assertThat(two.rows(TRY + ", pg_try_advisory_lock(0, 1)")).containsExactly("f|t");
        assertThat(one.rows("select pg_advisory_unlock(1), pg_advisory_unlock(1)"))
                .containsExactly("t|f");
        assertThat(two.rows(TRY)).containsExactly("t");
    }

    @Test
    void aTransactionsLockPassesToItsWaiterAtTheCommit() {
        one.execute("begin; select pg_advisory_xact_lock(1)");
        var waiter = two.blockedOutcome("select pg_advisory_lock(1)");
        one.execute("commit");
        assertThat(waiter.join()).isEqualTo("SELECT 1");
        assertThat(one.rows(TRY)).containsExactly("f");
    }

    @Test
    void aClosedSessionHoldsNoLock() {
        one.execute("select pg_advisory_lock(1)");
        one.session().close();
        assertThat(two.rows(TRY)).containsExactly("t");
    }

    @Test
    void aHolderWritesOnlyUntilAnotherSessionTakesItsLostLock() {
        one.execute("create table t (n int); select pg_advisory_lock(1)");
        one.store().loseLocks();
        one.execute("insert into t values (1)");
        two.execute(TRY);
        assertThat(one.outcome("insert into t values (2)")).isEqualTo("40001");
        assertThat(one.outcome("drop table t")).isEqualTo("40001");
    }

    @Test
    void aHolderIsToldOfALossWhenItLocksAgain() {
        loseLockToOtherSession();
        assertThat(one.outcome("select pg_advisory_lock(1)")).isEqualTo("40001");
        loseLockToOtherSession();
        assertThat(one.rows("select pg_try_advisory_lock(1)")).containsExactly("f");
        assertThat(one.notices()).hasSize(1);
        assertThat(one.outcome("create table t ()")).isEqualTo("40001");
    }

    @Test
    void aHolderIsToldOfALossWhenItUnlocks() {
        loseLockToOtherSession();
        assertThat(one.rows("select pg_advisory_unlock(1)")).containsExactly("f");
        assertThat(one.outcome("create table t ()")).isEqualTo("CREATE TABLE");
    }

    @Test
    void aBlockWithoutWritesIsToldOfALossWhenItCommits() {
        one.execute("begin; " + TRY);
        one.store().loseLocks();
        two.execute(TRY);
        assertThat(one.error("commit").detail()).contains("lease");
    }

    @Test
    void lockingAgainRestoresALockThatNobodyTook() {
        one.execute("select pg_advisory_lock(1)");
        one.store().loseLocks();
        assertThat(one.rows("select pg_try_advisory_lock(1)")).containsExactly("t");
        assertThat(two.rows(TRY)).containsExactly("f");
    }

    private void loseLockToOtherSession() {
        one.execute("select pg_advisory_lock(1)");
        one.store().loseLocks();
        two.execute(TRY);
    }
}
