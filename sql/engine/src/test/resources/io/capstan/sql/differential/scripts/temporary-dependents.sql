-- What depends on a temporary object works while that exists, and ends with it.
create temp table staging (id serial, name text);
create type pg_temp.mood as enum ('ok');
create function pg_temp.one() returns int immutable return 1;
create table customer (like staging including all);
create table child () inherits (customer);
create table mixed (a bigint default nextval('staging_id_seq') + 100, b int default pg_temp.one(), c text default 'ok'::mood, d int default 4);
create function greet(staging) returns text language sql as 'select $1.name';
comment on function greet is 'greets';
create function counted() returns bigint return (select count(*) from staging);
create function twice() returns bigint return 2 * counted();
create function feel(m mood default 'ok') returns mood[] return array[m];
create function given(n int default pg_temp.one()) returns int return n;
create operator !! (function = greet, rightarg = staging);
create function add_id(int, staging) returns int return $1 + $2.id;
create aggregate ids(staging) (sfunc = add_id, stype = int, initcond = '0');
create domain feeling as mood;
create view ones as select pg_temp.one();
create view above as select *, twice() from ones;
create view plain as select d from mixed;
alter view plain alter d set default pg_temp.one();
create temp view on_top as table above;
create view objects as
    select proname::text from pg_proc where pronamespace = 'public'::regnamespace
    union all select relname from pg_class where relnamespace = 'public'::regnamespace
    union all select typname from pg_type where typnamespace = 'public'::regnamespace and typtype = 'd'
    union all select oprname from pg_operator where oprnamespace = 'public'::regnamespace
    union all select adrelid::regclass || ' ' || adnum from pg_attrdef;
table objects;
insert into staging (name) values ('Ada');
insert into customer (name) values ('Bob') returning *;
insert into child (name) values ('Cy') returning *;
insert into mixed default values returning *;
insert into plain default values returning *;
select greet(s), !! s, counted(), twice(), feel(), given(), 'ok'::feeling, obj_description('greet'::regproc) from staging s;
select ids(s) from staging s;
table on_top;

-- They can be changed like any others.
alter table customer add extra int default 5;
alter table customer rename id to key;
alter sequence staging_id_seq rename to numbers;
alter table staging add more int;
alter function greet rename to hello;
alter view ones rename to single;
insert into customer (name) values ('Di') returning *;
insert into mixed default values returning *;
select hello(s) from staging s;
table above;
begin;
alter table customer alter key drop default;
drop function twice cascade;
savepoint s;
discard temp;
table objects;
rollback to s;
table objects;
rollback;
table objects;
create or replace function given(n int default 2) returns int return n;
drop table staging;
drop function pg_temp.one;
drop table staging cascade;
table objects;
insert into customer (name) values ('Ed');
insert into mixed default values returning *;
discard temp;
table objects;
insert into mixed default values returning *;
select given();

-- The same at a commit, also for temporary dependents.
begin;
create temp table brief (id serial, name text) on commit drop;
create table lasting (like brief including defaults);
create temp table copied (like brief including defaults, whole brief, check (id > 0), check ('brief'::regclass is not null));
create index on copied (whole);
create temp view naming as select 'brief'::regclass;
create function of_brief(brief) returns int return 1;
create function pg_temp.of_brief(brief[]) returns int return 1;
insert into lasting (name) values ('a') returning *;
insert into copied (name, whole) values ('b', (1, 'c'));
commit;
table objects;
insert into lasting (name) values ('a');
insert into copied values (7, 'd');
insert into copied values (0, 'd');
table copied;
table naming;

-- A transaction can use a temporary function anywhere.
create function pg_temp.one() returns int immutable return 1;
create function pg_temp.mark() returns trigger language plpgsql as 'begin new.name := ''marked''; return new; end';
begin;
create trigger marking before update on lasting for each row execute function pg_temp.mark();
update lasting set id = id;
drop function pg_temp.mark cascade;
commit;
alter table lasting add filled int default pg_temp.one();
alter table lasting alter id type bigint using id + pg_temp.one();
create table made as select pg_temp.one();
discard all;
insert into lasting values (9);
table lasting;
table made;

-- A sequence and its owner are in one schema.
create temp table owning (n int);
create temp sequence fleeting;
create sequence stays owned by owning.n;
alter sequence fleeting owned by lasting.id;
create table heir () inherits (owning);
create materialized view kept as table owning;

