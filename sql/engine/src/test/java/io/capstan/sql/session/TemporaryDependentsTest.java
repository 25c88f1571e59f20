package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.compat.EarlierTemporaryObjects;
import io.capstan.sql.store.KvScan;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What other sessions see of the definitions that use one session's temporary objects. The script
/// `temporary-dependents.sql` compares what that session sees with PostgreSQL.
class TemporaryDependentsTest {
    private static final String OBJECTS =
            """
            create temp table staging (id serial, name text);
            create type pg_temp.mood as enum ('ok');
            create function pg_temp.one() returns int immutable return 1;
            create function pg_temp.skip() returns trigger language plpgsql as 'begin return null; end'
            """;

    private final TestDatabase owner = new TestDatabase();
    private final TestDatabase other = owner.connect();

    @Test
    void aDefaultNeverDrawsFromAnotherSessionsSequence() {
        owner.execute(OBJECTS);
        owner.execute("create table customer (like staging including all)");
        other.execute(OBJECTS);
        assertThat(other.outcome("insert into customer (name) values ('Ada')")).isEqualTo("55006");
        assertThat(other.outcome("drop table staging")).isEqualTo("DROP TABLE");
        assertThat(owner.rows("insert into customer (name) values ('Bob') returning id"))
                .containsExactly("1");
        owner.session().close();
        assertThat(other.outcome("insert into customer (name) values ('Ada')")).isEqualTo("23502");
    }

    @Test
    void aLaterSchemaChangeDoesNotLockTheTableWithTheDefault() {
        owner.execute(OBJECTS);
        owner.execute("create table customer (like staging including all)");
        other.execute("begin; lock customer in share mode");
        owner.execute("set lock_timeout = 100");
        assertThat(owner.outcome("create table unrelated ()")).isEqualTo("CREATE TABLE");
    }

    static Stream<String> parts() {
        return Stream.of(
                "alter table t add m mood",
                "alter table t add r staging[]",
                "alter table t add g int generated always as (n + pg_temp.one()) stored",
                "alter table t alter n set default pg_temp.one()",
                "alter table t add check (n > pg_temp.one())",
                "create unique index on t ((n + pg_temp.one()))",
                "create policy p on t using (n > pg_temp.one())",
                "create trigger g before insert on t for each row execute function pg_temp.skip()",
                "create collation pg_temp.c (provider = icu, locale = 'sv'); alter table t add s text collate pg_temp.c",
                "create collation pg_temp.c (provider = icu, locale = 'sv'); create index on t ((n::text) collate pg_temp.c)",
                "create trigger g before update on t for each row when (new.n > pg_temp.one()) execute function suppress_redundant_updates_trigger()",
                "create domain d as mood; alter table t add d d",
                "create or replace function valid(n int) returns bool immutable return n > pg_temp.one()");
    }

    private void define(String sql) {
        owner.execute(
                "create function valid(n int) returns bool immutable return true; create table t (n int check (valid(n)))");
        owner.execute(OBJECTS);
        owner.execute(sql);
    }

