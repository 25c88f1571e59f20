package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What sessions can do on a side without a majority.
@Tag("slow")
class SideViewTest extends TentativeCases {
    @ParameterizedTest
    @ValueSource(strings = {"", "with (shards = 3)"})
    void aSideSeesItsOwnCommitsOverItsSnapshot(String options) {
        run(
                here,
                "create table many (id int primary key, v int) " + options,
                "create index on many (v)",
                "insert into many select g, g from generate_series(1, 3000) g");
        cut();
        run(there, "delete from many where id = 2999");
        run(
                here,
                "delete from many where id % 3 = 0",
                "update many set v = -v where id < 3",
                "insert into many values (0, 0), (3001, 1)");

        assertThat(rows(here, "select count(*), min(id), max(id) from many"))
                .isEqualTo("2002|0|3001");
        assertThat(rows(here, "select id from many where v < 5 order by v"))
                .isEqualTo("2 1 0 3001 4");
        assertThat(rows(here, "select id from many order by id desc limit 3"))
                .isEqualTo("3001 2999 2998");
        assertThat(rows(there, "select count(*) from many")).isEqualTo("2999");
    }

    @Test
    void constraintsHoldOnTheSide() {
        run(here, "create table child (parent int references t)", "insert into child values (1)");
        cut();
        run(here, "delete from t where id = 2", "insert into t (name) values ('b')");

        assertFails("23505", "insert into t (name) values ('a')");
        assertFails("23505", "insert into t (name) values ('b')");
        assertFails("23503", "insert into child values (2)");
        assertFails("23503", "delete from t where id = 1");
    }

    @Test
    void whatAReplayCouldNotRepeatIsRefused() {
        run(here, "create table payments (id int) with (on_partition = 'refuse')");
        cut();

        for (String sql :
                List.of(
                        "create table u (id int)",
                        "truncate t",
                        "create role joe",
                        "prepare p as delete from t; execute p",
                        "select setval('t_id_seq', 9)",
                        "select pg_advisory_lock(1)",
                        "insert into payments values (1)",
                        "begin; declare c cursor for table t; delete from t; commit"))
            assertFails("57P03", sql.split("; "));
        heal();
        assertEverywhere("select count(*) from t", "2");
    }

    @Test
    void aWriteThatMissesACommitAfterTheSnapshotIsHeld() {
        pass(2);
        cutNow();
        pass(5);
        run(there, "insert into t (id) values (3)");
        pass(9);
        run(here, "delete from t where id = 3", "delete from t where id = 4");
        heal();

        assertThat(held()).isEqualTo("answer");
    }

    @Test
    void aSessionCanTellAndCanRefuse() {
        String asks = "select capstan_is_tentative()::int";
        assertEverywhere(asks, "0");
        cut();

        assertThat(rows(here, asks) + rows(there, asks)).isEqualTo("10");
        assertFails("57P03", "set capstan.tentative = refuse", "delete from t");
    }

    @Test
    void aTransactionDoesNotOutlastItsSide() {
        cut();
        run(here, "begin", "delete from t");
        heal();

        assertFails("40001", "commit");
        assertEverywhere("select count(*) from t", "2");
    }

    @Test
    void anAvailableTableIsWrittenAsAlways() {
        run(here, "create table votes (id int primary key) with (replication = multi_primary)");
        apart("insert into votes values (1)", "insert into votes values (2)");

        assertEverywhere("select id from votes order by id", "1 2");
    }

    @Test
    void anAvailableChildNeedsAParentThatIsNotTentative() {
        run(
                here,
                "create table reviews (id serial primary key, maker int references t) with (replication = multi_primary)");
        cut();
        run(here, "insert into t (id) values (3)", "update t set n = 11");

        run(here, "insert into reviews (maker) values (1)");
        assertFails("57P03", "insert into reviews (maker) values (3)");
        assertFails("57P03", "insert into reviews (maker) values (4)");
        assertFails("57P03", "delete from t where id = 1");
        heal();
        assertEverywhere("select maker from reviews", "1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replication = multi_primary",
                "replication = quorum, conflict = lww, read_quorum = one, write_quorum = one"
            })
    void noTentativeRowIsCopiedForGood(String options) {
        run(here, "create table copies (id int primary key) with (" + options + ")");
        cut();
        run(here, "insert into t (id) values (3)");

        String copy = "insert into copies select id from t where id = ";
        assertFails("57P03", copy + 3);
        assertFails("57P03", "begin", "table t", "insert into copies values (4)", "commit");
        run(here, copy + 1);
        assertThat(rows(here, "table copies")).isEqualTo("1");
    }

    @Test
    void aTentativeDeletionInAHashedTableReachesNoAvailableOne() {
        run(
                here,
                "create table copies (id int primary key) with (replication = multi_primary)",
                "create table hashed (id int primary key) with (shards = 2)",
                "insert into hashed select generate_series(1, 5000)");
        String first = "select id from hashed limit 1";
        cut();
        run(here, "delete from hashed where id = " + rows(here, first));

        assertFails("57P03", "insert into copies " + first);
    }

    @Test
    void theMajoritySkipsTheKeysOfTheSides() {
        run(there, "select setval('t_id_seq', 143998)");
        apart("insert into t (name) values ('c')", "insert into t (name) values ('d'), ('e')");

        assertEverywhere("select id from t where id > 2 order by name", "144000 143999 200000");
    }

    @Test
    void aTableWithoutAReplicaThereStopsOnlyItsOwnStatements() {
        run(here, "create table lone (id int primary key) with (replicas = 1, shards = 6)");
        cut();

        run(here, "delete from t");
        assertFails("57P03", "table lone");
    }

    @Test
    void anApplicationCanMakeSureThatItsObjectsExist() {
        cut();
        run(
                here,
                "create schema if not exists public",
                "create table if not exists t (id int)",
                "create sequence if not exists public.t_id_seq",
                "create unique index if not exists t_name_key on t (name)");

        assertFails("57P03", "create table if not exists u (id int)");
        assertFails("57P03", "begin", "create table if not exists t ()", "delete from t", "commit");
    }
}
