create domain code as varchar(7);
create table berth (id int primary key, code code, fee numeric(6, 2), since timestamp(3), flags bit(4), stay interval day to second, note text, unique (fee, code));
select attname, information_schema._pg_char_max_length(i, m), information_schema._pg_char_octet_length(i, m), information_schema._pg_numeric_precision(i, m), information_schema._pg_numeric_precision_radix(i, m), information_schema._pg_numeric_scale(i, m), information_schema._pg_datetime_precision(i, m), information_schema._pg_interval_type(i, m), information_schema._pg_index_position('berth_fee_code_key'::regclass, attnum)
  from pg_attribute a join pg_type t on t.oid = atttypid, lateral (select information_schema._pg_truetypid(a.*, t.*), information_schema._pg_truetypmod(a, t)) s (i, m) where attrelid = 'berth'::regclass and attnum > 0;
select 'a'::information_schema.sql_identifier, 1::information_schema.cardinal_number, nameconcatoid(repeat('n', 63)::name, 123);
select count(*) from pg_class c left join pg_type t on t.oid = reltype and typrelid = c.oid and typnamespace = relnamespace where relkind in ('r', 'v') and t.oid is null;
select count(*) from pg_proc where prorettype not in (select oid from pg_type);
select 'pg_class'::regtype, 'information_schema.tables[]'::regtype, pg_typeof(n), 'anyelement'::regtype from pg_namespace n limit 1;
select typname, typtype, typarray from pg_type where typname in ('anyarray', 'anyenum', 'xml', 'pg_lsn', 'regoperator');

create view fees as select fee, 1 as one, b.id from berth b;
create view of_view as select id from (select * from fees) s;
select ev_class::regclass, m[1]::oid::regclass, m[2] from pg_rewrite, regexp_matches(ev_action, ':resorigtbl (\d+) :resorigcol (\d+)', 'g') m where ev_class = 'fees'::regclass;

create schema hidden;
create operator hidden.<+> (leftarg = int, rightarg = int, function = int4pl);
create function short(code) returns bool return length($1) < 3;
create operator !!! (rightarg = code, function = short);
select oid::regoper, oid::regoperator, pg_operator_is_visible(oid), oprcom::regoper from pg_operator where oprname in ('<+>', '!!!');
select '+(int, int)'::regoperator, '-(none,int8)'::regoperator::regoper, '!!!'::regoper, 'hidden.<+>(int4,int4)'::regoperator, to_regoperator('<+>(int,int)'), to_regoper('+');
select '+'::regoper;
select '+(text,bool)'::regoperator;

select '16/b374d848'::pg_lsn, pg_wal_lsn_diff('FFFFFFFF/0', '0/1'), '0/1'::pg_lsn - '1/0', 'FFFFFFFF/0'::pg_lsn > '1/0', pg_last_wal_replay_lsn(), pg_current_wal_lsn() >= '0/0';
select '16'::pg_lsn;
select pg_size_pretty(sum(n)), pg_size_pretty(-1.5) from (values (123456789::int8)) s (n);
select * from pg_stat_bgwriter, pg_stat_archiver, pg_stat_wal, pg_stat_database, pg_stat_database_conflicts, pg_stat_ssl, pg_stat_slru, pg_stat_sys_tables, pg_stat_xact_user_tables limit 0;
select hashtextextended('harbour', 0), hashtextextended('a longer name of a lock', -7);

select has_parameter_privilege('work_mem', 'set'), has_parameter_privilege('pg_monitor'::regrole::oid, 'work_mem', 'SET'), 'internal'::regtype::oid, pg_relation_size('berth', 'fsm'), pg_relation_filepath('fees');

set work_mem = '8MB';
select name, setting, unit, vartype, context, source, min_val, max_val, enumvals, boot_val, reset_val from pg_settings where name in ('work_mem', 'enable_sort', 'bytea_output', 'search_path', 'cursor_tuple_fraction');
set max_connections = 5;
reset block_size;
begin isolation level serializable, read only, deferrable;
show transaction_deferrable;
commit;
show transaction_deferrable;

-- Test frameworks open cursors for prepared statements.
create function first_of(query text) returns int language plpgsql as $$
declare rows refcursor; n int;
begin open rows for execute query; fetch rows into n; close rows; return n; end $$;
prepare doubled (int) as select $1 * 2;
select first_of('execute doubled(4)');

-- What older dumps begin with.
set default_with_oids = false;
set default_with_oids = true;
create or replace procedural language plpgsql;
set escape_string_warning = off;
set standard_conforming_strings = off;
create view escaped as select 'it\'s\n' a, text'\\' b, E'\\' c, $$\n$$ d, /* ' */ 'x''\101' "\", '\\001'::bytea;
select N'a\\b' a, case when true then'\\' end b;
set standard_conforming_strings = on;
select *, '\n' from escaped;
