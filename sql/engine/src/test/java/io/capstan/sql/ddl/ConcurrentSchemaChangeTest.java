package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.SqlType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Schema changes while another node reads and writes.
class ConcurrentSchemaChangeTest {
    private final TestDatabase admin = new TestDatabase();
    private final TestDatabase app = admin.connect();

    @BeforeEach
    void createTable() {
        admin.execute("create table t (id int primary key, v int); create table log (v int)");
        app.execute("insert into t values (1, 10)");
    }

    @Test
    void aChangeIsInvisibleUntilItCommits() {
        admin.execute("begin; create table u (); alter table t add w int default 5");
        assertThat(app.outcome("table u")).isEqualTo("42P01");
        assertThat(app.rows("table t")).containsExactly("1|10");
        admin.execute("commit");
        assertThat(app.rows("table t")).containsExactly("1|10|5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void aWriterWaitsForAnIndexAndThenMaintainsIt(String level) {
        admin.execute("begin isolation level " + level + "; create unique index on t (v)");
        var insert = app.blockedOutcome("begin; insert into t values (2, 20); commit");
        admin.execute("commit");
        assertThat(insert.join()).isEqualTo("COMMIT");
        assertThat(admin.outcome("insert into t values (3, 20)")).isEqualTo("23505");
    }

    @Test
    void aWriteThatTheIndexBuildCouldNotSeeDoesNotCommit() {
        app.execute("begin; insert into t values (2, 10)");
        app.store().loseLocks();
        admin.execute("begin; create unique index on t (v)");
        var commit = app.blockedOutcome("commit");
        admin.execute("commit");
        assertThat(commit.join()).isEqualTo("40001");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void aTransactionCanIndexATableThatItHasWritten(String level) {
        admin.execute("begin isolation level " + level + "; insert into t values (2, 20)");
        admin.execute("create unique index on t (v); commit");
        assertThat(app.rows("select id from t where v = 20")).containsExactly("2");
    }

    @Test
    void anIndexIsNotBuiltFromAnOldSnapshot() {
        admin.execute("begin isolation level repeatable read; table log");
        app.execute("insert into t values (2, 10)");
        assertThat(admin.outcome("create unique index on t (v)")).isEqualTo("23505");
    }

    @Test
    void anIndexBuildThatLostItsLockToAWriterDoesNotCommit() {
        admin.execute("begin; create index on t (v)");
        admin.store().loseLocks();
        app.execute("insert into t values (2, 20)");
        assertThat(admin.outcome("commit")).isEqualTo("40001");
    }

    @Test
    void aBlindInsertGetsPastTheFenceOfACrashedNode() {
        admin.execute("begin; create index on log (v)");
        admin.store().loseLocks();
        assertThat(app.outcome("insert into log values (1)")).isEqualTo("INSERT 0 1");
    }

    @Test
    void aRolledBackIndexBuildAbortsNoWriter() {
        app.execute("begin; insert into t values (2, 20)");
        app.store().loseLocks();
        admin.execute("begin; create index on t (v); rollback");
        assertThat(app.outcome("commit")).isEqualTo("COMMIT");
    }

    @Test
    void aChangeOfAnotherTableAbortsNoWriter() {
        app.execute("begin; insert into t values (2, 20)");
        admin.execute("create index on log (v)");
        app.execute("insert into t values (3, 30)");
        admin.execute("drop table log");
        assertThat(app.outcome("commit")).isEqualTo("COMMIT");
    }

    @Test
    void aTransactionThatOnlyInsertsNoticesAnEarlierChange() {
        admin.execute("truncate log");
        app.execute("begin; insert into log values (1); commit");
        assertThat(admin.rows("table log")).containsExactly("1");
    }

    @Test
    void anInsertFollowsAChangeThatCameAfterAnEarlierRead() {
        app.execute("begin; table t");
        admin.execute("alter table log add w int");
        assertThat(app.outcome("insert into log values (1); commit")).isEqualTo("COMMIT");
    }

    @Test
    void aDeleteThatDidNotKnowOfAForeignKeyDoesNotCommit() {
        admin.execute("create unique index on t (v)");
        app.execute("begin; delete from t");
        app.store().loseLocks();
        admin.execute("create table child (v int references t (v))");
        assertThat(app.outcome("commit")).isEqualTo("40001");
    }

    @Test
    void schemaChangesRunOneAfterTheOther() {
        admin.execute("begin; create table u ()");
        var create = app.blockedOutcome("create table u ()");
        admin.execute("commit");
        assertThat(create.join()).isEqualTo("42P07");
    }

    @Test
    void aStatementIsDescribedWithTheNewestColumns() {
        admin.execute("alter table t add w int");
        assertThat(app.prepare("table t").columns().orElseThrow()).hasSize(3);
    }

    @Test
    void aStatementIsPreparedWithTheNewestParameterTypes() {
        admin.execute("alter table t alter v type text");
        assertThat(app.prepare("insert into t values (2, $1)").parameterTypes())
                .containsExactly(SqlType.TEXT);
    }

    @Test
    void aFenceOnATableThatTheSessionWroteEarlierDelaysNoOtherWrite() {
        app.execute("insert into log values (1)");
        admin.execute("begin; create index on log (v)");
        assertThat(app.outcome("set lock_timeout = 5; begin; delete from t; commit"))
                .isEqualTo("COMMIT");
    }

    @Test
    void aSessionThatOutlivesItsDatabaseReusesNoIds() {
        admin.execute("create database d");
        TestDatabase old = admin.connect("d");
        old.execute("create table a ()");
        admin.execute("drop database d");
        admin.execute("create database d");
        admin.connect("d").execute("create table a (); create table b as select 1");
        old.execute("create table c as select 2");
        assertThat(old.rows("table b")).containsExactly("1");
    }
}
