package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.backup.job.NontransactionalRows;
import io.capstan.sql.api.SilentClient;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of the children of an available parent when that is deleted.
@Tag("slow")
class OrphansTest extends ConstraintCases {
    private static final String EVACUATE =
            "update t set p = 2 where p = 1; delete from p where id = 1";
    private static final String SAVE = "update t set p = 1, body = 'saved' where id = 1";
    private static final String RENEW = "delete from p where id = 1; insert into p values (1)";
    private static final String ROWS = "select id, coalesce(p, 0) from t order by id";

    private void createChild(String action) {
        run(
                here,
                "create table p (id int primary key) with (replication = multi_primary)",
                "insert into p values (1), (2), (3)");
        create(
                "body text, more text, p int references p " + action,
                "",
                "insert into t (id, p) values (1, 1)");
    }

    @Test
    void aRowThatWasMovedAwaySurvivesAnEditWithItsOwnChildren() {
        createChild("on delete cascade");
        run(
                here,
                "create table notes (id int primary key, t int references t on delete cascade) with (replication = multi_primary)",
                "insert into notes values (1, 1), (2, 1)");
        pass(2);
        apart(EVACUATE, SAVE);
        runCleaner();
        assertEverywhere("select p, body, (select count(*) from notes) from t", "2|saved|2");
        assertEverywhere(
                "select column_name, lost, kept from capstan_conflicts('t') where kind = 'orphaned'",
                "p|1|2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "cascade#update t set p = 2; update t set p = 3; delete from p where id < 3#"
                        + SAVE
                        + "#1|3",
                "cascade#update t set p = null; delete from p where id = 1#" + SAVE + "#1|0",
                "cascade#" + EVACUATE + "; insert into p values (1)#" + SAVE + "#1|2",
                "cascade#"
                        + EVACUATE
                        + "; insert into p values (1); update t set p = 1#"
                        + SAVE
                        + "#1|1",
                "cascade#delete from p where id = 3#update t set p = 3#1|1",
                "cascade#update t set p = 2; delete from p where id = 3#update t set p = 3#1|2",
                "cascade#" + RENEW + "#insert into t (id, p) values (2, 1), (3, 2)#3|2",
                "cascade#"
                        + RENEW
                        + "#begin; "
                        + RENEW
                        + "; insert into t (id, p) values (2, 1); commit#2|1",
                "set null#" + EVACUATE + "#" + SAVE + "#1|2",
                "set null#delete from p where id = 1#"
                        + SAVE
                        + "; insert into t (id, p) values (2, 1)#1|0 2|0",
                "set null#delete from p where id = 3#update t set p = 3#1|0",
                "set null#" + RENEW + "#insert into t (id, p) values (2, 1)#1|0 2|0"
            })
    void anOrphanReturnsToAParentThatItHasHad(
            String action, String first, String later, String rows) {
        createChild("on delete " + action);
        apart(first, later);
        run(there, "vacuum t");
        assertEverywhere(ROWS, rows);
    }

    @ParameterizedTest
    @ValueSource(strings = {SAVE, "alter table t alter id set not null, add check (id > 0)"})
    void itStillReturnsAfterAFurtherChange(String change) {
        createChild("on delete cascade");
        apart(EVACUATE, SAVE);
        run(there, change, "vacuum t");
        assertEverywhere(ROWS, "1|2");
    }

    @ParameterizedTest
    @CsvSource({"'',1|2|20", "'check (p = 1 or body is null)',''"})
    void aReturnKeepsTheRulesOfTheRow(String check, String rows) {
        createChild("on delete cascade, twice int generated always as (10 * p) stored " + check);
        apart(EVACUATE, SAVE);
        run(there, "vacuum t");
        assertEverywhere("select id, p, twice from t", rows);
    }

    @ParameterizedTest
    @CsvSource({"20000,1", "1040000,1", "600000,600000"})
    void allOfADeletedOrphanIsListed(int body, int more) {
        createChild("on delete cascade");
        apart(
                "update t set body = repeat('x', " + body + "); delete from p where id = 3",
                "update t set more = repeat('y', " + more + "), p = 3; delete from p where id = 1");
        run(there, "vacuum t", "alter table t add check (id > 0)");
        assertEverywhere(ROWS, "");
        assertEverywhere(
                "select length(lost) - 2 from capstan_conflicts('t') where column_name in ('body', 'more') and kind = 'orphaned' order by column_name",
                body + " " + more);
    }

    @Test
    void alsoIfItHasManyColumnsOrSomeWithoutACell() {
        createChild(
                "on delete cascade"
                        + IntStream.range(0, 50)
                                .mapToObj(i -> ", c" + i + " int default 7")
                                .collect(Collectors.joining()));
        apart("insert into t (id, p) values (2, 3)", "delete from p where id = 3");
        run(there, "alter table t add late int default 7", "vacuum t");
        assertEverywhere("select count(*) from capstan_conflicts('t') where lost = '7'", "51");
    }

