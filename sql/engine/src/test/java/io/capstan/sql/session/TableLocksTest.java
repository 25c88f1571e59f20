package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// LOCK TABLE between sessions on different nodes.
class TableLocksTest {
    private static final List<String> MODES =
            List.of(
                    "access share",
                    "row share",
                    "row exclusive",
                    "share update exclusive",
                    "share",
                    "share row exclusive",
                    "exclusive",
                    "access exclusive");

    private final TestDatabase one = new TestDatabase();
    private final TestDatabase two = one.connect();
    private final TestDatabase three = one.connect();

    @BeforeEach
    void createTables() {
        one.execute("create table t (id int primary key, v int); create table u (v int)");
        one.execute("create table child (id int references t); create view w as table t");
        two.execute("insert into t values (1, 10)");
    }

    @ParameterizedTest
    @CsvSource({
        "access share,           .......X",
        "row share,              ......XX",
        "row exclusive,          ....XXXX",
        "share update exclusive, ...XXXXX",
        "share,                  ..XX.XXX",
        "share row exclusive,    ..XXXXXX",
        "exclusive,              .XXXXXXX",
        "access exclusive,       XXXXXXXX"
    })
    void modesConflictAsInPostgres(String mode, String conflicts) {
        one.execute("begin; lock table t in " + mode + " mode");
        assertThat(refusals(MODES.stream().map(m -> "lock t in " + m + " mode nowait").toList()))
                .isEqualTo(conflicts);
        assertThat(one.outcome("commit")).isEqualTo("COMMIT");
    }

