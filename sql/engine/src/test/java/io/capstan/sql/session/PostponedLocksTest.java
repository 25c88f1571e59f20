package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.api.Portal;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which rows and tables an unfinished query or transaction has locked.
class PostponedLocksTest {
    private final TestDatabase one = new TestDatabase();
    private final TestDatabase two = one.connect();

    @BeforeEach
    void createTables() {
        one.execute(
                """
                create table t (id int primary key, n int); create table done (id int);
                create table p (id int primary key, n int) partition by hash (id);
                create table p0 partition of p for values with (modulus 2, remainder 0);
                create table p1 partition of p for values with (modulus 2, remainder 1);
                insert into t select generate_series(1, 6), 0; insert into p table t
                """);
    }

    private List<String> free(String table) {
        return two.rows("select id from " + table + " order by id for update skip locked");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "t| n < 5 order by id limit 4",
                "p| n < 5 order by id",
                "t| n < (select count(*) + 5 from done) order by id",
                "t| n < 5 and id in (select id from p) order by id",
                "t| n < 5 and not exists (select from done where id = t.id) order by id"
            })
    void aCursorLocksWhatItHasReturnedAndKeepsItsSnapshot(String table, String rest) {
        one.execute(
                "begin; declare c cursor for select id, n from "
                        + table
                        + " where "
                        + rest
                        + " for update");
        assertThat(one.rows("fetch 2 from c")).containsExactly("1|0", "2|0");
        assertThat(free(table)).containsExactly("3", "4", "5", "6");
        two.execute(
                "insert into done values (4); create table other (); update "
                        + table
                        + " set n = 8 - id where id in (3, 4)");
        one.execute("delete from " + table + " where id = 5");
        assertThat(one.rows("fetch all from c")).containsExactly("4|4", "6|0");
        one.execute("commit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "1 / (6 - id) >= 0"})
    void rowsAfterTheLimitAreNotLockedAndCauseNoError(String condition) {
        one.execute(
                "begin; declare c cursor for select id from t where "
                        + condition
                        + " order by id limit 3 for update");
        assertThat(one.rows("fetch all from c")).containsExactly("1", "2", "3");
        assertThat(free("t")).containsExactly("4", "5", "6");
    }

    @Test
    void aPortalLocksOnlyThePartsThatWereFetched() {
        one.execute("begin");
        Portal portal = one.prepare("select id from t order by id for update").bind(new Object[0]);
        for (long id = 1; id < 5; id += 2) {
            portal.expectRows(2);
            assertThat(portal.next()).containsExactly(id);
            assertThat(portal.next()).containsExactly(id + 1);
            assertThat(free("t")).hasSize(5 - (int) id);
            two.execute("create table other" + id + " ()");
            one.execute("select 1");
        }
    }

    @Test
    void aSchemaChangeWaitsForStatementsThatEndWithOneSync() {
        assertThat(one.prepare("insert into done values (1)").bind(new Object[0]).next()).isNull();
        var alter = two.blockedOutcome("alter table done add x int default 2");
        one.session().sync();
        assertThat(alter.join()).isEqualTo("ALTER TABLE");
        assertThat(two.rows("table done")).containsExactly("1|2");
    }

    @Test
    void pgLocksLeavesOutRowsThatWereReleased() {
        one.execute(
                "begin; select from t where id = 1 for update; delete from t where id = 9; update t set n = 1 where id = 1 and n = 9; savepoint s; update t set n = 1; rollback to s");
        assertThat(two.rows("select count(*) from pg_locks where tuple is not null"))
                .containsExactly("1");
    }
}