    @ParameterizedTest
    @CsvSource({
        "'',true",
        "on delete restrict,true",
        "deferrable initially deferred,true",
        "on delete set default,false",
        "on delete set null check (p > 0),false"
    })
    void withoutACascadeNobodyDeletesAParentWhileAReplicaIsAway(String action, boolean refuses) {
        createChild(action);
        cut();
        pass(5);
        run(here, "insert into t (id, p) values (2, 2)");
        for (SqlConnection side : List.of(here, there))
            assertFails(side, "57P03", "delete from p where id = 3");
        heal();
        run(there, "delete from p where id = 3");
        assertFails("23503", "insert into t (id, p) values (3, 3)");
        if (refuses) assertFails(there, "23503", "delete from p where id = 2");
        else run(there, "delete from p where id = 2");
        run(there, "vacuum t");
        assertEverywhere(ROWS, refuses ? "1|1 2|2" : "1|1 2|0");
    }

    @Test
    void aChildWhoseParentGoesBeforeItsCommitFails() {
        createChild("");
        run(here, "begin", "insert into t (id, p) values (2, 2)");
        run(there, "delete from p where id = 2");
        assertFails("23503", "commit");
        run(there, "insert into p values (2)", "vacuum t");
        pass(1);
        cut();
        run(here, "insert into t (id, p) values (2, 2)");
    }

    @Test
    void underADeferredKeyAParentCanBeReplacedBesideItsChildren() {
        createChild("deferrable initially deferred");
        run(
                here,
                ("begin; " + RENEW + "; insert into t (id, p) values (2, 1); commit; vacuum t")
                        .split("; "));
        assertEverywhere(ROWS, "1|1 2|1");
    }

    @Test
    void aNewKeyEndsTheDeletionsThatDoNotKnowIt() {
        createChild("on delete cascade");
        run(here, "begin", "delete from p where id = 3");
        run(
                there,
                "create table late (id int primary key, p int references p) with (replication = multi_primary)",
                "insert into late values (1, 3)");
        assertFails("40001", "commit");
    }

    @Test
    void aSchemaWithoutCascadesConvertsAndSaysWhatItsDeletionsNeed() {
        run(
                here,
                "create table p (id int primary key, boss int references p)",
                "create table t (id int primary key, p int references p)",
                "insert into p values (1, null), (2, 1), (3, 1)",
                "insert into t values (1, 2)",
                "alter table t set (replication = multi_primary)",
                "alter table p set (replication = multi_primary)");
        assertFails("23503", "delete from p where id = 1");
        assertFails("23503", "delete from p where id = 2");
        assertThat(rows(here, "explain (availability) delete from p where id = 3"))
                .contains("deleting from p needs all replicas of t");
        run(here, "delete from t", "delete from p");
    }

    private List<String> connectAsDump() {
        List<String> warnings = new ArrayList<>();
        on(
                        there.process(),
                        () ->
                                there.process()
                                        .open(
                                                "capstan",
                                                "capstan",
                                                new TreeMap<>(
                                                        Map.of("application_name", "pg_dump")),
                                                new SilentClient(
                                                        () -> false,
                                                        notice -> warnings.add(notice.message()))))
                .close();
        return warnings;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDumpSeesNoOrphansOrIsWarned(boolean isDeletedThere) {
        createChild("on delete cascade");
        cut();
        run(isDeletedThere ? there : here, "delete from p where id = 1");
        run(
                isDeletedThere ? here : there,
                "insert into t (id, p) values (2, 1)",
                "insert into p values (4)",
                "insert into t (id, p) values (4, 4)");
        assertThat(connectAsDump()).anyMatch(text -> text.contains("may fail to load"));
        world.network().heal();
        while (!connectAsDump().isEmpty()) pass(1);
        assertThat(rows(there, ROWS)).isEqualTo("4|4");
        assertThat(rows(there, "select id from p order by id")).isEqualTo("2 3 4");
    }

    @Test
    void oneVacuumChecksAllRestoredTablesBesideTheCleaner() {
        createChild("on delete cascade");
        run(
                here,
                "create table notes (id int primary key, t int references t on delete cascade) with (replication = multi_primary)",
                "insert into notes values (1, 1)");
        restore(backUp(), NontransactionalRows.REPLACE);
        there.process()
                .startThread(
                        0,
                        () -> there.process().removeUnusedStorage(new Database.LockTimeout(1_000)),
                        () -> {});
        pass(1);
        run(here, "vacuum", "delete from p");
        pass(1);
        assertEverywhere("table notes", "");
    }

    @Test
    void aRestoredChildKeepsItsParentThatWasReplacedAfterTheBackup() {
        createChild("on delete cascade");
        run(here, (RENEW + "; insert into t (id, p) values (1, 1), (2, 2)").split("; "));
        var backup = backUp();
        run(here, RENEW.split("; "));
        restore(backup, NontransactionalRows.REPLACE);
        run(here, "vacuum", "alter table p add check (id > 0)", "vacuum");
        assertEverywhere(ROWS, "1|1 2|2");
    }

    @Test
    void noUpdateOfAParentMakesItAnother() {
        createChild("on delete cascade");
        run(
                here,
                "alter table p add name text",
                "update p set id = id, name = 'a'",
                "insert into p values (1, 'b') on conflict (id) do update set name = excluded.name",
                "begin",
                "savepoint s",
                "delete from p",
                "rollback to s",
                "update p set name = 'c'",
                "commit");
        apart(
                "insert into p values (4); insert into t (id, p) values (4, 4)",
                "insert into p values (4)");
        run(here, "vacuum");
        assertEverywhere(ROWS, "1|1 4|4");
    }
}