    @ParameterizedTest
    @MethodSource("parts")
    void othersWriteATableOnlyAfterTheSessionWithItsPartsHasEnded(String part) {
        define(part);
        for (String sql :
                List.of(
                        "insert into t values (0)",
                        "delete from t",
                        "truncate t",
                        "alter table t add x int",
                        "create table copied (like t including all)",
                        "create table heir () inherits (t)"))
            assertThat(other.outcome(sql)).as(sql).isEqualTo("55006");
        owner.session().close();
        assertThat(other.rows("insert into t values (0), (0) returning *"))
                .containsExactly("0", "0");
        other.execute("alter table t add x int");
        assertThat(other.rows("check database")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("parts")
    void onlyACommittedDiscardFreesTheTable(String part) {
        define(part);
        owner.execute("begin; discard temp; insert into t values (0); rollback");
        assertThat(other.outcome("insert into t values (0)")).isEqualTo("55006");
        owner.execute("discard all");
        assertThat(other.rows("insert into t values (0) returning *")).containsExactly("0");
        assertThat(owner.rows("insert into t values (0) returning *")).containsExactly("0");
    }

    @Test
    void aPartEndsWithADropOrWithItsCommit() {
        define("alter table t add m mood");
        owner.execute("drop type mood cascade");
        other.execute("insert into t values (1)");
        owner.execute(
                "begin; create temp table brief () on commit drop; alter table t add b brief; commit");
        assertThat(other.rows("table t")).containsExactly("1");
        assertThat(owner.rows("table t")).containsExactly("1");
    }

    @Test
    void othersReadATableUnlessTheyWouldMissAColumnOrPolicy() {
        define(
                "insert into t values (1), (2); alter table t enable row level security; create policy every on t using (true)");
        other.execute("create role ann login; grant select on t to ann");
        TestDatabase ann = other.connectAs("ann");
        assertThat(ann.rows("table t")).hasSize(2);
        owner.execute("create policy p on t as restrictive using (n > pg_temp.one())");
        assertThat(ann.outcome("table t")).isEqualTo("55006");
        assertThat(other.rows("table t")).hasSize(2);
        owner.execute("alter table t add m mood");
        for (String sql :
                List.of(
                        "table t",
                        "select null::t",
                        "create table u (like t)",
                        "create view v as table t"))
            assertThat(other.outcome(sql)).as(sql).isEqualTo("55006");
        owner.session().close();
        assertThat(ann.rows("table t")).containsExactly("1", "2");
    }

    @Test
    void noWriteReachesAMarkedTableIndirectly() {
        owner.execute(OBJECTS);
        owner.execute(
                """
                create table parent (id int primary key); insert into parent values (1);
                create table whole (id int references parent on delete cascade) partition by list (id);
                create table part partition of whole for values in (1); insert into whole values (1);
                create view above as table part; create view front as table parent;
                create trigger g before insert or delete on part for each row execute function pg_temp.skip();
                create trigger g instead of insert on front for each row execute function pg_temp.skip();
                create domain d as int check (value > pg_temp.one()); create table of_domain (n d);
                create type c as (n int, m mood); create table of_composite (c c)
                """);
        List<String> statements =
                List.of(
                        "insert into whole values (1)",
                        "insert into above values (1)",
                        "insert into front values (2)",
                        "delete from whole",
                        "delete from parent",
                        "insert into of_domain values (0)",
                        "select row(1)::c",
                        "table of_composite");
        for (String sql : statements) assertThat(other.outcome(sql)).as(sql).isEqualTo("55006");
        owner.session().close();
        statements.forEach(other::execute);
    }

    @Test
    void anOpenTransactionCannotWritePastANewTrigger() {
        define("select 1");
        other.execute("begin isolation level repeatable read; select valid(1)");
        owner.execute(
                "create trigger g before insert on t for each row execute function pg_temp.skip()");
        assertThat(other.outcome("insert into t values (1); commit")).isEqualTo("40001");
    }

    @Test
    void anEarlierClusterVersionStoresNoMarker() {
        define("select 1");
        owner.store().setClusterVersion(15);
        String trigger =
                "create trigger g before insert on t for each row execute function pg_temp.skip()";
        assertThat(owner.outcome(trigger)).isEqualTo("0A000");
        owner.execute(
                "begin; " + trigger + "; insert into t values (1); drop trigger g on t; commit");
        assertThat(other.rows("insert into t values (2); table t")).containsExactly("2");
    }

    @Test
    void othersCanDropTheTable() {
        define("alter table t add m mood; create index on t (m)");
        other.execute("drop table t; create table t (k int)");
        assertThat(owner.rows("insert into t values (1) returning *")).containsExactly("1");
    }

    @Test
    void theCleanerRemovesTheirStorageOnlyAfterTheSession() {
        define(
                "insert into t values (1); create unique index on t ((n + pg_temp.one())); create materialized view m as select pg_temp.one()");
        other.execute("vacuum");
        owner.execute("vacuum");
        assertThat(owner.outcome("insert into t values (1)")).isEqualTo("23505");
        assertThat(owner.rows("table m")).containsExactly("1");
        assertThat(other.outcome("table m")).isEqualTo("42P01");
        owner.session().close();
        other.execute("vacuum");
        var all = new KvScan("sql.capstan", StorageKeys.prefix(1), Bytes.EMPTY, 10, null);
        assertThat(other.store().scan(all, null).entries()).hasSize(1);
    }

    @Test
    void othersCannotDropWhatATriggerUses() {
        define(
                "create function skip() returns trigger language plpgsql as 'begin return null; end'");
        owner.execute(
                "create trigger g before insert on t for each row when (new.n > pg_temp.one()) execute function public.skip()");
        assertThat(other.outcome("drop function skip")).isEqualTo("55006");
        assertThat(owner.rows("insert into t values (2) returning n")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "drop table k",
                "alter table k alter a type text",
                "drop sequence s",
                "alter function twice rename to double",
                "alter type c alter attribute b type text",
                "alter domain d add check (value > 5)",
                "drop type c cascade"
            })
    void othersChangeWhatAPartUsesOnlyAfterTheSession(String change) {
        define(
                """
                create table k (a int); create sequence s; create domain d as int; create type c as (a d, b int);
                create function twice(int) returns int immutable return $1 * 2;
                create function pg_temp.pair(int) returns c immutable language sql as 'select $1::d, $1';
                create function bound() returns int return (select pg_temp.one() + a from k);
                alter table t add check (twice(n) < bound()), alter n set default nextval('s') + pg_temp.one();
                alter table t add x c generated always as (pg_temp.pair(n)) stored
                """);
        assertThat(other.outcome(change)).isEqualTo("55006");
        owner.session().close();
        other.execute(change);
    }

    @Test
    void aSessionHearsThatAnIndexHasLostItsFunctionToAnotherOfThatName() {
        define(
                "create function h(int) returns int immutable return $1 + pg_temp.one(); create unique index on t (h(n))");
        other.execute("create function h(int) returns int immutable return 0");
        assertThat(owner.outcome("insert into t values (1), (1)")).isEqualTo("42704");
        owner.execute("insert into t values (1), (1)");
        other.execute("insert into t values (1)");
    }

    @Test
    void theCheckPassesOverATableThatItCannotRead() {
        define("alter table t add m mood");
        assertThat(other.rows("check database")).isEmpty();
    }

    @Test
    void nothingOfADependentIsStored() {
        owner.execute(OBJECTS);
        owner.execute(
                """
                create function greet(staging) returns text return $1.name;
                comment on function greet is 'c'; revoke all on function greet from public;
                create operator !! (function = greet, rightarg = staging);
                create domain feeling as mood;
                create view ones as select pg_temp.one();
                create view above as table ones
                """);
        assertThat(
                        other.rows(
                                "select objid from pg_depend where objid >= 16384 union all select objoid from pg_description where objoid >= 16384"))
                .isEmpty();
        assertThat(other.outcome("table above")).isEqualTo("42P01");
        assertThat(owner.rows("table above")).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void aRoleUsesItsDependentsWhileOthersChangeTheSchema(String isolation) {
        other.execute(
                "create role ann login; grant create on schema public to ann; grant temp on database capstan to ann");
        TestDatabase ann = other.connectAs("ann");
        ann.execute(OBJECTS);
        ann.execute(
                "create table customer (like staging including all); create function greet(staging) returns int return 2; create view v as select greet(null)");
        ann.execute("begin isolation level " + isolation + "; table v; table customer");
        other.execute(
                "create table unrelated (); grant select on unrelated to ann; revoke select on unrelated from ann");
        assertThat(ann.rows("insert into customer (name) select greet || '' from v returning *"))
                .containsExactly("1|2");
        assertThat(ann.outcome("commit")).isEqualTo("COMMIT");
        assertThat(ann.outcome("drop function greet cascade")).isEqualTo("DROP FUNCTION");
    }

    @ParameterizedTest
    @CsvSource({"view, table v", "view, drop view v", "materialized view, table v"})
    void aSessionHearsThatAnotherHasTakenTheNameOfItsDependent(String kind, String use) {
        owner.execute(OBJECTS + "; create " + kind + " v as select pg_temp.one()");
        other.execute("create view v as select 2");
        assertThat(owner.outcome(use)).isEqualTo("42704");
        assertThat(owner.rows("select count(*) from pg_class where relname = 'v'"))
                .containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table p (n int) partition by list ((n + pg_temp.one()))",
                "create table p (m mood) partition by list (m)",
                "create table k (m mood primary key)",
                "create table k (m mood unique); create table f (m mood references k (m))",
                "create type pg_temp.c as (n int); create table typed of c",
                "create type c as (m mood); create table u (c c unique)",
                "alter table t add m mood; create view v as select m::text from t",
                "alter table t add m mood; create function f(t) returns int return 1",
                "create domain d as mood; create table k (d d primary key); discard temp"
            })
    void whatCouldNotEndByItselfCannotBeCommitted(String sql) {
        owner.execute(
                "create function valid(n int) returns bool immutable return true; create table t (n int check (valid(n)))");
        owner.execute(OBJECTS);
        owner.execute("begin; " + sql);
        assertThat(owner.outcome("commit")).isEqualTo("0A000");
        assertThat(other.rows("insert into t values (0) returning *")).containsExactly("0");
        assertThat(owner.rows("insert into t values (0) returning *")).containsExactly("0");
    }

    @Test
    void whatAnEarlierReleaseStoredDoesNotAttachToASession() throws IOException {
        EarlierCatalog.loadInto(other);
        other.execute(OBJECTS);
        assertThat(other.outcome("insert into customer (name) values ('Ada')")).isEqualTo("42704");
        assertThat(other.outcome("table moods")).isEqualTo("42704");
        assertThat(other.outcome("table ones")).isEqualTo("42883");
        assertThat(other.outcome("select standard()")).isEqualTo("42704");
        assertThat(other.outcome("insert into drawing default values")).isEqualTo("42704");
        assertThat(other.outcome("drop table staging")).isEqualTo("DROP TABLE");
    }

    @Test
    void theCheckNamesThatAndItsRemedyDropsIt() throws IOException {
        EarlierCatalog.loadInto(other);
        assertThat(other.execute("check database").rows())
                .allMatch(row -> EarlierTemporaryObjects.REMEDY.equals(row.getLast()))
                .extracting(row -> row.get(1))
                .contains(
                        "default value for column id of table public.customer",
                        "column m of table public.mixed",
                        "index public.mixed_expr_idx",
                        "trigger skipping on table public.mixed",
                        "view public.ones",
                        "type public.small");
        assertThat(other.rows("check table customer")).hasSize(1);

        other.execute(EarlierTemporaryObjects.REMEDY);
        assertThat(other.rows("check database")).isEmpty();
        assertThat(other.rows("insert into mixed values (0) returning *")).containsExactly("0");
        assertThat(other.rows("select greet(1), 0::small, row(1)::holder"))
                .containsExactly("number|0|(1)");
    }
}
