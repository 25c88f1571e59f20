-- Triggers write what they see to a log, whose order is that of their firing.
create table log (n serial primary key, line text);
create function note() returns trigger language plpgsql as $$
begin
  insert into log (line) values (concat_ws(' ', tg_name, tg_when, tg_op, tg_level, tg_table_name,
    case when tg_level = 'ROW' and tg_op <> 'INSERT' then old::text end,
    case when tg_level = 'ROW' and tg_op <> 'DELETE' then new::text end, array_to_string(tg_argv, ',')));
  if tg_level = 'STATEMENT' then return null; end if;
  if tg_op = 'DELETE' then return old; end if;
  return new;
end $$;
create function lines() returns setof text language sql as $$
  with gone as (delete from log returning *) select line from gone order by n $$;
create function watch(name text) returns void language plpgsql as $$
begin
  execute format('create trigger bs before insert or update or delete on %s execute function note()', name);
  execute format('create trigger br before insert or update or delete on %s for each row execute function note()', name);
  execute format('create trigger ar after insert or update or delete on %s for each row execute function note()', name);
  execute format('create trigger az after insert or update or delete on %s for each statement execute function note()', name);
end $$;

-- The order of firing.
create table t (id int primary key, v text);
select watch('t');
insert into t values (1, 'a'), (2, 'b');
update t set v = v || '!' returning *;
delete from t where id = 2;
delete from t where false;
select lines(); -- ordered
insert into t values (1, 'c'), (3, 'd') on conflict (id) do update set v = excluded.v;
insert into t values (1, 'e'), (4, 'f') on conflict do nothing;
select lines(); -- ordered
merge into t using (values (1), (3), (5)) s (id) on t.id = s.id
  when matched and t.id = 1 then update set v = 'm' when matched then delete when not matched then insert values (s.id, 'n');
select lines(); -- ordered
with d as (delete from t where id = 4 returning *) select * from d;
with i as (insert into t values (6, 'w') returning id) insert into t select id + 1, 'x' from i;
select lines() order by 1; -- ordered
create trigger tb before truncate on t execute function note(1, 007, 2.50, word, 'two words', "Q");
create trigger ta after truncate on t execute procedure note();
truncate t;
select lines(); -- ordered

-- BEFORE triggers change or cancel rows, in the order of their names.
create table b (id int primary key, v int check (v < 100), twice int generated always as (v * 2) stored);
create function bump() returns trigger language plpgsql as $$
begin
  if new.v < 0 then return null; end if;
  new.v := new.v * tg_argv[0]::int + coalesce(new.twice, 1);
  return new;
end $$;
create trigger second before insert or update on b for each row execute function bump(3);
create trigger first before insert or update on b for each row execute function bump(2);
insert into b values (1, 1), (2, -1), (3, 0) returning *;
update b set v = id - 2 returning *;
insert into b values (4, 50);
insert into b values (1, 2) on conflict (id) do update set v = excluded.v - 10 returning *;
table b;
create function keep() returns trigger language plpgsql as $$ begin return null; end $$;
create trigger keep before delete on b for each row when (old.id = 1) execute function keep();
delete from b returning id;

-- UPDATE OF and WHEN.
create table w (id int primary key, a int, b text, g int generated always as (a + 1) stored);
insert into w values (1, 1, 'x'), (2, 2, 'y');
create trigger of_a after update of a on w for each row execute function note();
create trigger of_g after update of g on w execute function note();
create trigger differs after update on w for each row when (old.* is distinct from new.*) execute function note();
create trigger grows after update of b, a on w for each row when (new.a > old.a and new.b <> 'y') execute function note();
create trigger never before update on w when (false) execute function note();
update w set b = b;
update w set a = a;
update w set a = a + 1;
select lines(); -- ordered
select pg_get_triggerdef(oid), pg_get_triggerdef(oid, true), tgtype, tgattr, tgnargs, tgargs, tgenabled from pg_trigger where tgrelid in ('w'::regclass, 't'::regclass);
alter table w rename column a to c;
alter table w add column d int;
update w set d = 1, c = c + 1 where id = 1;
select lines(); -- ordered
select trigger_name, event_manipulation, action_order, action_condition, action_statement, action_orientation, action_timing
  from information_schema.triggers where event_object_table in ('w', 'b');
select trigger_name, event_object_column from information_schema.triggered_update_columns;
alter table w alter b type varchar;
alter table w drop b;
alter table w drop b cascade;
select tgname from pg_trigger where tgrelid = 'w'::regclass;
select relname, relhastriggers from pg_class where relname in ('w', 'log');

