package io.capstan.sql.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Constraints and locks between two transactions.
class ConcurrentWritersTest {
    private final TestDatabase one = new TestDatabase();
    private final TestDatabase two = one.connect();

    @BeforeEach
    void createTables() {
        one.execute("create table p (id int primary key, u int unique, n int)");
        one.execute("create table c (p int references p on delete cascade)");
        two.execute("insert into p values (1, 1, 0), (2, 2, 0)");
    }

    @Test
    void theSecondWriterOfAUniqueValueWaitsAndFails() {
        one.execute("begin; insert into p values (3, 9)");
        var insert = two.blockedOutcome("insert into p values (4, 9)");
        one.execute("commit");
        assertThat(insert.join()).isEqualTo("23505");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete from p", "update p set n = 1"})
    void aNewRowIsNotTheOneThatASubqueryHasChosen(String statement) {
        one.execute("begin; delete from p where id = 1; insert into p values (1, 9, 9)");
        var write =
                two.blockedOutcome(
                        statement + " where id in (select id from p where u = 1 limit 5)");
        one.execute("commit");
        assertThat(write.join()).endsWith(" 0");
    }

    @Test
    void aRemovedRowExcludesNoOther() {
        one.execute(
                "create table e (r int4range, exclude using gist (r with &&)); insert into e values ('[1,5)')");
        assertThat(
                        one.outcome(
                                "with d as (delete from e returning r) insert into e table d on conflict do nothing"))
                .isEqualTo("INSERT 0 1");
        one.execute("begin; delete from e");
        var insert =
                two.blockedOutcome(
                        "insert into e values ('[2,3)'), ('[2,4)') on conflict do nothing");
        one.execute("commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
    }

    @Test
    void anUpsertUpdatesTheRowThatItWaitedFor() {
        one.execute("begin; insert into p values (3, 9, 1)");
        var upsert =
                two.blockedOutcome(
                        "insert into p values (4, 9, 1) on conflict (u) do update set n = p.n + 1");
        one.execute("commit");
        assertThat(upsert.join()).isEqualTo("INSERT 0 1");
        assertThat(one.rows("select * from p where u = 9")).containsExactly("3|9|2");
    }

    @Test
    void anUpdateChecksItsConditionAgainAfterWaiting() {
        one.execute("begin; update p set n = 5 where id = 1");
        var update = two.blockedOutcome("update p set n = n + 1 where n = 0");
        one.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 1");
    }

    @Test
    void anUpdateFollowsARowWhosePrimaryKeyChangedWhileItWaited() {
        one.execute("begin; update p set id = 7 where id = 1");
        var update = two.blockedOutcome("update p set n = 5 where u = 1");
        one.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 1");
        assertThat(one.rows("select id from p where n = 5")).containsExactly("7");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update p set n = 5 where pg_try_advisory_lock(7)",
                "create table x (); update p set n = 5"
            })
    void aStatementWithEffectsFollowsARowWhosePrimaryKeyChanged(String statement) {
        one.execute("begin; update p set id = 7 where id = 2");
        var update = two.blockedOutcome("begin; " + statement);
        one.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 2");
    }

    @Test
    void anUpdateFollowsARowWhosePrimaryKeyAnotherRowHasTakenOver() {
        one.execute("begin; update p set id = 7 where id = 1; insert into p values (1, 9, 0)");
        var update = two.blockedOutcome("update p set n = 5 where u = 1");
        one.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 1");
        assertThat(one.rows("select id from p where n = 5")).containsExactly("7");
    }

    @Test
    void aRepeatedStatementCountsItsAdvisoryLocksOnce() {
        one.execute("begin; update p set id = 7 where id = 2");
        var update = two.blockedOutcome("update p set n = 5 where pg_try_advisory_lock(id)");
        one.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 2");
        assertThat(two.rows("select pg_advisory_unlock(k) from unnest(array[1, 1, 2, 7]) k"))
                .containsExactly("t", "f", "f", "t");
    }

    @Test
    void aStatementThatCannotStartAgainFailsInsteadOfSkippingARow() {
        one.execute("begin; update p set id = 7 where id = 2");
        var update = two.blockedOutcome("update p set n = 5 where not pg_advisory_unlock(id)");
        one.execute("commit");
        assertThat(update.join()).isEqualTo("40001");
    }

    @Test
    void aCascadeFollowsAChildWhosePrimaryKeyChanged() {
        one.execute("create table d (id int primary key, p int references p on delete cascade)");
        one.execute("insert into d values (1, 1)");
        one.execute("begin; update d set id = 2");
        var delete = two.blockedOutcome("delete from p where id = 1");
        one.execute("commit");
        assertThat(delete.join()).isEqualTo("DELETE 1");
        assertThat(one.rows("table d")).isEmpty();
    }

    @Test
    void anUpsertThatWaitsForARowLetsItsHolderDeleteIt() {
        one.execute("begin; select from p where id = 1 for update");
        var upsert =
                two.blockedOutcome(
                        "insert into p values (4, 1, 7) on conflict (u) do update set n = 9");
        one.execute("delete from p where id = 1; commit");
        assertThat(upsert.join()).isEqualTo("INSERT 0 1");
        assertThat(one.rows("select * from p where u = 1")).containsExactly("4|1|7");
    }

    @Test
    void aNewChildDoesNotBlockUpdatesOfItsParent() {
        one.execute("begin; insert into c values (1)");
        two.execute("set lock_timeout = 10; insert into c values (1); update p set n = 1");
        assertThat(one.outcome("commit")).isEqualTo("COMMIT");
    }

    @Test
    void aCascadeReachesTheChildThatItWaitedFor() {
        one.execute("begin; insert into c values (1)");
        var delete = two.blockedOutcome("begin; delete from p where id = 1; commit");
        one.execute("commit");
        assertThat(delete.join()).isEqualTo("COMMIT");
        assertThat(one.rows("table c")).isEmpty();
    }

    @Test
    void aParentIsNotDeletedUnderAChildThatIsNewerThanTheSnapshot() {
        one.execute("begin isolation level repeatable read; table p");
        two.execute("insert into c values (1)");
        assertThat(one.outcome("delete from p where id = 1; commit")).isEqualTo("40001");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void constraintsHoldWhenLocksAreLost(String level) {
        assertFirstLoses(level, "delete from p where id = 1", "insert into c values (1)");
        assertFirstLoses(level, "insert into c values (2)", "delete from p where id = 2");
        assertFirstLoses(level, "insert into p values (3, 9)", "insert into p values (4, 9)");
    }

    @Test
    @Tag("slow")
    void aLockedRowIsSkippedRefusedOrWaitedForAsAsked() {
        one.execute("begin; select from p where id = 1 for update");
        assertThat(two.rows("select id from p for update skip locked")).containsExactly("2");
        assertThat(two.outcome("select from p for share nowait")).isEqualTo("55P03");
        assertThat(two.outcome("set lock_timeout = 5; delete from p")).isEqualTo("55P03");
        assertThat(two.outcome("set statement_timeout = 5; delete from p")).isEqualTo("57014");
    }

    @Test
    void theVictimOfADeadlockReleasesItsLocksAtOnce() {
        one.execute("begin; update p set n = 1 where id = 1");
        var both =
                two.blockedOutcome(
                        "begin; update p set n = 2 where id = 2; update p set n = 2 where id = 1");
        assertThat(one.outcome("update p set n = 1 where id = 2")).isEqualTo("40P01");
        assertThat(both.join()).isEqualTo("UPDATE 1");
    }

    private void assertFirstLoses(String level, String first, String second) {
        one.execute("begin isolation level " + level + "; " + first);
        one.store().loseLocks();
        two.execute(second);
        assertThat(one.outcome("commit")).isEqualTo("40001");
    }
}
