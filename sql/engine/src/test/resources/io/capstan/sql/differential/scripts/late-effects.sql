-- The functions of a select list run when their row is fetched.
create table jobs (id int primary key, taken bool default false);
create table log (n bigint);
create sequence numbers;
insert into jobs select generate_series(1, 100);
create function take(n int) returns int language sql as 'update jobs set taken = true where id = n returning id';
create function logged() returns bigint language plpgsql as 'begin return (select count(*) from log); end';
do $$ declare c cursor for select take(id) from jobs order by id; n int; begin open c; fetch c into n; fetch c into n; close c; end $$;
select count(*) from jobs where taken;
begin;
declare c scroll cursor for select id, take(id + 10), logged(), nextval('numbers') from jobs order by id limit 50;
select count(*) from jobs where taken;
fetch 2 from c;
insert into log values (1);
move 2 in c;
fetch c;
commit;
select count(*), currval('numbers') from jobs where taken;
do $$ declare r record; begin for r in select logged() from jobs loop insert into log values (r.logged); end loop; end $$;
select sum(n) from log;
begin;
do $$ declare r record; begin for r in select logged() from jobs loop insert into log values (r.logged); end loop; end $$;
commit;
select sum(n) from log;
do $$ declare r record; begin for r in select id, logged() from jobs order by id loop insert into log values (r.logged); if r.id >= 5 then commit; end if; end loop; end $$;
select sum(n) from log;
do $$ declare n int; begin for n in select take(id) from jobs order by id desc loop execute 'select 1'; exit; end loop; end $$;
select count(*) from jobs where taken;
do $$ declare c cursor for select logged() from jobs for update; begin for r in c loop insert into log values (r.logged); delete from jobs where current of c; end loop; end $$;
select sum(n), (select count(*) from jobs) from log;

-- Deferred keys and triggers keep the order of their rows, and of their names.
create table parent (id int primary key);
create table child (id int references parent initially deferred);
create function add_parent() returns trigger language plpgsql as 'begin insert into parent values (new.id + tg_argv[0]::int); return null; end';
create constraint trigger late after insert on child initially deferred for each row execute function add_parent(0);
insert into child values (1);
drop trigger late on child;
create constraint trigger "Early" after insert on child initially deferred for each row execute function add_parent(0);
insert into child values (1), (2);
drop trigger "Early" on child;
create constraint trigger late after insert on child initially deferred for each row execute function add_parent(1);
insert into child values (2), (3), (4);
insert into child values (6), (5);
begin;
insert into child values (5), (6);
set constraints all immediate;
commit;
table parent;

-- A subquery sees the setting of its own row, also once it would rather use a hash table.
create table tenant as select g id, 0 as least from generate_series(1, 40) g;
create table sale as select id tenant, 10 * id amount, 0 shop from tenant;
set app.tenant = 1;
select set_config('app.tenant', id::text, true), (select sum(amount) from sale where tenant = current_setting('app.tenant')::int and amount > t.least) from tenant t;
select set_config('app.tenant', id::text, true), (select sum(amount) from sale where tenant = current_setting('app.tenant')::int and shop = t.least) from tenant t;

-- A stable function keeps the cursor's snapshot, and a sequence advances only for fetched rows.
create function logged_before() returns bigint stable language sql as 'select count(*) from log';
begin;
declare c cursor for select coalesce(take(id), 0) + logged_before() from parent;
declare d cursor for select nextval('numbers') from parent;
insert into log values (1);
fetch all from c;
fetch d;
commit;
select nextval('numbers');

-- A statement reads a large object as it was at its start.
begin;
select lo_from_bytea(7, 'harbour');
select lo_put(7, 0, 'H'), lo_put(7, 0, 'Ab'), lo_put(7, 5, 'longer'), lo_get(7), lo_get(7, 1, 5);
select lo_truncate(lo_open(7, 131072), 2), lo_get(7), lo_get(7, 4, 2);
do $$ begin perform lo_put(7, 0, 'c'); assert lo_get(7) = 'cb'; end $$;
rollback;