-- Switching, renaming, replacing, dropping.
create table s (id int primary key);
create trigger o after insert on s for each row execute function note();
create trigger r after insert on s for each row execute function note();
create trigger a after insert on s for each row execute function note();
alter table s enable replica trigger r, enable always trigger a;
insert into s values (1);
set session_replication_role = replica;
insert into s values (2);
reset session_replication_role;
alter table s disable trigger user;
insert into s values (3);
alter table s enable trigger o;
alter trigger o on s rename to p;
alter trigger p on s rename to a;
create or replace trigger r before insert on s for each row execute function note('again');
comment on trigger r on s is 'replaced';
insert into s values (4);
select lines(); -- ordered
select tgname, tgenabled, obj_description(oid, 'pg_trigger') from pg_trigger where tgrelid = 's'::regclass;
alter table s disable trigger missing;
drop trigger missing on s;
drop trigger if exists missing on s;
drop trigger if exists missing on nowhere;
drop trigger p on s;
drop function keep();
drop function keep() cascade;
drop table s;

-- Refusals.
create view v as select id, v from t where id > 0;
create sequence q;
create function plain() returns int language sql as 'select 1';
create trigger bs before insert on t execute function note();
create trigger x before insert on t execute function missing();
create trigger x before insert on t execute function plain();
create trigger x before insert on q execute function note();
create trigger x before insert or insert on t execute function note();
create trigger x instead of insert on t for each row execute function note();
create trigger x before insert on v for each row execute function note();
create trigger x before truncate on v execute function note();
create trigger x instead of insert on v execute function note();
create trigger x instead of update of v on v for each row execute function note();
create trigger x instead of update on v for each row when (true) execute function note();
create trigger x before truncate on t for each row execute function note();
create trigger x before update of nope on t execute function note();
create trigger x before update of v, v on t execute function note();
create trigger x before insert on t for each row when (old.id = 1) execute function note();
create trigger x before delete on t for each row when (new.id = 1) execute function note();
create trigger x before update on t when (new.id = 1) execute function note();
create trigger x before update on t for each row when (id = 1) execute function note();
create trigger x before update on t for each row when (new.id) execute function note();
create trigger x before update on t for each row when (new.id = (select 1)) execute function note();
create trigger x before update on t for each row when (new.tableoid = 1) execute function note();
create trigger x before update on b for each row when (new.twice = 1) execute function note();
create trigger x before update on b for each row when (new is null) execute function note();
create trigger x before insert on t referencing new table n execute function note();
create trigger x after insert on t referencing old table n execute function note();
create trigger x after insert or update on t referencing new table n execute function note();
create trigger x after update on t referencing new table n old table n execute function note();
create trigger x after update on t referencing new row n for each row execute function note();
create or replace constraint trigger x after update on t for each row execute function note();
select note();

-- Views.
create table people (id int primary key, name text);
create view shouted as select id, upper(name) as name, length(name) as size from people;
create function write_through() returns trigger language plpgsql as $$
begin
  if tg_op = 'DELETE' then delete from people where id = old.id; return old; end if;
  if new.name is null then return null; end if;
  insert into people values (new.id, lower(new.name)) on conflict (id) do update set name = excluded.name;
  new.size := length(new.name);
  return new;
end $$;
create trigger bs before insert or update or delete on shouted execute function note();
create trigger az after insert or update or delete on shouted execute function note();
create trigger through instead of insert or update or delete on shouted for each row execute function write_through();
alter view shouted alter name set default 'Nobody';
insert into shouted values (1, 'Ada'), (2, null), (3, default) returning *;
update shouted set name = name || 'm' where size = 3 returning *;
create view first as select name, id from shouted where id = 3 with check option;
update first set name = 'Some' returning *;
insert into first values ('Other', 4);
delete from shouted using people p where p.id = shouted.id and p.name = 'some' returning *;
table people;
select lines(); -- ordered
select table_name, is_updatable::text, is_trigger_updatable::text, is_trigger_insertable_into::text from information_schema.views where table_name in ('shouted', 'v');
create trigger unused before insert on v execute function note();
insert into v values (1, 'v');
select lines(); -- ordered

-- Transition tables.
create function summary() returns trigger language plpgsql as $$
declare was text; is_now text;
begin
  if tg_op <> 'INSERT' then select string_agg(o::text, ' ' order by o.id) into was from o; end if;
  if tg_op <> 'DELETE' then execute 'select string_agg(n::text, '' '' order by id) from n' into is_now; end if;
  insert into log (line) values (concat_ws(' ', tg_name, tg_table_name, was, '->', is_now));
  return null;
end $$;
create function summarize(name text) returns void language plpgsql as $$
begin
  execute format('create trigger si after insert on %s referencing new table as n execute function summary()', name);
  execute format('create trigger su after update on %s referencing old table o new table n execute function summary()', name);
  execute format('create trigger sd after delete on %s referencing old table o execute function summary()', name);
