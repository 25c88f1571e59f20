-- The text of bodies, policies and stored expressions, and what it means after renames.
create schema shop;
create type mood as enum ('sad', 'happy');
create table stock (id int, name varchar(20), feeling mood);
create sequence numbers;
create text search configuration shop.words (copy = english);
create function twice(n int, factor int default 2) returns int immutable return n * factor;
create function shop.near(int, int) returns bool immutable return abs($1 - $2) < 2;
create operator shop.~=~ (function = shop.near, leftarg = int, rightarg = int);
create function put(id int, feeling mood default 'sad') returns int begin atomic
    insert into stock values (id, 'new', feeling) on conflict (id) do update set name = excluded.name || '!';
    update stock s set feeling = 'happy' where s.id = twice(put.id);
    with gone as (delete from stock where name = 'old' returning *) select count(*) from gone;
    select (select count(*) from stock where feeling = 'sad') + nextval('numbers');
end;
alter table stock add primary key (id);
create function sad() returns bigint return (select count(*) from stock where case feeling when 'sad' then true end);
create domain small as int default twice(1) check (twice(value) operator(shop.~=~) 4);
create statistics spread on twice(id), (feeling = 'sad') from stock;
create view counted as select nextval('numbers') > 0 as drawn, length(to_tsvector('shop.words', 'seas'));
create function pass() returns trigger language plpgsql as 'begin return new; end';
create trigger passed before insert on stock for each row when (new.feeling = 'sad') execute function pass();
create policy own on stock using (id in (select 1 from stock s where to_tsvector('shop.words', s.name) @@ 'a' and s.feeling = 'sad'));
create table spelled (
    a int default twice(factor => 3, n => 1) check (case a when 3 then true else twice(a) > 0 end),
    b timestamp default (now() at time zone 'utc') check (extract(year from b) > 2000),
    c text check (trim(c) <> substring(c from 2) and substring(c, 1, 2) <> ''));
create view texts as
    select pg_get_functiondef(oid) from pg_proc where proname in ('put', 'sad', 'store')
    union all select pg_get_constraintdef(oid) from pg_constraint where contype = 'c' and conname ~ 'small|spelled'
    union all select pg_get_expr(adbin, adrelid) from pg_attrdef
    union all select pg_get_statisticsobjdef(oid) from pg_statistic_ext
    union all select pg_get_triggerdef(oid) from pg_trigger
    union all select qual from pg_policies
    union all select pg_get_viewdef(oid) from pg_class where relname = 'counted';
table texts;
select put(1), sad();
set search_path = '';
table public.texts;
select public.put(1), public.sad();
reset search_path;
alter type mood rename value 'sad' to 'blue';
alter type mood rename to temper;
alter function twice rename to doubled;
alter function put rename to store;
alter table stock rename name to title;
alter sequence numbers rename to serials;
alter text search configuration shop.words rename to lexemes;
alter schema shop rename to market;
table texts;
alter table stock rename to stores;
select store(5), sad(), 2::small, * from counted;
select 9::small;
insert into spelled (c) values ('ab') returning a;
table stores;
