package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions that change a table and use its rows, while another node writes it.
class MigrationTest {
    private static final String COPY_TO_NEW_TABLE =
            "alter table t rename to old; create table t (id bigint primary key, v int);"
                    + " insert into t select * from old";
    private static final String IMPATIENT_WRITE =
            "set lock_timeout = 5; insert into t values (2, 20)";

    private final TestDatabase admin = new TestDatabase();
    private final TestDatabase app = admin.connect();

    @BeforeEach
    void createTable() {
        admin.execute("create table t (id int primary key, v int); create table log (v int)");
        app.execute("insert into t values (1, 10)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void aWriterWaitsForTheCopyAndWritesTheNewTable(String level) {
        admin.execute("begin isolation level " + level + "; " + COPY_TO_NEW_TABLE);
        var insert = app.blockedOutcome("insert into t values (2, 20)");
        admin.execute("drop table old; commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
        assertThat(app.rows("table t")).containsExactly("1|10", "2|20");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void theCopyIncludesAWriteThatCameAfterTheChange(String level) {
        admin.execute("begin isolation level " + level + "; alter table t add w int");
        app.execute("insert into t values (2, 20)");
        admin.execute("update t set w = v; alter table t drop v; commit");
        assertThat(app.rows("table t")).containsExactly("1|10", "2|20");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table t add w int; update t set w = v",
                "update t set v = 0; alter table t add w int",
                "insert into log select v from t; alter table t rename to old",
                "create view w as table t; alter table t add w int; create table u as table w",
                "alter table t add w int; copy t to stdout",
                "savepoint s; table t; rollback to s; alter table t add w int",
                "savepoint s; alter table t add w int; table t; rollback to s; table t; alter table t add w int",
                "alter schema public rename to old; table old.t",
                "truncate t",
                "drop table t; create table t (id int, v int)"
            })
    void writersWaitOnceTheMigrationReliesOnTheRows(String migration) {
        admin.execute("begin; " + migration);
        assertThat(app.outcome(IMPATIENT_WRITE)).isEqualTo("55P03");
    }

    @Test
    void aLockThatHasWaitedThroughAMigrationReadsTheNewColumns() {
        admin.execute("begin; update t set v = 11");
        var update = app.blockedOutcome("update t set v = v + 1 where v = 10 or v = 11");
        admin.execute(
                "alter table t add w int; update t set w = v; alter table t drop v; alter table t rename w to v; commit");
        assertThat(update.join()).isEqualTo("UPDATE 1");
        assertThat(app.rows("table t")).containsExactly("1|12");
    }

    @Test
    void writersWaitForALoad() {
        admin.client().copyIn.add(Bytes.utf8("3\t30\t0\n"));
        admin.execute("begin; alter table t add w int; copy t from stdin");
        assertThat(app.outcome(IMPATIENT_WRITE)).isEqualTo("55P03");
    }

    @Test
    void writersWaitOnceAForeignKeyHasReachedTheRows() {
        admin.execute("create table p (v int primary key); insert into p values (10), (20)");
        admin.execute("alter table t add foreign key (v) references p on delete cascade");
        admin.execute("begin; alter table t add w int; delete from p where v = 10");
        assertThat(app.outcome(IMPATIENT_WRITE)).isEqualTo("55P03");
    }

    @Test
    void writersDoNotWaitForAMigrationThatLeavesTheRowsAlone() {
        admin.execute("begin; table log; alter table t add w int; insert into log values (1)");
        assertThat(app.outcome(IMPATIENT_WRITE)).isEqualTo("INSERT 0 1");
    }

    @Test
    void aWriterThatHasLostItsLocksDoesNotCommit() {
        app.execute("begin; insert into t values (2, 20)");
        app.store().loseLocks();
        admin.execute("begin; " + COPY_TO_NEW_TABLE);
        var commit = app.blockedOutcome("commit");
        admin.execute("drop table old; commit");
        assertThat(commit.join()).isEqualTo("40001");
    }

    @Test
    void aMigrationThatLostItsLocksToAWriterDoesNotCommit() {
        admin.execute("begin; " + COPY_TO_NEW_TABLE);
        admin.store().loseLocks();
        app.execute("insert into t values (2, 20)");
        assertThat(admin.outcome("drop table old; commit")).isEqualTo("40001");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table t alter v type numeric",
                "alter table t add u uuid default gen_random_uuid()",
                "alter table t drop constraint t_pkey",
                "alter table t set (replicas = 5)",
                "truncate t",
                "drop table t"
            })
    void theHolderOfARowLockFailsOnceTheRowHasMoved(String change) {
        TestDatabase scanner = app.connect();
        app.execute("begin; select from t where id = 1 for share");
        scanner.execute("begin isolation level repeatable read; table t for share");
        app.store().loseLocks();
        admin.execute(change);
        assertThat(app.outcome("insert into log values (1); commit")).isEqualTo("40001");
        assertThat(scanner.outcome("insert into log values (1); commit")).isEqualTo("40001");
    }

    @Test
    void aRowLockWaitsForARewrite() {
        admin.execute("begin; alter table t alter v type numeric");
        var lock = app.blockedOutcome("begin; table t for update");
        admin.execute("commit");
        assertThat(lock.join()).isEqualTo("SELECT 1");
        assertThat(admin.outcome("table t for update nowait")).isEqualTo("55P03");
    }
}
