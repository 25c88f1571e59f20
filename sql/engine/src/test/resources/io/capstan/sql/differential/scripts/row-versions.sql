-- The numbers differ from PostgreSQL's, so `seen` keeps them, and only comparisons show.
create table t (id int primary key, n int);
create table seen (id int, version xid);
create view unchanged as select id from t join seen using (id) where t.xmin = version;
with w as (insert into t values (1, 0), (2, 0), (3, 0), (4, 0), (5, 0) returning id, xmin) insert into seen select * from w;
select * from unchanged;
select count(distinct xmin::text), pg_typeof(min(xmin::text)::xid), bool_and(xmin = xmin::text::int) from t;
select pg_get_viewdef('unchanged');
update t set n = n where id = 1;
insert into t values (2, 0) on conflict (id) do update set n = 0 where t.xmin = (select version from seen where id = 2);
merge into t using seen on t.id = seen.id and t.id = 3 and t.xmin = version when matched then update set n = 0;
delete from t where id = 4;
insert into t values (4, 0);
select * from unchanged;

-- What does not write a row leaves its version.
select * from t for update;
begin;
update t set n = 1;
rollback;
alter table t add note text default 'x';
alter table t rename n to m;
create index on t (m);
select id from t where m = 0 and xmin in (select version from seen);
select t, to_json(t) from t where id = 5;
select seen.id, t.xmin is null from seen left join t on t.id = seen.id + 4;

-- RETURNING shows what stays, even if a trigger writes the row again.
create function touch() returns trigger language plpgsql as $$ begin update t set note = 'y' where id = new.id; return new; end $$;
create trigger touch after update of m on t for each row execute function touch();
with w as (update t set m = 1 where id < 3 returning id, xmin) insert into seen select * from w;
with w as (insert into t values (3), (6) on conflict (id) do update set m = 2 returning id, xmin) insert into seen select * from w;
select * from unchanged;
delete from t using seen where t.id = 6 and seen.id = 6 returning t.xmin = version;

create table child (id int references t on update cascade);
insert into child values (4);
update t set id = 40 where id = 4;
select child.xmin = t.xmin from child join t using (id);
create table copied as select * from t;
select count(*) from copied group by xmin;

create table parted (id int, n int) partition by list (n);
create table zero partition of parted for values in (0);
create table other (n int, id int);
alter table parted attach partition other default;
insert into parted values (7, 0), (8, 1), (9, 0);
insert into seen select id, xmin from parted;
update parted set n = 2 where id = 7;
update other set n = n where id = 8;
select id, parted.xmin = version from parted join seen using (id);

create temporary table own (n int);
insert into own values (1);
insert into own values (2);
select count(distinct xmin::text) from own;

update t set xmin = '1';
insert into t (xmin) values ('1');
select xmin from t, seen;

-- xmin is the lower half of the transaction's number, whichever is needed first.
create table doc (id int primary key, body text);
create table history (what text);
insert into doc values (1, 'a');
begin;
update doc set body = 'b';
select xmin::text::bigint = txid_current() % 4294967296, xmin = pg_current_xact_id()::xid from doc;
commit;
select xmin = pg_current_xact_id()::xid from doc;
create function keep() returns trigger language plpgsql as $$ begin
  if old.xmin::text::bigint <> txid_current() % 4294967296 then insert into history values (tg_when || old.body || old.tableoid::regclass); end if;
  if tg_when = 'AFTER' then insert into history select body from doc where ctid = new.ctid and xmin = new.xmin and tableoid = new.tableoid; end if;
  return new; end $$;
create trigger a before update on doc for each row execute function keep();
create trigger b after update on doc for each row execute function keep();
begin;
insert into history values ('first');
update doc set body = 'c';
update doc set body = 'd';
commit;
update doc set body = 'e';
table history;

-- Every update ends a ctid, also with INHERITS.
create table base (id int primary key, v int);
create table derived (w int) inherits (base);
insert into base values (1, 1);
insert into derived values (2, 2, 2);
create table places as select ctid place, tableoid source from base union all select ctid, tableoid from doc;
select count(*) from derived join places on place = derived.ctid and source = derived.tableoid;
update base set v = v;
update doc set body = body;
select count(*) from base join places on place = base.ctid and source = base.tableoid;
select count(*) from doc join places on place = doc.ctid and source = doc.tableoid;
