package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two open migrations that change relations and other objects.
class MixedMigrationsTest {
    private static final String SCHEMA =
            """
            create table t (v int); create table u (v int); create index i on u (v); create sequence s;
            create type e as enum ('a'); create domain d as e; create type pair as (x d);
            create schema n; create function n.f() returns int immutable return 1;
            create schema o; create function o.f() returns int immutable return 1;
            create function g(int) returns int immutable return 1;
            create function h(anyelement) returns int language sql as 'select 1';
            create operator !! (rightarg = int, function = g);
            create function stamp() returns trigger language plpgsql as 'begin return new; end';
            grant insert on u to public
            """;

    private static TestDatabase newDatabase() {
        var database = new TestDatabase();
        database.execute(SCHEMA);
        return database;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "alter table u add c int| alter type e add value 'b'",
                "alter table u add e int| drop type e cascade",
                "alter table u add n int| drop schema n cascade",
                "alter table u add f int default o.f()| drop function n.f",
                "alter table u add c int| drop operator !! (none, int)",
                "alter table u add c int| grant select on all tables in schema public to public",
                "alter table u add c int| comment on index i is 'x'",
                "alter table u add c int| create function r() returns setof u language plpgsql as 'begin end'",
                "alter table u add c int default g(1)| create function g(bigint) returns int return 2",
                "create table c (a int default nextval('s'))| alter sequence s increment 2",
                "create function a() returns int return 1| create function b() returns int return 1",
                "create type a as enum (); grant select on t to public| create schema b; grant select on u to public",
                "create table n.c ()| grant usage on schema n to public",
                "create trigger a before insert on t execute function stamp()| create trigger a before insert on u execute function stamp()",
                "create trigger a before insert on t execute function stamp()| create or replace function stamp() returns trigger language plpgsql as 'begin return null; end'",
                "create view c as select n.f()| create or replace function n.f() returns int immutable return 2"
            })
    void independentChangesCommitInEitherOrderWithoutAWait(String change, String other) {
        for (boolean commitsFirst : new boolean[] {true, false}) {
            TestDatabase a = newDatabase();
            TestDatabase b = a.connect();
            a.execute("set lock_timeout = 50; begin; create table y (); " + change);
            b.execute("set lock_timeout = 50; begin; create table z (); " + other);
            (commitsFirst ? a : b).execute("commit");
            (commitsFirst ? b : a).execute("commit");
            assertThat(a.rows("check database")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "create table n.c ()| drop schema n cascade",
                "create sequence n.c| drop schema n cascade",
                "create type n.c as enum ()| drop schema n cascade",
                "create table c (a int check (n.f() = a))| alter schema n rename to m",
                "create table c (a int default n.f())| drop function n.f",
                "create index on u ((v + n.f()))| drop function n.f",
                "create table c (a int) partition by list ((a + n.f()))| drop function n.f",
                "create materialized view c as select n.f() x| drop function n.f",
                "create policy p on u using (v = n.f())| alter function n.f rename to k",
                "create view c as select '{a}'::_e::text x| drop type e cascade",
                "create view c as select !! 1 x| drop operator !! (none, int)",
                "create table c (a e[])| drop type e cascade",
                "create table c (a d default 'a')| alter type e rename value 'a' to 'b'",
                "create table c (a pair[])| alter domain d set not null",
                "create table c (a int default 1 + nextval('s'))| drop sequence s",
                "create table c (a int check (g(a) = 1))| create function g(int, int default 0) returns int return 2",
                "create table c (a int check (h(a) = 1))| create function h(int) returns int return 2",
                "create trigger a before insert on t execute function stamp()| drop function stamp cascade",
                "alter type e add value 'b'| do $$ begin alter type e add value 'c'; end $$",
                "create or replace function k() returns int return 1| create or replace function k() returns int return 2",
                "create extension if not exists citext| create extension if not exists citext schema n",
                "grant select on t to public| grant update on t to public",
                "grant select (v) on t to public| alter table t drop v",
                "grant execute on function n.f to public| drop function n.f",
                "comment on index i is 'x'| drop index i",
                "alter default privileges grant select on tables to public| alter default privileges grant insert on tables to public",
                "insert into u values (1)| revoke insert on u from public",
                "create index on u (v)| revoke usage on schema public from public"
            })
    void aDependentChangeWaitsAndEndsAsIfItHadBegunLater(String change, String other) {
        for (List<String> order : List.of(List.of(change, other), List.of(other, change))) {
            TestDatabase serial = newDatabase();
            serial.execute(order.getFirst());
            TestDatabase a = newDatabase();
            TestDatabase b = a.connect();
            a.execute("begin; create table y (); " + order.getFirst());
            b.execute("begin; create table z ()");
            var waiting = b.blockedOutcome(order.getLast());
            a.execute("commit");
            assertThat(waiting.join()).isEqualTo(serial.outcome(order.getLast()));
            b.execute("commit");
            assertThat(a.rows("check database")).isEmpty();
        }
    }
}
