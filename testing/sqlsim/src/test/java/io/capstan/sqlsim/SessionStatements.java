package io.capstan.sqlsim;

import java.util.List;

/// The tables and the kinds of statements of which [SessionScripts] consist.
///
/// `#` stands for a key, `@` for a number that is unique, and `{a|b}` for one of the choices.
final class SessionStatements {
    /// The session ends, and a new one takes its place.
    static final String RECONNECT = "\\connect";

    static final String UNLOCK_ALL = "select 1 from pg_advisory_unlock_all()";

    /// The tables whose definitions the scripts change.
    static final List<String> TABLES =
            List.of(
                    "drop table if exists child, t, log, extra, kept",
                    "create table t (id int primary key, u int unique, n int, ticket bigint)",
                    "create table child (id int primary key, parent int references t on delete cascade)",
                    "create table log (n int)");

    /// The values of `tickets` have ten digits, by which [Interleaving] knows them.
    static final List<String> LASTING_OBJECTS =
            List.of(
                    "create sequence tickets start 1000000000",
                    "create table orders (id bigint primary key default nextval('tickets'), n int)",
                    "create table history (id bigserial primary key, key int, n int, ticket bigint)",
                    "create function claim() returns int language plpgsql as $$ declare j int; begin select id into j from t order by id for update skip locked; return j; end $$",
                    "create function adopt(p int, c int) returns int language plpgsql as $$ begin perform from t where id = p for update; if exists (select from child where parent = p) then return 0; end if; insert into child values (c, p); return 1; end $$",
                    "create function keep() returns trigger language plpgsql as $$ begin if tg_op = 'DELETE' then insert into history (key) values (old.id); return old; end if; insert into history (key, n, ticket) values (new.id, new.n, new.ticket); return new; end $$",
                    "create function keep_all() returns trigger language plpgsql as $$ begin insert into history (key, n, ticket) select id, n, ticket from changed; return null; end $$",
                    "create function stamp() returns trigger language plpgsql as $$ begin new.ticket := nextval('tickets'); return new; end $$");

    static final String ROWS =
            """
            do $$ begin
                delete from child; delete from t; delete from log; delete from orders;
                insert into t values (1, 1, 0), (2, 2, 0), (3, 3, 1);
                insert into child values (1, 1);
                delete from history;
            end $$\
            """;

    /// The history shows in which order each row's changes have drawn their values.
    static final List<String> AUDIT =
            List.of(
                    "select * from t order by id",
                    "select * from child order by id",
                    "select * from log order by n",
                    "select n from orders order by n",
                    "select key, n, rank() over (partition by key order by ticket) from history order by key, id",
                    "select relname, attname, atthasdef::int from pg_attribute join pg_class c on c.oid = attrelid where relname like 'kept%' and relkind = 'r' and attnum > 0 and not attisdropped order by 1, 2",
                    "select proname from pg_proc where proname = 'uses'");

    /// No history is kept before an insert: it holds no lock then, so any order would be right.
    static final List<String> HISTORY_TRIGGERS =
            List.of(
                    "create trigger keep after {update|insert or update or delete} on t for each row execute function keep()",
                    "create trigger keep {after|before} update or delete on t for each row{| when (old.n < 2)} execute function keep()",
                    "create {trigger keep after update on t referencing new table as changed execute function keep_all()|constraint trigger keep after update on t initially deferred for each row execute function keep()}");

    static final String STAMP_TRIGGER =
            "create trigger a_stamp before update on t for each row execute function stamp()";

    static final List<String> WRITES =
            List.of(
                    "update t set n = n + @ where id = # returning *",
                    "update t set n = n + 1 where {id|u} = # and n = 0",
                    "update t set n = n + 1 where n {=|>} 0",
                    "delete from t where id = #{| and n = 1}",
                    "insert into t values ({#|4}, @, 0){| on conflict do nothing| on conflict (id) do update set n = t.n + 1}",
                    "insert into log values (@) returning *");

