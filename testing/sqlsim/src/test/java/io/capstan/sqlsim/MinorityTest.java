package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.ClientOptions;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SimulatedSpareValues;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What an application meets on a node that has been cut off for a while.
@Tag("slow")
class MinorityTest extends AvailableCases {
    @Test
    void whatNeedsAMajorityFailsAtOnce() {
        create(
                "a int",
                "",
                "create table stock (id serial primary key, pieces int)",
                "create table votes (id int primary key, a int) with (replication = quorum, shards = 3)",
                "insert into stock values (1, 5)");
        cut();
        pass(5);
        for (String sql :
                List.of(
                        "table stock",
                        "select * from stock where id = 1",
                        "update stock set pieces = 4 where id = 1",
                        "insert into stock values (2, 0)",
                        "insert into stock (pieces) values (0)",
                        "begin; insert into t values (1); delete from stock",
                        "table votes",
                        "select * from votes where id = 1",
                        "update votes set a = 1 where id = 1",
                        "insert into votes values (2)",
                        "listen news",
                        "create table u (a int)")) {
            long start = world.now();
            assertFails("57P03", sql.split("; "));
            assertThat(world.now() - start).as(sql).isLessThan(SECOND_NANOS / 2);
        }
        world.network().heal();
        assertEverywhere("table stock", "1|5");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into stock values (2)",
                "insert into stock values (2); insert into apart values (2)",
                "select id from stock for update",
                "delete from stock",
                "insert into apart values (2)",
                "table apart"
            })
    void aTransactionUnderWayAtTheCutEndsWithTheOthers(String work) {
        create(
                "a int",
                "",
                "create table stock (id int primary key)",
                "create table apart (id int primary key) with (shards = 3)",
                "insert into stock values (1)");
        run(here, "begin isolation level serializable", "select id from stock where id = 1");
        cutNow();
        long start = world.now();
        assertThatThrownBy(() -> run(here, (work + "; commit").split("; ")))
                .isInstanceOf(SqlException.class);
        run(here, "rollback");
        assertThat(world.now() - start).isLessThan(7 * SECOND_NANOS);
    }

    @Test
    void anErrorNamesWhatTheUserHasCreated() {
        create(
                "a int",
                "",
                "create table makers (id int primary key)",
                "create table reviews (id int primary key, maker int references makers) with (replication = multi_primary)");
        cut();
        pass(5);
        assertThatThrownBy(() -> run(here, "table makers")).hasMessageContaining(" of database ");
        assertThatThrownBy(() -> run(here, "insert into reviews values (1, 1)"))
                .hasMessageContaining("reviews_maker_fkey");
    }

    @Test
    void theBackgroundWorkThatWaitsForAMajorityHoldsUpNoWrite() {
        create("a int", "");
        here.process().keepRefreshing();
        cut();
        pass(12);
        long start = world.now();
        for (int id = 0; id < ClientOptions.WINDOW; id++)
            run(here, "insert into t values (" + id + ")");
        assertThat(world.now() - start).isLessThan(5 * SECOND_NANOS);
    }

    @Test
    void aWriteReadsConsistentTablesAtTheirLevel() {
        create(
                "a int",
                "",
                "create table stock as select 1 as id",
                "create table prices with (consistency = eventual) as select 7 as cents",
                "create function price() returns trigger language plpgsql as 'begin new.a = (select cents from prices); if new.id = 9 then delete from stock; end if; return new; end'",
                "create trigger priced before insert on t for each row execute function price()");
        cut();
        pass(5);
        run(here, "insert into t values (2)");
        assertFails("57P03", "insert into t select id from stock");
        run(here, "set capstan.consistency = eventual", "insert into t select id from stock");
        run(
                here,
                "begin",
                "insert into t select id + 2 from stock",
                "insert into t select id + 3 from stock",
                "commit");
        assertFails("57P03", "insert into t values (9)");
        heal();
        assertEverywhere("select * from t order by id", "1|7 2|7 3|7 4|7");
    }

    @Test
    void generatedKeysOutlastRestartsAndStayUnique() {
        var file = new SimulatedSpareValues();
        here.process().useSpareValues(file);
        create("ticket serial", "", "insert into t values (0)");
        run(here, "insert into t values (1)");
        cut();
        pass(5);
        for (int id = 2; id <= 4; id++) {
            here.process().end();
            here = connectAgain(1, id);
            here.process().useSpareValues(file);
            run(here, "insert into t values (" + id + ")");
        }
        run(there, "insert into t values (5)");
        heal();
        assertEverywhere("select count(distinct ticket) from t", "6");
    }

    @Test
    void whatDriversAndToolsSendNeedsNoMajority() {
        create("a int", "");
        cut();
        pass(5);
        assertThat(rows(here, "select datname from pg_database")).contains("capstan");
        for (String sql :
                List.of(
                        "explain table t",
                        "explain analyze table t",
                        "explain update t set a = 1",
                        "explain analyze insert into t values (1, 0)"))
            assertThat(rows(here, sql)).contains(" on t");
        run(here, "begin", "update t set a = 2", "set constraints all immediate", "commit");
        heal();
        assertEverywhere("table t", "1|2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"role all", "role other"})
    void aSessionThatBeganWithOutdatedSettingsEndsAfterTheCut(String target) {
        create("a int", "");
        cut();
        pass(5);
        run(there, "alter " + target + " in database capstan set work_mem = 100");
        SqlConnection late =
                on(
                        here.process(),
                        () ->
                                new SqlConnection(here.process(), "capstan", 9, false, _ -> {})
                                        .offeringOnLoop());
        for (int idleSeconds : List.of(0, 70)) {
            pass(idleSeconds);
            long start = world.now();
            assertThat(rows(late, "show work_mem")).isEqualTo("4MB");
            assertThat(world.now() - start).isLessThan(SECOND_NANOS / 100);
        }
        run(late, "insert into t values (1)");
        heal();
        if (target.equals("role other")) run(late, "insert into t values (2)");
        else
            assertThatThrownBy(() -> run(late, "insert into t values (2)"))
                    .hasMessageContaining("outdated settings");
    }
}
