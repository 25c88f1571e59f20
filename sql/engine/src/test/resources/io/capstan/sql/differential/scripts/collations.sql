create table words (id int primary key, plain text, de text collate "de-x-icu", sv varchar(20) collate "sv-x-icu", c text collate "C", p text collate "POSIX");
insert into words select n, w, w, w, w, w from unnest(array['zebra', 'Äpfel', 'apple', 'Apple', 'Bär', 'öl', 'ost']) with ordinality as t (w, n);
create index on words (de);
create index by_swedish on words (plain collate "sv-x-icu" desc);
create table bad (a int collate "C");
create table bad (a text collate missing);
select de from words order by de; -- ordered
select sv from words order by sv; -- ordered
select plain from words order by plain collate "sv-x-icu" desc; -- ordered
select de from words order by de collate "C"; -- ordered
select de from words order by de || 'x', 1; -- ordered
select de from words where de > 'apple' and de < 'p';
select de from words where de collate "C" > 'apple';
select de from words where de like 'a%' or de in ('öl', 'ost');
select de from words where de like 'A%';
select plain from words where plain < 'b' collate "sv-x-icu";
select a.id, b.id from words a join words b on a.de = b.plain;
select a.id, b.id from words a join words b on a.plain > b.de where a.id = 5;
select min(de), max(sv), max(plain), max(de::text), string_agg(de, ',' order by de), greatest('a' collate "de-x-icu", 'B') from words;
select de, rank() over (order by de) from words;
select x from (select coalesce(de, 'x') as x from words union select 'Birne') t order by x; -- ordered
select array[de] < array['b'], (de, 1) < ('b', 1), case when id > 0 then sv end < 'zz' from words;
select id from words where de < sv;
select id from words where c < p;
select id from words where c collate "C" < p collate "POSIX";
select id from words where c collate "C" < p;
select c || p from words;
select c || p from words order by 1;
select c from words union select p from words;
select c from words union all select p from words;
create table bad as select c || p as x from words;
select 1 collate "C";
select collation for ('a'), collation for (plain), collation for (de), collation for (c || plain), collation for (c || p), collation for (lower(sv)) from words where id = 1;
select collation for (1);
select upper('iß' collate "tr-x-icu"), lower('I' collate "tr-x-icu"), initcap('élan vital' collate "fr-x-icu"), upper('äb' collate "C");
select pg_get_indexdef('by_swedish'::regclass);
select attname, (select collname from pg_collation where oid = attcollation) from pg_attribute where attrelid = 'words'::regclass and attnum > 0;
select column_name, collation_name from information_schema.columns where table_name = 'words';
alter table words alter de type text collate "sv-x-icu";
select de from words where de > 'p' order by de; -- ordered
create collation natural_order (provider = icu, locale = 'en-u-kn-true');
create collation natural_order from "C";
create collation if not exists natural_order (provider = icu, locale = 'en');
create collation caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
create collation phonebook (provider = icu, locale = 'de@collation=phonebook');
create collation bytes (lc_collate = 'C', lc_ctype = 'POSIX');
create collation copied from "POSIX";
create collation bad from "default";
create collation bad (provider = icu);
create collation bad (locale = 'C', deterministic = false);
create collation bad (locale = 'nowhere');
create collation bad (locale = 'C', size = 1);
create collation bad (locale = 'C', lc_ctype = 'C');
select collname, collprovider, collisdeterministic, collcollate, collctype, colliculocale from pg_collation where collnamespace = 'public'::regnamespace;
select 'a2' < 'a10' collate natural_order, 'Göbel' < 'Goethe' collate phonebook, 'a' = 'A' collate caseless, 'a' = 'á' collate caseless;
create domain login as text collate caseless;
create table users (name login primary key, file text collate natural_order check (file > 'a2' collate natural_order));
insert into users values ('Ann', 'a10'), ('bob', 'a9');
insert into users values ('ANN', 'b');
insert into users values ('BOB', 'c') on conflict (name) do update set file = excluded.file;
select * from users where name = 'ann' or name in ('x', 'Bob');
select name from users where name = 'ann';
select count(distinct x collate caseless) from unnest(array['a', 'A', 'b']) x;
select x, name from unnest(array['ANN', 'Cy']) x join users on x = name;
select name like 'a%' from users;
create view sorted as select file collate natural_order as file from users;
alter collation natural_order rename to numbered;
insert into users values ('Cy', 'a11');
select * from sorted order by file; -- ordered
comment on collation numbered is 'digits count as numbers';
drop collation numbered;
drop collation numbered cascade;
select * from users;
drop collation if exists numbered, bytes;
create extension citext;
create table mail (address citext primary key, aliases citext[], note text);
insert into mail values ('Ann@X.org', '{A,b}', 'ann@x.org'), ('bob@x.org', null, 'BOB');
insert into mail values ('ANN@x.ORG');
select address, pg_typeof(address), 'a' = any (aliases), address = note, address = note::citext from mail where address = 'ann@x.org';
select address from mail where address like 'ANN%' or address ~ '^BOB' order by address; -- ordered
select address from mail where address::text = 'ann@x.org';
select max(address), min(address), count(distinct x), length(max(address)), max(address) || '!' from mail, unnest('{q,Q}'::citext[]) x;
select strpos(address, 'x.ORG'), replace(address, 'X.', '-'), split_part(address, 'X', 1), regexp_replace(address, 'N+', '_'), regexp_match(address, 'x'), translate(address, 'a', '4') from mail;
alter table mail alter note type citext;
select typname, typtype, typcategory, typnamespace::regnamespace, typcollation from pg_type where typname like '%citext';
drop type citext;
drop extension citext;
drop extension citext cascade;
create extension citext;
create table inbox (address citext check (address like '%@%' and address in ('a@b', 'c@d') and public.strpos(address, 'X') = 0));
insert into inbox values ('A@B');
create view known as select max(address) from inbox where address operator(public.=) 'a@b' and address not in ('x', 'y');
select * from known;
select pg_get_viewdef('known');
set search_path = '';
select pg_get_viewdef('public.known') ~ 'OPERATOR.public.=.*OPERATOR.public.<>';
select pg_get_constraintdef(oid) from pg_constraint where conname = 'inbox_address_check';

-- Under "C", patterns know only the letters of ASCII.
select 'Ä' collate "C" ilike 'ä', 'A' collate "C" ilike 'a', 'Ä'::name ~* 'ä', 'ä' collate "C" ~ '\w', 'äb' collate "C" ~ '\mb';
select regexp_replace('bär 1' collate "C", '[^[:alpha:]]', '', 'g'), regexp_split_to_table('bär' collate "C", '\W');
create table coded as select 'Ä'::text collate "C" as code, 'a'::text as lsn from generate_series(1, 600);
select count(*) from coded where code ilike 'ä' or code ilike any ('{ä}');
select lsn - lsn from coded;