    /// A value that is returned `as drawn` must be new.
    static final List<String> DRAWS =
            List.of(
                    "update t set n = n + @ where id = {1|1|#}",
                    "update t set n = n + @ where id = {1|1|#}",
                    "update t set n = n + @, ticket = nextval('tickets') where id = {1|1|#}{| returning ticket as drawn}",
                    "{select nextval('tickets')|insert into orders (n) values (@) returning id} as drawn",
                    "select id from t where id = {1|1|#} for {update|share}");

    static final List<String> ROW_LOCKS =
            List.of(
                    "select id, n from t where id = # for {update|no key update|share|key share}{|| nowait| skip locked}",
                    "select id from t where n = 0 order by id limit 1 for update{| skip locked}",
                    "select claim()");

    static final List<String> READS =
            List.of(
                    "select id, n from t order by id",
                    "select n from t where id = #",
                    "insert into log select sum(n) from t returning n");

    static final List<String> KEYS =
            List.of(
                    "insert into child values (@, #)",
                    "insert into child values (@, #)",
                    "update child set parent = # where id = 1",
                    "delete from child where parent = #",
                    "select count(*) from child where parent = #",
                    "select id from t where id = # for update",
                    "select adopt(#, @)",
                    "update t set {id|u} = {4|@} where id = #");

    static final List<String> TABLE_LOCKS =
            List.of(
                    "lock {t|t|log} in {row share|row exclusive|share|share|share row exclusive|exclusive|access exclusive} mode{|| nowait}");

    static final List<String> LOCK_AND_READ =
            List.of(
                    "lock t in {share|share row exclusive|exclusive|access exclusive} mode",
                    "select id, n from t order by id");

    static final List<String> ADVISORY_LOCKS =
            List.of(
                    "select 1 from pg_advisory_xact_lock{|_shared}({1|1|2})",
                    "select pg_try_advisory_xact_lock{||_shared}({1|1|2})::int");

    static final List<String> SESSION_LOCKS =
            List.of(
                    "select 1 from pg_advisory_lock{|_shared}({1|1|2})",
                    "select pg_try_advisory_lock{||_shared}({1|1|2})::int",
                    "select pg_advisory_unlock{||_shared}({1|1|2})::int");

    static final List<String> SCHEMA_CHANGES =
            List.of(
                    "alter table {t|log} add c@ int default 7",
                    "alter table t add constraint k@ check (n < 2)",
                    "create index i@ on {t|log} (n)",
                    "truncate log",
                    "create table if not exists extra (n int)");

    /// Each of these makes the type `scratch`, and most make the sequence `scratch_id_seq`.
    static final List<String> TEMPORARY_OBJECTS =
            List.of(
                    "create temp table scratch (id serial, n int){||| on commit delete rows| on commit drop}",
                    "create temp table scratch (id {serial primary key|int generated by default as identity}, n int)",
                    "create {type pg_temp.scratch as enum ()|temp view scratch as select 1 as id, 2 as n}");

    static final List<String> DEPENDENTS =
            List.of(
                    "create table kept (like scratch including {all|defaults})",
                    "create table kept (id {int default nextval('scratch_id_seq')|scratch|scratch[]}, n int)",
                    "create function uses({scratch|r scratch[]}) returns int language sql as 'select 1'",
                    "create function uses() returns {setof scratch|scratch} language sql as 'select 1, 2'");

    /// What an insert has drawn is not returned, since there may be gaps.
    static final List<String> TEMPORARY_USES =
            List.of(
                    "insert into {scratch|kept} (n) values (@) returning n, (id is null)::int",
                    "select {count(*) from scratch|count(*) from kept|count(*) from pg_proc where proname = 'uses'}",
                    "{drop table scratch|drop table scratch cascade|discard temp|drop table kept}");

    private SessionStatements() {}
}