-- A name means the temporary object that hides a permanent one.
create sequence counter start 100;
create temp sequence counter;
create type shade as enum ('dark', 'light');
create type pg_temp.shade as enum ('light', 'dark');
create table source as select 1 n;
create temp table source as select 2 n;
create view counting as select 'counter'::regclass s, nextval('counter') n;
create temp view counting_too as select nextval('counter') n;
create view shaded as select 'dark'::shade < 'light' a, shade 'dark' < 'light' b;
create function drawn() returns bigint return nextval('counter') + (select n from source);
create domain amount as int;
alter domain amount set default nextval('counter');
create table paid (w int default 0, x bigint default nextval('counter') * 2);
alter table paid alter w set default nextval('counter');
table counting;
table counting_too;
table shaded;
select drawn();
insert into paid default values returning *;
discard temp;
select lastval();
table counting;
table shaded;
select drawn();
select 1::amount;
insert into paid default values returning *;

-- The parts of permanent tables and types last across transactions.
create type pg_temp.mood as enum ('sad', 'ok');
create function pg_temp.one() returns int immutable return 1;
create function pg_temp.mark() returns trigger language plpgsql as 'begin new.note := ''marked''; return new; end';
create temp table pair (a int, b text);
create table wide (id int primary key, m mood not null default 'ok', note text, p pair, g int generated always as (id + pg_temp.one()) stored, last int, check (id > pg_temp.one()), check (last > 0));
insert into wide (id, p) values (2, (1, 'a'));
create trigger marking before insert on wide for each row execute function pg_temp.mark();
create unique index shifted on wide ((last + pg_temp.one()));
create index by_mood on wide (m, id);
create policy few on wide using (id > pg_temp.one());
create policy many on wide using (id > 0);
create statistics of_mood on m, id from wide;
comment on column wide.m is 'a mood';
comment on index shifted is 'shifted';
create view of_wide as table wide;
create view ids as select id from wide;
create materialized view frozen as select id, pg_temp.one() from wide;
create index on frozen (id);
create domain big as int check (value > pg_temp.one()) check (value < 10);
create type state as (n int, m mood, s text);
create table states (s state, b big);
create table split (k int, m mood, note text) partition by list (k);
create table split_1 partition of split for values in (1);
create trigger marking before insert on split for each row execute function pg_temp.mark();
create index on split (m);
create view parts as
    select attrelid::regclass || ' ' || attnum || ' ' || attname from pg_attribute
        where attrelid::regclass::text in ('wide', 'state', 'split_1') and attnum > 0 and not attisdropped
    union all select conname from pg_constraint where connamespace = 'public'::regnamespace
    union all select tgname from pg_trigger
    union all select polname from pg_policy
    union all select stxname from pg_statistic_ext
    union all select description from pg_description where objoid >= 16384;
table parts;
table objects;
insert into wide (id) values (1);
insert into wide (id, m, last) values (3, 'sad', 5) returning *;
insert into wide (id, last) values (4, 5);
insert into wide (id, last) values (4, 5) on conflict ((last + pg_temp.one())) do update set m = 'ok' returning *;
insert into states values ((1, 'ok', 'x'), 1);
insert into states values ((1, 'ok', 'x'), 2);
insert into split values (1, 'ok') returning *;
create table split_2 partition of split for values in (2);
insert into split values (2, 'sad') returning *;
table frozen;
refresh materialized view frozen;
table frozen;
alter type mood add value 'glad';
alter type mood rename to temper;
alter table wide add extra int default 7;
alter table wide alter last type bigint;
alter table wide rename note to remark;
alter table wide rename remark to note;
create index concurrently on wide (extra);
reindex table wide;
analyze wide;
vacuum;
update wide set m = 'glad' where id = 2;
select id from wide where m = 'glad';
select id from wide where last + pg_temp.one() = 6;
begin;
truncate wide;
drop trigger marking on wide;
savepoint s;
drop type temper cascade;
insert into wide (id) values (5) returning *;
rollback to s;
insert into wide (id) values (5) returning *;
rollback;
table of_wide;
table states;
drop function pg_temp.one;
drop function pg_temp.mark cascade;
table parts;
discard temp;
table parts;
table objects;
insert into wide (id, last) values (1, 5) returning *;
alter table wide add m text;
table wide;
table ids;
table split;
insert into states values ((2, 'y'), 1);
insert into states values ((2, 'y'), 10);
table states;
table parts;
