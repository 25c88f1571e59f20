package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.schema.compat.EarlierTemporaryObjects;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
        assertThat(other.outcome("insert into customer (name) values ('Ada')")).isEqualTo("23502");
        assertThat(other.outcome("drop table staging")).isEqualTo("DROP TABLE");
        assertThat(owner.rows("insert into customer (name) values ('Bob') returning id"))
                .containsExactly("1");
    }

    @Test
    void aDefaultFollowsTheChangesOfOtherSessions() {
        owner.execute(OBJECTS);
        owner.execute("create table customer (like staging including all)");
        other.execute(
                "alter table customer add n int default 7; alter table customer rename id to key");
        assertThat(owner.rows("insert into customer default values returning key, n"))
                .containsExactly("1|7");
        other.execute("alter table customer alter key set default 40");
        assertThat(owner.rows("insert into customer default values returning key"))
                .containsExactly("40");
    }

    @Test
    void aLaterSchemaChangeDoesNotLockTheTableWithTheDefault() {
        owner.execute(OBJECTS);
        owner.execute("create table customer (like staging including all)");
        other.execute("begin; insert into customer values (5)");
        owner.execute("set lock_timeout = 100");
        assertThat(owner.outcome("create table unrelated ()")).isEqualTo("CREATE TABLE");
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

    @Test
    void aDependentGivesWayToAnotherSessionsObjectWithItsName() {
        owner.execute(OBJECTS + "; create view v as select pg_temp.one()");
        other.execute("create view v as select 2");
        assertThat(owner.rows("select count(*) from pg_class where relname = 'v'"))
                .containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table t add m mood",
                "alter table t add r staging[]",
                "alter table t add g int generated always as (n + pg_temp.one()) stored",
                "alter table t add check (n > pg_temp.one())",
                "create index on t ((n + pg_temp.one()))",
                "create policy p on t using (n > pg_temp.one())",
                "create trigger g before insert on t for each row execute function pg_temp.skip()",
                "create table p (n int) partition by list ((n + pg_temp.one()))",
                "create materialized view m as select pg_temp.one()",
                "create domain d as int check (value > pg_temp.one())",
                "create type c as (m mood)",
                "create type pg_temp.c as (n int); create table typed of c",
                "create statistics s on n, (n + pg_temp.one()) from t",
                "create collation pg_temp.c (provider = icu, locale = 'sv'); create table u (s text collate pg_temp.c)",
                "create collation pg_temp.c (provider = icu, locale = 'sv'); create table u (s text); create index on u (s collate pg_temp.c)",
                "create collation pg_temp.c (provider = icu, locale = 'sv'); create table u (s text) partition by range (s collate pg_temp.c)",
                "create trigger g before update on t for each row when (new.n > pg_temp.one()) execute function suppress_redundant_updates_trigger()",
                "create domain d as mood; alter table t add d d",
                "create domain d as mood; alter table t add d d; discard temp",
                "create or replace function valid(n int) returns bool immutable return n > pg_temp.one()"
            })
    void whatEveryWriterWouldNeedCannotBeCommitted(String sql) {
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
