package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Work that has begun before another session changes a definition.
@Tag("slow")
class OutdatedDefinitionsTest {
    private static final String OLD_SNAPSHOT = "begin isolation level repeatable read; table other";

    private final TestDatabase one = new TestDatabase();
    private final TestDatabase two = one.connect();

    @BeforeEach
    void createTables() {
        one.execute(
                """
                create table t (id int primary key, v int); create table other (like t); create view w as table t;
                create function put() returns int language plpgsql as 'begin insert into t values (7, 7); return 7; end';
                create function later() returns int language plpgsql as 'begin perform pg_advisory_xact_lock(1); perform from other; return 7; end';
                create table one_row as select 1; create sequence s; select setval('s', 50)
                """);
    }

    static Stream<Arguments> writersAndChanges() {
        return Stream.of(
                        "do 'begin perform pg_advisory_xact_lock(1); insert into w values (7, 7); end'",
                        "select pg_advisory_xact_lock(1), put()",
                        "select pg_advisory_xact_lock(1), put() from one_row",
                        "insert into t values (7, later())",
                        "insert into t select 7, later()")
                .flatMap(writer ->
                        Stream.of(
                                        "create index on t (v)",
                                        "truncate t",
                                        "alter table t add w float8 default random()")
                                .map(change -> Arguments.of(writer, change)));
    }

    @ParameterizedTest
    @MethodSource("writersAndChanges")
    void aRoutineWritesByTheNewDefinition(String writer, String change) {
        one.execute("select pg_advisory_lock(1)");
        var outcome = two.blockedOutcome(writer);
        one.execute(change);
        one.execute("select pg_advisory_unlock(1)");
        assertThat(outcome.join()).matches("[A-Z].*");
        assertThat(one.rows("set enable_seqscan = off; select id from t where v = 7"))
                .containsExactly("7");
    }

    @Test
    void replacingAViewWaitsForItsWriters() {
        one.execute("begin; insert into w values (1)");
        var migration =
                two.blockedOutcome(
                        "begin; create or replace view w as table other; insert into other table t; commit");
        one.execute("commit");
        assertThat(migration.join()).isEqualTo("COMMIT");
        assertThat(one.rows("select id from w")).containsExactly("1");
    }

    @Test
    void aWriterWaitsForTheNewView() {
        one.execute("begin; create or replace view w as table other");
        var insert = two.blockedOutcome("insert into w values (1)");
        one.execute("commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
        assertThat(one.rows("select id from other")).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "drop view w| delete from w",
                "drop function put| select put()",
                "alter schema public rename to old| insert into t values (2)",
                "truncate t| insert into t values (1) on conflict do nothing"
            })
    void anOldSnapshotDoesNotUseWhatHasChanged(String change, String statement) {
        one.execute("insert into t values (1)");
        two.execute(OLD_SNAPSHOT);
        one.execute(change);
        assertThat(two.outcome("select pg_sleep(0.26)")).isEqualTo("SELECT 1");
        assertThat(two.outcome(statement)).isEqualTo("40001");
    }

