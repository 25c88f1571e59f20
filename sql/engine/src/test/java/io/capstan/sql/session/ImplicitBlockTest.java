package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Several statements in one query.
@Tag("slow")
class ImplicitBlockTest {
    private final TestDatabase database = new TestDatabase();

    @BeforeEach
    void createTable() {
        database.execute("create table t (i int)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into t values (1); do 'begin rollback; end'; insert into t values (2)",
                "insert into t values (1); do 'begin commit; perform 1 / 0; end'",
                "do 'begin insert into t values (1); commit; end'; select 1 / 0"
            })
    void aRoutineCannotSplitTheQuery(String query) {
        assertThat(database.outcome(query)).isEqualTo("2D000");
        assertThat(database.rows("table t")).isEmpty();
        assertThat(database.outcome("do 'begin rollback; commit; end'")).isEqualTo("DO");
    }

    @Test
    void aFailingQueryDropsNoDatabase() {
        database.execute("create database x");
        assertThat(database.outcome("drop database x; select 1 / 0")).isEqualTo("25001");
        assertThat(database.outcome("drop database x")).isEqualTo("DROP DATABASE");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "drop database if exists x; create database x",
                "create database x; vacuum t; select 1",
                "set lock_timeout = 1000; do 'begin commit; rollback; end'",
                "declare c cursor for select from t for update; fetch c",
                "set local lock_timeout = 1000; declare c cursor for select from t for update"
            })
    void harmlessQueriesRun(String query) {
        assertThat(database.outcome(query)).matches("[A-Z].*");
        assertThat(database.outcome("declare c cursor for table t")).isEqualTo("25P01");
    }

    @Test
    void earlierScriptsMayCommitButLoseNothing() {
        database.execute(
                "alter database "
                        + database.rows("select current_database()").getFirst()
                        + " set capstan.earlier_rules = on");
        database.execute("insert into t values (1); do 'begin commit; rollback; end'; table t");
        database.execute("drop database if exists x; table t");
        assertThat(database.outcome("delete from t; do 'begin rollback; end'")).isEqualTo("2D000");
    }
}