end $$;
create table m (id int primary key, v int);
select summarize('m');
create trigger each_row after update on m referencing old table o new table n for each row execute function summary();
insert into m values (1, 1), (2, 2);
update m set v = -v;
insert into m values (2, 5), (3, 6) on conflict (id) do update set v = excluded.v;
with one as (delete from m where id = 1) delete from m where id = 2;
delete from m where false;
select lines(); -- ordered

-- The actions of foreign keys fire triggers too.
create table parent (id int primary key);
create table child (id int primary key, p int references parent on delete cascade on update set null);
insert into parent values (1), (2), (3), (4);
insert into child values (10, 1), (11, 1), (20, 2), (30, 3);
select watch('parent'), watch('child'), summarize('child');
create trigger "A" after delete on parent for each row execute function note();
delete from parent where id < 3;
select lines(); -- ordered
update parent set id = id + 10;
select lines(); -- ordered
create table tree (id int primary key, up int references tree on delete cascade);
insert into tree values (1, null), (2, 1), (3, 2), (4, 2);
select watch('tree');
delete from tree where id = 1;
select lines(); -- ordered
set session_replication_role = replica;
insert into child values (99, 99);
reset session_replication_role;

-- Partitions get copies of row triggers.
create table p (id int, k int) partition by range (k);
create table p1 partition of p for values from (0) to (10);
select watch('p'), summarize('p');
create table p2 (k int, id int);
alter table p attach partition p2 for values from (10) to (20);
insert into p values (1, 1), (2, 11);
update p set k = k + 10 where id = 1;
update p set id = id + 10;
insert into p2 values (12, 3);
select lines(); -- ordered
alter trigger br on p rename to br2;
alter table p disable trigger ar;
alter table only p enable trigger ar;
select tgrelid::regclass, tgname, tgenabled, tgparentid <> 0 from pg_trigger where tgrelid::regclass::text in ('p', 'p1', 'p2');
drop trigger ar on p1;
create or replace trigger ar after insert on p1 for each row execute function note();
create trigger x after insert on p referencing new table n for each row execute function summary();
create trigger x after insert on p1 referencing new table n for each row execute function summary();
create function stray() returns trigger language plpgsql as $$ begin new.k := new.k + 10; return new; end $$;
create trigger stray before insert on p for each row execute function stray();
insert into p values (5, 5);
create or replace trigger stray before update on p for each row execute function stray();
insert into p values (5, 5);
update p set id = 6 where id = 5 returning tableoid::regclass, *;
alter table p detach partition p2;
drop trigger br2 on p;
select tgrelid::regclass, tgname from pg_trigger where tgrelid::regclass::text in ('p1', 'p2');
create trigger x after insert on p2 referencing new table n for each row execute function summary();
alter table p attach partition p2 for values from (10) to (20);
drop table p;
select lines(); -- ordered

-- A child's row triggers see its own columns.
create table base (id int);
create table derived (extra int) inherits (base);
insert into derived values (1, 1);
insert into base values (2);
create function more() returns trigger language plpgsql as $$ begin new.extra := new.extra + 1; return new; end $$;
create trigger more before update on derived for each row execute function more();
select watch('derived'), summarize('base');
update base set id = id + 10 returning *;
table derived;
select lines(); -- ordered

-- Constraint triggers.
create table entries (account int, amount int);
create function balanced() returns trigger language plpgsql as $$
begin
  if (select sum(amount) from entries) <> 0 then raise check_violation; end if;
  return null;
end $$;
create constraint trigger balanced after insert on entries from t deferrable initially deferred for each row execute function balanced();
create constraint trigger noted after insert on entries deferrable for each row when (new.amount > 0) execute function note();
insert into entries values (1, 1);
begin;
insert into entries values (1, 5);
savepoint s;
set constraints balanced immediate;
rollback to s;
set constraints noted deferred;
insert into entries values (2, 7);
savepoint s;
insert into entries values (3, 9);
rollback to s;
truncate entries;
rollback to s;
insert into entries values (4, -12);
select lines(); -- ordered
commit;
select lines(); -- ordered
begin;
insert into entries values (1, 5);
commit;
select conname, contype, condeferrable, condeferred, pg_get_constraintdef(oid) from pg_constraint where conrelid = 'entries'::regclass;
select pg_get_triggerdef(oid) from pg_trigger where tgrelid = 'entries'::regclass;

-- What triggers see and may change.
create table c (id int primary key, seen int);
create function counted() returns trigger language plpgsql as $$
begin
  new.seen := (select count(*) from c) * 10 + pg_trigger_depth();
  return new;