    @Test
    void aRoutineUnderAQueryFindsANewPartition() {
        one.execute(
                """
                create table l (v int) partition by list (v); create table l1 partition of l for values in (1);
                create function n() returns int language plpgsql as 'begin perform later(); return (select count(*) from l); end';
                select pg_advisory_lock(1)
                """);
        var insert = two.blockedOutcome("insert into t select n() from one_row");
        one.execute("create table l2 partition of l for values in (2); insert into l values (2)");
        one.execute("select pg_advisory_unlock(1)");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
        assertThat(one.rows("select id from t")).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "lock t| select put() from one_row| SELECT 1",
                "create trigger g instead of insert on w for each row execute function skip()| insert into w values (1)| INSERT 0 0",
                "insert into ids default values| alter sequence ids_id_seq as bigint| ALTER SEQUENCE"
            })
    void oneWaitsForTheOther(String first, String second, String tag) {
        one.execute(
                "create table ids (id serial); create function skip() returns trigger language plpgsql as 'begin return null; end'");
        one.execute("begin; " + first);
        var outcome = two.blockedOutcome(second);
        one.execute("commit");
        assertThat(outcome.join()).isEqualTo(tag);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "txid_current()", "pg_try_advisory_xact_lock(1)"})
    void aQueryWithoutTablesFixesTheSnapshot(String value) {
        two.execute("begin isolation level repeatable read; select " + value);
        one.execute("insert into t values (1)");
        assertThat(two.rows("table t")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"restart 100, 100", "increment 50, 100"})
    void anOldSnapshotDrawsFromTheAlteredSequence(String option, String value) {
        two.execute(OLD_SNAPSHOT);
        one.execute("alter sequence s " + option);
        assertThat(two.rows("select nextval('s')")).containsExactly(value);
        assertThat(two.rows("select last_value from s")).containsExactly(value);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 200})
    void nextvalWaitsForAlterSequence(int earlierValues) {
        for (int i = 0; i < earlierValues; i++) two.execute("select nextval('s')");
        one.execute("begin; alter sequence s increment 1");
        var insert = two.blockedOutcome("insert into t values (nextval('s'))");
        one.execute("select setval('s', nextval('s') + 999); commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
        assertThat(one.rows("select id from t"))
                .containsExactly(Integer.toString(1051 + earlierValues));
    }

    @Test
    void setvalIsRolledBackWithAlterSequence() {
        one.execute(
                "begin; savepoint p; alter sequence s minvalue 0; select setval('s', 0); rollback to p");
        assertThat(one.rows("select nextval('s')")).containsExactly("51");
    }

    @Test
    void valuesThatARoutineDrawsUnderALockAscend() {
        one.execute("begin; select pg_advisory_xact_lock(1)");
        var block =
                two.blockedOutcome(
                        "do $$begin perform nextval('s') from generate_series(1, 70); perform later(); insert into t values (nextval('s'), 2); end$$");
        one.execute("insert into t values (nextval('s'), 1); commit");
        assertThat(block.join()).isEqualTo("DO");
        assertThat(one.rows("select v from t order by id")).containsExactly("1", "2");
    }

    @Test
    void aDefaultLooksUpASequenceThatItNamesAsText() {
        one.execute("alter table t alter id set default nextval('s'::text)");
        one.execute("alter sequence s rename to old; create sequence s start 500");
        assertThat(one.rows("insert into t default values returning id")).containsExactly("500");
    }

    @Test
    void aChosenRoleDoesNotPassToTheNextOfItsName() {
        one.execute(
                "create role a; create role b; grant select on t to b; create user u in role a");

        TestDatabase user = one.connectAs("u");
        user.execute("set role a");
        one.execute("alter role a rename to old; alter role b rename to a");
        user.execute("select pg_sleep(1)");
        assertThat(user.outcome("table public.t")).isEqualTo("42501");
    }

    @Test
    void anInsertWaitsForANewDefault() {
        one.execute("alter table t alter id set default nextval('s')");
        one.execute("begin; alter table t alter id set default 9");
        var insert = two.blockedOutcome("insert into t default values");
        one.execute("commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
        assertThat(one.rows("select id from t")).containsExactly("9");
    }

    @Test
    void aCursorDrawsValuesAfterAnUnrelatedChange() {
        two.execute(
                "begin; declare c cursor for select nextval('s') from generate_series(1, 2); fetch c");
        one.execute("truncate other");
        assertThat(two.rows("fetch c")).containsExactly("52");
    }

    @Test
    void aGrantToARoleThatIsDroppedMeanwhileFails() {
        one.execute("create role r");
        one.execute("begin; grant select on t to r");
        two.execute("drop role r");
        assertThat(one.outcome("commit")).isEqualTo("42704");
    }
}
