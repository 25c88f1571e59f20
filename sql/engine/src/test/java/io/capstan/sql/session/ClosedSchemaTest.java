package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whoever names an object needs USAGE of its schema. Whoever runs a stored text does not.
class ClosedSchemaTest {
    private final TestDatabase db = new TestDatabase();

    ClosedSchemaTest() {
        db.execute("create role ann");
        db.execute(
                """
                create schema closed;
                create table closed.items (id int);
                create function closed.f(int) returns int immutable language sql as 'select $1';
                create function closed.fire() returns trigger language plpgsql as 'begin return new; end';
                create function fire() returns trigger language plpgsql as 'begin return new; end';
                create procedure closed.p() language sql as 'select 1';
                create function by_name() returns int language sql as 'select closed.f(1)';
                create function around() returns int return by_name();
                create table own (id int);
                create view shown as select * from own;
                grant create on schema public to ann;
                grant select on closed.items to public;
                alter table own owner to ann;
                alter view shown owner to ann;
                prepare q (int) as select $1
                """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select closed.f(1)",
                "select by_name()",
                "select around()",
                "call closed.p()",
                "execute q (closed.f(1))",
                "do 'declare x int := closed.f(1); begin end'",
                "create temp view v as select closed.f(1)",
                "create view v as select * from closed.items",
                "create materialized view v as select closed.f(1) with no data",
                "create table t as select closed.f(1)",
                "create table t (a int default closed.f(1))",
                "create index on own (closed.f(id))",
                "create table t (a int); alter table t alter a type bigint using closed.f(a)",
                "alter view shown alter id set default closed.f(1)",
                "create policy p on own using (closed.f(id) = 1)",
                "create domain d as int check (closed.f(value) = 1)",
                "create function g() returns int return closed.f(1)",
                "create function g(a int = closed.f(1)) returns int return a",
                "create operator !! (rightarg = int, function = closed.f)",
                "create aggregate g(*) (sfunc = closed.f, stype = int)",
                "create trigger t before insert on own execute function closed.fire()",
                "create trigger t before insert on own when (closed.f(1) = 1) execute function fire()"
            })
    void namingAnObjectNeedsUsage(String statement) {
        db.execute("select around(); set role ann");
        assertThat(db.outcome(statement)).isEqualTo("42501");
        db.execute("reset role; grant usage on schema closed to ann; set role ann");
        db.execute(statement);
    }

    @Test
    void storedTextsRunWithoutUsage() {
        db.execute(
                """
                create domain d as int default closed.f(1) check (closed.f(value) > 0);
                create table t (a int default closed.f(1) check (closed.f(a) > 0), b d, c int generated always as (closed.f(a)) stored)
                    partition by list (closed.f(a));
                create table rest partition of t default;
                create unique index on rest (closed.f(a)) where closed.f(a) > 0;
                create trigger t before insert on t for each row when (closed.f(new.a) > 0) execute function closed.fire();
                create view v as select * from t where closed.f(a) > 0 with check option;
                alter view v alter a set default closed.f(3);
                create view over_closed as select * from closed.items;
                create materialized view m as select closed.f(1);
                create function g(a int = closed.f(1)) returns int return closed.f(a);
                create function h() returns int begin atomic select closed.f(max(a)) from t; end;
                grant all on v to ann;
                alter table t owner to ann;
                alter table rest owner to ann;
                alter materialized view m owner to ann;
                set role ann
                """);
        db.execute(
                "insert into t default values on conflict do nothing; insert into v default values; update t set b = default");
        db.execute(
                "create table two partition of t for values in (2); create table copied (like t including all)");
        db.execute(
                "alter table t add e d, add r float8 default random(); alter table t rename a to z");
        db.execute("reindex table rest; analyze t; refresh materialized view m");
        db.execute(
                "create view mine as select g() from v, over_closed; do 'declare x d := g(); begin end'");
        assertThat(db.rows("select g() + h()")).containsExactly("4");
    }
}
