-- In a Swedish database: a, B, z, å, ä. By code point: B, a, z, ä, å.
select 'a' < 'B', 'a' < 'B' collate "C", 'a' < 'B' collate "default", 'a'::name < 'B', 'B' between 'a' and 'c', 'a' < any ('{B}');
select w::name > '_1', w::name < 'B', w::name < 'B'::text, w::name between 'A' and 'Z' from (values ('B'), ('a')) v (w);
select greatest('a', 'B'), least('ä', 'å'), ('a', 1) < ('B', 1), array['a'] < array['B'], 'a'::char(2) < 'B', upper('ß'), chr(97) < chr(66);
select datlocprovider, datcollate, datctype, daticulocale, current_setting('lc_collate') from pg_database where datname = current_database();
create domain word as text check (value >= 'a');
create type pair as (w text, n int);
create table t (k varchar(9) primary key, w word, plain text collate "C", doc jsonb, p pair, list text[]);
insert into t select x, x, x, jsonb_build_object('k', x, x, 1), (x, 1)::pair, array[x] from unnest('{z,B,ä,a,å}'::text[]) x;
create index on t ((doc ->> 'k'));
create index on t ((case when doc ? 'a' then 'a' else 'B' end));
create index on t (lower(w) desc);
create index on t (plain collate "default");
create index on t (w text_pattern_ops);
select k from t order by k; -- ordered
select k from t where k > 'a' order by k desc limit 3; -- ordered
select k from t order by w; -- ordered
select k from t order by plain; -- ordered
select k from t order by plain || k; -- ordered
select k from t where plain collate "default" >= 'B' order by plain collate "default"; -- ordered
select k from t order by p; -- ordered
select k from t order by list; -- ordered
select k from t where doc ->> 'k' > 'a' order by doc ->> 'k'; -- ordered
select k from t where doc ->> 'k' = 'B';
select k from t where case when doc ? 'a' then 'a' else 'B' end > 'a';
select k from t where lower(w) < 'z';
select k from t where w like 'B%';
select k from t where w > 'a';
select k from t where w in ('B', 'a');
select k from t where k like 'a%' or k = plain;
select min(k), max(w), max(plain), string_agg(k, '' order by k), array_agg(distinct doc ->> 'k'), percentile_disc(0) within group (order by k) from t;
select k, rank() over (order by doc::text) from t;
select * from (values ('B'), ('a')) v (x) group by 1 having x > '' order by 1; -- ordered
select 'B' union select 'a' order by 1; -- ordered
select * from jsonb_each_text('{"B": 1, "a": 2}') order by key; -- ordered
select (jsonb_each('{"B": 1, "a": 2}')).* order by 1; -- ordered
with recursive r (x) as (select 'B' union all select 'a' from r where x > 'a') select * from r order by x; -- ordered
create function words() returns setof text language sql as $$ values ('B'), ('a') $$;
select words() order by 1; -- ordered
create function precedes(a text, b text) returns bool language plpgsql as $$ begin return a < b; end $$;
select precedes('a', 'B');
prepare compare (text, text) as select $1 < $2;
execute compare ('a', 'B');
create view v as select k, 'x' || w as joined, 1::text as one from t where k > 'a';
select * from v order by joined; -- ordered
create table copied as select *, 'B' as b from v;
alter table copied add primary key (joined), add foreign key (k) references t, alter one type varchar(3);
select joined from copied order by 1; -- ordered
delete from t where k = 'B';
create table parted (x text) partition by range (x);
create table early partition of parted for values from ('a') to ('C');
create table late partition of parted default;
insert into parted select k from t;
select tableoid::regclass, x from parted where x < 'z';
select pg_get_viewdef('v'), pg_collation_for('a'::text);
select indexdef from pg_indexes where tablename = 't';
select attname, attcollation from pg_attribute where attrelid = 't'::regclass and attnum > 0;
select column_name, collation_name from information_schema.columns where table_name = 't';
-- A name has the collation C, which prevails over that of the database.
create table names (n name primary key, x text unique);
insert into names values ('a', 'B'), ('B', 'a');
select n < x, x < n, n::text < x, n || '' < x, greatest(n, x), x < any (array[n]), (n, 1) < (x, 1), n collate "default" < x, x::name < 'B'::text from names;
select current_database() < 'Z'::text, current_schema::text < 'Z', pg_collation_for(n), pg_collation_for(lower(n)) from names;
select n from names order by n::text; -- ordered
select n from names union select x from names order by 1; -- ordered
select a.n, b.n from names a join names b on a.n = b.x where a.n > 'B'::text;
select column_name, collation_name from information_schema.columns where table_name = 'names';
-- Keys by code point.
create table coded (w text, n int) partition by range (w);
create table coded1 partition of coded for values from ('a') to ('az');
create table coded2 partition of coded default;
create unique index on coded (w text_pattern_ops);
insert into coded values ('a'), ('Ab'), ('aä'), ('B');
insert into coded values ('B') on conflict (w) do update set n = 1 returning *;
create table refers (w text references coded (w));
insert into refers values ('Ab');
insert into refers values ('ab');
delete from coded where w = 'Ab';
select w from coded where w like 'a%' order by w; -- ordered
select w from coded where w in ('B'::name, 'a') order by w; -- ordered
create index on coded using hash (n);
alter table coded alter n type bigint;
select w from coded where n = 1;

-- The strings in jsonb follow the locale, although the keys of an index do not.
create table fruit (id serial primary key, data jsonb);
create index on fruit ((data -> 'name'));
create index on fruit (data);
insert into fruit (data) select jsonb_build_object('name', n || g) from unnest('{apple,Banana,cherry}'::text[]) n, generate_series(1, 150) g order by n, g;
set enable_seqscan = off;
select id from fruit order by data -> 'name' limit 3; -- ordered
select distinct data from fruit order by data limit 3; -- ordered
select data, count(*) from fruit group by data order by data limit 3; -- ordered
select distinct on (data) id from fruit order by data, id limit 3; -- ordered
select count(*) from fruit where data -> 'name' > '"b"' and data < '{"name": "C"}';
select count(*) from fruit where (data, id) > ('{"name": "b"}', 0);
select (array_agg(id order by data))[1], max(rank) filter (where id = 1) from (select *, rank() over (order by data) from fruit) s;
select data from fruit union select '{"name": "Zebra"}' order by 1 limit 2; -- ordered
select id from fruit order by row(data, id) limit 2; -- ordered
select count(*) from (select data from fruit) a where a < row('{"name": "b"}'::jsonb);
select greatest('"a"'::jsonb, '"B"'), array['"a"'::jsonb] < array['"B"'::jsonb];
reset enable_seqscan;

create table link (url varchar(2048) unique);
insert into link select left(string_agg(md5(g::text), ''), 2040) || n from generate_series(1, 70) g, unnest('{a,B,c}'::text[]) n group by n;
select right(url, 1) from link order by url limit 2; -- ordered
select jsonb_agg(distinct data) from fruit where id % 150 = 1;
select 'É' collate ucs_basic ilike 'é';
