package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements on a parent while another session changes its partitions or children.
@Tag("slow")
class ChangingPartitionsTest {
    private static final String OLD_SNAPSHOT = "begin isolation level repeatable read; select 1";
    private static final String ADD = "create table p3 partition of p for values in (3)";

    private final TestDatabase one = new TestDatabase();
    private final TestDatabase two = one.connect();

    @BeforeEach
    void createTables() {
        one.execute(
                """
                create table p (k int primary key, v int) partition by list (k);
                create table p1 partition of p for values in (1); create table p2 partition of p for values in (2);
                create table x (like p); create table base (like p); insert into p values (1, 10), (2, 20)
                """);
    }

    /// The other node needs a moment to notice it.
    private void changeAfterSnapshot(String change) {
        two.execute(OLD_SNAPSHOT);
        one.execute(change);
        two.execute("select pg_sleep(0.3)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table p attach partition x for values in (3)",
                "alter table p detach partition p2",
                "drop table p2",
                "alter table x inherit base"
            })
    void anOldSnapshotDoesNotDeleteFromAnOldSetOfTables(String change) {
        changeAfterSnapshot(change);
        assertThat(two.outcome("delete from p where v = 0; delete from base")).isEqualTo("40001");
    }

    @Test
    void anOldSnapshotIgnoresPartitionsThatItDoesNotNeed() {
        changeAfterSnapshot(ADD + "; drop table p2");
        assertThat(two.outcome("update p set v = 0 where k = 1; commit")).isEqualTo("COMMIT");
    }

    @Test
    void aTransactionThatBeginsAfterAChangeIsNotOld() {
        two.execute("update p set v = 1");
        one.execute("alter table p detach partition p2; truncate p1");
        assertThat(
                        two.outcome(
                                "begin isolation level repeatable read; insert into p values (1); delete from p; table p2; commit"))
                .isEqualTo("COMMIT");
    }

    @Test
    void anOldSnapshotCanRetryARowForANewPartition() {
        changeAfterSnapshot(ADD);
        assertThat(two.outcome("insert into p values (3)")).isEqualTo("40001");
    }

    @Test
    void anOldSnapshotFindsNoDuplicateInADroppedPartition() {
        changeAfterSnapshot("drop table p2; create table p2 partition of p for values in (2)");
        two.execute("insert into p values (1) on conflict do nothing");
        assertThat(two.outcome("insert into p values (2) on conflict do nothing"))
                .isEqualTo("40001");
    }

    @Test
    void detachingWaitsForReaders() {
        one.execute("begin; table p");
        var detach = two.blockedOutcome("alter table p detach partition p2; drop table p2");
        assertThat(one.outcome("update p set v = 0")).isEqualTo("UPDATE 2");
        one.execute("commit");
        assertThat(detach.join()).isEqualTo("DROP TABLE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "begin; table p1;"})
    void anInsertWaitsForItsPartition(String before) {
        one.execute("begin;" + ADD);
        var insert = two.blockedOutcome(before + "insert into p values (3)");
        one.execute("commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
    }

    @Test
    void aRefusedRowLeavesNoLock() {
        assertThat(two.outcome("begin; savepoint s; insert into p values (3)")).isEqualTo("23514");
        assertThat(one.outcome("set lock_timeout = 2000;" + ADD + "; insert into p values (4)"))
                .isEqualTo("23514");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock w in share mode", "alter table p2 enable row level security"})
    void aLoneWriteOfAPartitionWaits(String statement) {
        one.execute("create view w as table p");
        one.execute("begin;" + statement);
        var delete = two.blockedOutcome("delete from p2");
        one.execute("commit");
        assertThat(delete.join()).isEqualTo("DELETE 1");
    }

    @Test
    void archivingAPartitionDoesNotDeadlockWithAWriter() {
        one.execute("begin; lock p2 in exclusive mode");
        var update = two.blockedOutcome("update p set v = v + 1");
        one.execute("truncate p2; commit");
        assertThat(update.join()).isEqualTo("UPDATE 1");
    }

    @Test
    void aWriteFollowsTheReplacementOfItsPartition() {
        one.execute("delete from p");
        one.execute(
                "begin; alter table p detach partition p2; create table fresh partition of p for values in (2)");
        var insert = two.blockedOutcome("insert into p values (2, 9)");
        one.execute("commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
        assertThat(one.rows("table p")).containsExactly("2|9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"to_regclass(name)", "to_regtype(name)", "name::regclass"})
    void aRoutineFindsTheTableOfTheLastLockHolder(String lookup) {
        one.execute(
                "create function f(name text) returns int language plpgsql as $$begin perform pg_advisory_xact_lock(1); return length("
                        + lookup
                        + "::text); end$$");
        one.execute("begin; select pg_advisory_xact_lock(1); create table made ()");
        var update = two.blockedOutcome("update p1 set v = f('made')");
        one.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 1");
        assertThat(one.rows("select v from p1")).containsExactly("4");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "perform from p2 where k = 2 for update",
                "update p2 set v = 0 where k = 2",
                "lock p2"
            })
    void aLockOfARowOrTableServesAsWell(String lock) {
        one.execute(
                "create function f(name text) returns bool language plpgsql as $$begin "
                        + lock
                        + "; return to_regclass(name) is not null; end$$");
        one.execute("begin; select f('made'); create table made ()");
        var update = two.blockedOutcome("update p1 set v = f('made')::int");
        one.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 1");
        assertThat(one.rows("select v from p1")).containsExactly("1");
    }
}