    @ParameterizedTest
    @CsvSource({
        "access share,           ........XXX",
        "row share,              ......XXXXX",
        "row exclusive,          ......XXXXX",
        "share update exclusive, .....XXXXXX",
        "share,                  ....XXXXXXX",
        "share row exclusive,    ....XXXXXXX",
        "exclusive,              ..XXXXXXXXX",
        "access exclusive,       X.XXXXXXXXX"
    })
    void aLockStopsTheStatementsThatConflictWithIt(String mode, String conflicts) {
        one.execute("begin; lock t in " + mode + " mode");
        List<String> statements =
                List.of(
                        "table t",
                        "alter table u add x int; insert into u values (1)",
                        "table t for update",
                        "insert into child values (1)",
                        "update t set v = 0",
                        "comment on table t is 'x'",
                        "create index on t (v)",
                        "create table x (id int references t)",
                        "alter table t add x int",
                        "truncate t cascade",
                        "drop table t cascade");
        assertThat(refusals(statements)).isEqualTo(conflicts);
        assertThat(one.outcome("commit")).isEqualTo("COMMIT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void aHolderInAnyModeCanWriteAndChangeItsTable(String level) {
        for (String mode : MODES) {
            String begin = "begin isolation level " + level + "; ";
            String lock = "lock t in " + mode + " mode; ";
            one.execute(begin + lock + "table t; update t set v = v + 1; commit");
            one.execute(begin + "update t set v = v + 1; " + lock + "commit");
            one.execute(begin + lock + "create index i on t (v); drop index i; " + lock + "commit");
        }
        assertThat(two.rows("set lock_timeout = 5; update t set v = v returning v"))
                .containsExactly("26");
    }

    @Test
    void aSnapshotIsTakenAfterTheLock() {
        one.execute("begin; lock t; update t set v = 11");
        var lock =
                two.blockedOutcome("begin isolation level repeatable read; lock t in share mode");
        one.execute("commit");
        assertThat(lock.join()).isEqualTo("LOCK TABLE");
        assertThat(two.rows("select v from t")).containsExactly("11");
    }

    @Test
    void aWriterWaitsForTheLastHolderOfShare() {
        one.execute("begin; lock t in share mode");
        three.execute("begin read only; lock t in share mode");
        var update = two.blockedOutcome("update t set v = 0");
        one.execute("commit");
        assertThat(three.rows("select v from t")).containsExactly("10");
        three.execute("commit");
        assertThat(update.join()).isEqualTo("UPDATE 1");
    }

    @Test
    void twoHoldersOfShareThatWriteDeadlock() {
        one.execute("begin; lock t in share mode");
        two.execute("begin; lock t in share mode");
        var update = two.blockedOutcome("update t set v = 0; commit");
        assertThat(one.outcome("insert into t values (2)")).isEqualTo("40P01");
        assertThat(update.join()).isEqualTo("COMMIT");
    }

    @Test
    void aLockWaitsForAnOpenWriter() {
        two.execute("begin; insert into t values (2)");
        var lock = one.blockedOutcome("begin; lock t in share mode");
        assertThat(two.outcome("commit")).isEqualTo("COMMIT");
        assertThat(lock.join()).isEqualTo("LOCK TABLE");
    }

    @Test
    void aWriterThatHasLostItsLocksDoesNotCommit() {
        two.execute("begin; insert into t values (2)");
        two.store().loseLocks();
        one.execute("begin; lock t in share mode");
        var commit = two.blockedOutcome("commit");
        one.execute("commit");
        assertThat(commit.join()).isEqualTo("40001");
    }

    @Test
    void aMigrationOfAnotherTableWaitsToWriteALockedOne() {
        one.execute("begin; lock t in share mode");
        assertThat(
                        refusals(
                                List.of(
                                        "create table x (); insert into t values (2)",
                                        "insert into u values (2); create table x ()")))
                .isEqualTo("X.");
    }

    @Test
    void aLoadIsNotRepeatedBecauseAnotherTableIsLocked() {
        two.execute("update t set v = 0");
        one.execute("begin; lock t");
        two.execute("begin; truncate u; insert into u select generate_series(1, 5000); commit");
        assertThat(two.rows("select count(*) from u")).containsExactly("5000");
    }

    @Test
    void aWaitingSchemaChangeBlocksNeitherTheHolderNorOtherTables() {
        one.execute("begin; lock t");
        var alter = two.blockedOutcome("alter table t add x int");
        three.execute("alter table u add x int");
        one.execute("alter table t add y int; commit");
        assertThat(alter.join()).isEqualTo("ALTER TABLE");
    }

    @Test
    void aLockThatWaitedGetsTheTableThatNowHasTheName() {
        one.execute("begin; drop table u; create table u (v int)");
        var lock = two.blockedOutcome("begin; lock u");
        one.execute("commit");
        assertThat(lock.join()).isEqualTo("LOCK TABLE");
        assertThat(three.outcome("set lock_timeout = 5; insert into u values (1)"))
                .isEqualTo("55P03");
        assertThat(two.outcome("commit")).isEqualTo("COMMIT");
    }

    @Test
    void aViewIsLockedWithItsTables() {
        one.execute("begin; lock w, only u");
        assertThat(refusals(List.of("delete from t", "drop view w", "delete from u", "lock child")))
                .isEqualTo("XXX.");
    }

    @Test
    void aRollbackToASavepointReleasesLocksIfAllAreYounger() {
        one.execute("begin; savepoint s; lock t; rollback to s");
        assertThat(refusals(List.of("update t set v = 0", "lock t"))).isEqualTo("..");
        one.execute("lock t; savepoint s; rollback to s");
        assertThat(refusals(List.of("update t set v = 0", "lock t"))).isEqualTo("XX");
    }

    @ParameterizedTest
    @CsvSource({
        "share,        update t set v = 0,      table t",
        "share,        update t set v = 0,      insert into u values (1)",
        "share,        update t set v = 0,      update t set v = 5",
        "exclusive,    begin; lock t; commit,   table t",
        "access share, alter table t add x int, table t"
    })
    void aHolderFailsIfSomebodyGotPastItsLostLock(String mode, String other, String own) {
        one.execute("begin; lock t in " + mode + " mode");
        one.store().loseLocks();
        two.execute(other);
        assertThat(one.outcome(own + "; commit")).isEqualTo("40001");
    }

    @Test
    void aWriterThatLostItsTableLockDoesNotPassANewFence() {
        two.execute("begin; lock t in row exclusive mode; update t set v = 0");
        one.store().loseLocks();
        one.execute("begin; lock t in share mode");
        assertThat(two.outcome("commit")).isEqualTo("40001");
    }

    @Test
    void anIndexBuildDoesNotDisturbAHolderOfAccessShare() {
        one.execute("begin; lock t in access share mode");
        two.execute("create index on t (v)");
        assertThat(one.outcome("update t set v = 0; commit")).isEqualTo("COMMIT");
    }

    @Test
    void whatCannotBeLockedIsRefused() {
        one.execute("create sequence s");
        one.execute("create table q (id int primary key) with (replication=quorum, conflict=lww)");
        assertThat(one.outcome("lock t")).isEqualTo("25P01");
        assertThat(one.outcome("lock t; lock nothing")).isEqualTo("42P01");
        assertThat(one.outcome("lock t; lock s")).isEqualTo("42809");
        assertThat(one.outcome("lock t; lock q")).isEqualTo("0A000");
        assertThat(two.outcome("lock t nowait; lock q in access share mode"))
                .isEqualTo("LOCK TABLE");
    }

    @Test
    void aReaderHoldsUpOnlyWhatItHoldsUpInPostgres() {
        one.execute(
                "create type mood as enum ('a'); create domain d as int; alter table u add m mood, add n d, add s serial");
        one.execute(
                "create materialized view m as table t; create unique index on m (id); create index i on u (v)");
        one.execute("begin; table u; table w; table m");
        assertThat(
                        refusals(
                                List.of(
                                        "truncate u",
                                        "alter table u add x int",
                                        "drop table u",
                                        "drop index i",
                                        "drop view w",
                                        "lock t",
                                        "refresh materialized view m")))
                .isEqualTo("XXXXXXX");
        assertThat(
                        refusals(
                                List.of(
                                        "delete from u",
                                        "create index on u (v)",
                                        "grant select on u to public",
                                        "alter type mood add value 'b'",
                                        "alter domain d add check (value > 0)",
                                        "alter table u set (fillfactor = 50)",
                                        "alter table u alter v set statistics 5",
                                        "refresh materialized view concurrently m",
                                        "create table x (id int references t)",
                                        "alter index i rename to j",
                                        "alter sequence u_s_seq restart",
                                        "analyze u",
                                        "alter type mood rename to humour")))
                .isEqualTo(".............");
    }

    @ParameterizedTest
    @ValueSource(strings = {"truncate u", "alter table u alter v type int using v + 1"})
    void aReaderCanWriteWhileASchemaChangeWaitsForIt(String change) {
        one.execute("begin; table u");
        var waiting = two.blockedOutcome(change);
        assertThat(one.outcome("insert into u values (1); commit")).isEqualTo("COMMIT");
        assertThat(waiting.join()).endsWith("TABLE");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into u select v from w",
                "drop table u; create table u as select v from t",
                "do 'declare n int := v from t; begin insert into u values (n); end'"
            })
    void aWritingStatementReadsWhatTheHolderOfALockCommits(String statement) {
        one.execute("begin; lock t; update t set v = 12");
        var waiting = two.blockedOutcome(statement);
        one.execute("commit");
        assertThat(waiting.join()).doesNotStartWith("4");
        assertThat(one.rows("table u")).containsExactly("12");
    }

