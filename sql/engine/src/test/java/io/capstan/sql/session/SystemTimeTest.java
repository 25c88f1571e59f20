package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemTimeTest {
    private final TestDatabase db = new TestDatabase();
    private String then = "";

    @BeforeEach
    void changeRowsAfterATime() {
        db.execute("create table t (id int primary key, v text); create index on t (v)");
        db.execute("insert into t values (1, 'a'), (2, 'b'); create view w as table t");
        db.execute("select pg_sleep(0.003)");
        then = " as of system time '" + db.rows("select now()").getFirst() + "' ";
        db.execute("select pg_sleep(0.003)");
        db.execute("update t set v = 'changed' where id = 1; delete from t where id = 2");
    }

    @Test
    void aQueryReadsThePastWithItsSubqueriesViewsAndCommonTables() {
        assertThat(db.rows("select * from t" + then + "where v = 'b'")).containsExactly("2|b");
        assertThat(db.rows("with c as (table w) select (select count(*) from t) from c x" + then))
                .containsExactly("2", "2");
        assertThat(db.rows("select v from t as of system time '-0.1 ms'"))
                .containsExactly("changed");
    }

    @Test
    void thePastOfAPartitionedTableIsThatOfItsPartitions() {
        db.execute(
                "create table p (a int) partition by list (a); create table p1 partition of p default");
        db.execute("insert into p values (1)");
        db.execute("select pg_sleep(0.003)");
        String time = db.rows("select now()").getFirst();
        db.execute("select pg_sleep(0.003); update p set a = 2");

        assertThat(db.rows("select a from p as of system time '" + time + "'"))
                .containsExactly("1");
    }

    @Test
    void thePastCanBeComparedWithThePresent() {
        assertThat(db.rows("select id from t" + then + "except select id from t"))
                .containsExactly("2");
        db.execute(
                "update t set v = old.v from (select * from t"
                        + then
                        + ") old where old.id = t.id");
        assertThat(db.rows("table t")).containsExactly("1|a");
    }

    @Test
    void aPreparedInsertBringsBackOneRow() {
        var insert = db.prepare("insert into t select * from t" + then + "where id = $1");
        db.execute("begin");
        assertThat(db.execute(insert, 2L).tag()).isEqualTo("INSERT 0 1");
        db.execute("commit");
        assertThat(db.execute(insert, 3L).tag()).isEqualTo("INSERT 0 0");
        assertThat(db.rows("table t")).containsExactly("1|changed", "2|b");
    }

    @Test
    void aDroppedTableComesBackAfterItsRowsWereRemoved() {
        db.execute("drop table t cascade");
        db.execute("vacuum");
        db.execute("create table t as select * from t" + then);
        assertThat(db.rows("table t")).containsExactlyInAnyOrder("1|a", "2|b");
    }

    @Test
    void aTransactionSeesTheSchemaOfItsTimeAndCannotWrite() {
        db.execute("alter table t add c int; create table later ()");
        db.execute("begin" + then);
        assertThat(db.rows("table t")).containsExactly("1|a", "2|b");
        assertThat(db.rows("select tablename from pg_tables where schemaname = 'public'"))
                .containsExactly("t");
        assertThat(db.outcome("delete from t")).isEqualTo("25006");
        db.execute("rollback");
        assertThat(db.rows("table t")).containsExactly("1|changed|NULL");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "select * from t as of system time '1 h' | 22023",
                "select * from t as of system time now() + interval '1 s' | 22023",
                "select * from t as of system time null | 22023",
                "select * from t as of system time 5 | 42804",
                "select * from t as of system time 'no time at all' | 22007",
                "select * from t as of system time '-1 h' | 42P01",
                "select * from t THEN for update | 0A000",
                "select * from (select * from t for share) s THEN | 0A000",
                "select * from pg_class THEN | 0A000",
                "create view u as select * from t THEN | 0A000",
                "begin; select 1; set transaction THEN | 25001",
                "begin THEN; set transaction read write | 25001",
                "select of.id from t as of | SELECT 1"
            })
    void whatHasNoMeaningIsRefused(String statement, String outcome) {
        assertThat(db.outcome(statement.replace("THEN", then))).isEqualTo(outcome);
    }
}