end $$;
create trigger counted before insert on c for each row execute function counted();
insert into c select generate_series(1, 3);
insert into c select id + 3 from c;
select *, pg_trigger_depth() from c;
create function meddle() returns trigger language plpgsql as $$ begin delete from c where id = old.id + 1; return new; end $$;
create trigger meddle before update on c for each row execute function meddle();
update c set seen = 0;
update c set seen = 0 where id = 1;
create function again() returns trigger language plpgsql as $$ begin insert into c values (new.id + 1); return null; end $$;
create trigger again after insert on c for each row when (new.id < 104) execute function again();
insert into c values (100);
table c;
create table endless (id int);
create function endless() returns trigger language plpgsql as $$ begin insert into endless values (1); return null; end $$;
create trigger endless after insert on endless for each row execute function endless();
insert into endless values (1);
create table same (id int, v numeric);
insert into same values (1, 1.0), (2, null);
create trigger z before update on same for each row execute function suppress_redundant_updates_trigger();
update same set v = v;
update same set v = 1.00;
create trigger y before insert on same for each row execute function suppress_redundant_updates_trigger();
insert into same values (3, 3);
create temp table scratch (id int);
select watch('scratch');
create trigger tb before truncate on scratch execute function note();
insert into scratch values (1);
truncate scratch;
select lines(); -- ordered

-- Repeated inserts are written in batches, which nothing may notice.
create table source (id int primary key);
create table copies (id int primary key check (id < 50), seen bigint);
create function copied() returns bigint stable language sql as 'select count(*) from copies';
create function copy_row() returns trigger language plpgsql as $$
declare n bigint;
begin
  insert into copies values (new.id % 100);
  get diagnostics n = row_count;
  if new.id = 4 then n := copied(); update copies set seen = n where id = 4; end if;
  if new.id = 7 then update copies set seen = (select count(*) from copies) where id = 7; end if;
  if new.id = 13 then raise division_by_zero; end if;
  return new;
end $$;
create trigger copy_row before insert on source for each row execute function copy_row();
insert into source select generate_series(1, 9);
insert into source values (10), (11), (101), (13);
create or replace trigger copy_row after insert on source for each row execute function copy_row();
insert into source values (20), (21), (22);
insert into source values (30), (31), (77);
table copies;
do $$
declare last int;
begin
  for i in 40..42 loop insert into copies values (i); end loop;
  begin
    for i in reverse 45..38 loop insert into copies values (i); last := i; end loop;
  exception when unique_violation then
    insert into copies values (49, last);
  end;
end $$;
do $$ begin for i in 46..49 loop insert into copies values (i); end loop; end $$;
select * from copies where id > 30;

-- A trigger can change the schema, but not that of a table in use.
create function ddl() returns trigger language plpgsql as $$ begin execute tg_argv[0]; return new; end $$;
create table d (a int);
create trigger d before insert on d for each row execute function ddl('alter table d add b int');
insert into d values (1);
create or replace trigger d after insert on d for each row execute function ddl('drop table d');
insert into d values (1);
create or replace trigger d after insert on d for each row execute function ddl('truncate d');
insert into d values (1);
create or replace trigger d after insert on d for each row execute function ddl('create table if not exists d2 (a int)');
insert into d values (1), (2);
create or replace trigger d before truncate on d execute function ddl('insert into d2 select * from d');
truncate d;
table d2;
create or replace trigger d after truncate on d execute function ddl('insert into d values (9)');
truncate d;
table d;
create or replace trigger d before insert on d for each row execute function ddl('create index on d (a)');
insert into d values (1);
select tgfoid::regproc, proname from pg_trigger join pg_proc p on p.oid = tgfoid where tgname = 'z';
select pg_relation_is_updatable('shouted', true), pg_relation_is_updatable('shouted', false);

-- Built-in triggers keep a column of text search current.
create table notes (id int, title varchar(20), body text, language regconfig, words tsvector);
create trigger words before insert or update on notes for each row execute function tsvector_update_trigger(words, 'pg_catalog.english', title, body);
insert into notes values (1, 'The cats', 'are sleeping', 'simple'), (2, null, 'Dogs', null) returning words;
update notes set words = 'kept' returning words;
update notes set body = 'woke up' where id = 1 returning words;
create or replace trigger words before update on notes for each row execute function tsvector_update_trigger_column(words, language, body);
update notes set body = 'are running' where id = 1 returning words;
update notes set body = '';
create or replace trigger words before update on notes for each row execute function tsvector_update_trigger(words, english, body);
update notes set body = '';
create or replace trigger words before update on notes for each row execute function tsvector_update_trigger(words, 'pg_catalog.english', body, id);
update notes set body = '';