    @Test
    void aReaderHoldsUpTheTruncationOfThePartitionsThatItHasRead() {
        one.execute(
                "create table p (n int) partition by list (n); create table p1 partition of p for values in (1); create table p2 partition of p for values in (2)");
        one.execute("begin; select from p where n = 1");
        assertThat(
                        refusals(
                                List.of(
                                        "truncate p1",
                                        "truncate p2",
                                        "truncate p",
                                        "create table p3 (n int); alter table p attach partition p3 for values in (3)")))
                .isEqualTo("X.X.");
    }

    @Test
    void aReaderThatHasLostItsLockFailsAfterATruncation() {
        one.execute("begin; table u");
        one.store().loseLocks();
        two.execute("truncate u");
        assertThat(one.outcome("table u")).isEqualTo("40001");
    }

    @Test
    void aRollbackToASavepointKeepsOnlyTheLocksOfEarlierReads() {
        one.execute("begin; table t; savepoint s; table u; update t set v = 0; rollback to s");
        assertThat(refusals(List.of("lock t", "lock t in exclusive mode", "lock u")))
                .isEqualTo("X..");
    }

    @Test
    void aSingleWriteGetsTheTableThatTakesTheNameOfARenamedOne() {
        one.execute("begin; alter table u rename to old; create table u (v int)");
        var insert = two.blockedOutcome("insert into u values (1)");
        one.execute("commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
        assertThat(one.rows("table u")).containsExactly("1");
    }

    /// Tries each statement in a transaction of its own; X stands for one that would have to wait.
    private String refusals(List<String> statements) {
        var result = new StringBuilder();
        two.execute("set lock_timeout = 2");
        for (String statement : statements) {
            String outcome = two.outcome("begin; " + statement);
            two.execute("rollback");
            if (outcome.equals("55P03")) result.append('X');
            else result.append(Character.isLetter(outcome.charAt(0)) ? "." : outcome);
        }
        return result.toString();
    }
}
