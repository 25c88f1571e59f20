-- Keys beyond the store's limit. PostgreSQL takes them because they compress well.
create table l (k text primary key, u text unique, n text, i int);
create index on l (n desc, i);
create index on l (upper(n));
insert into l select v, v, repeat('n', size) || g % 5, g from generate_series(1, 12) g, unnest('{10,3893,3894,3895,4000,4089,4090,12000}'::int[]) size, concat(repeat('x', size), g) v;
set enable_seqscan = off;
select length(k), right(k, 2) from l order by k; -- ordered
select length(k), right(k, 2) from l order by k desc limit 15; -- ordered
select length(u), right(u, 2), md5(k) from l order by u limit 90; -- ordered
select length(n), right(n, 1), i from l order by n desc, i limit 30; -- ordered
select length(n), right(n, 1) from l order by upper(n) desc limit 30; -- ordered
select md5(max(k)), md5(max(u)), md5(max(n)) from l;
select i from l where k = repeat('x', 12000) || 7;
select md5(u), md5(k) from l where u = repeat('x', 12000) || 7;
select i from l where n = repeat('n', 12000) || 2;
select i from l where n = repeat('n', 4000) || 2 and i > 2;
select md5(k) from l where n = repeat('n', 10) || 2;
select count(*) from l where upper(n) in (repeat('N', 12000) || 2, repeat('N', 12000) || 3, repeat('N', 4090) || 3);
select count(*) from l where k > repeat('x', 12000) || 5;
select count(*) from l where u between repeat('x', 4000) || 5 and repeat('x', 12000) || 3;
select count(*) from l where k like repeat('x', 5000) || '%';
select count(*) from l a join l b on a.n = b.n;
select count(*) from l a join l b on a.k = b.u;
insert into l values (repeat('x', 12000) || 7);
insert into l values ('new', repeat('x', 12000) || 7);
insert into l values ('new', repeat('x', 12000) || 7) on conflict (u) do update set i = 70 returning i;
update l set n = n || 'z', k = k || 'z' where i < 4;
delete from l where n = repeat('n', 12000) || 4;
create unique index on l (i, k);
select i, md5(k) from l where i = 3 order by k; -- ordered
create table c (id int primary key, k text references l on delete cascade, d text unique deferrable);
insert into c values (1, repeat('x', 12000) || 8, repeat('d', 9000));
insert into c values (2, repeat('x', 12000) || 80);
insert into c values (3, null, repeat('d', 9000));
delete from l where i = 8;
select count(*) from c;
create table tag (k text references l on delete cascade on update cascade, u text references l (u), n int, primary key (k, n));
insert into tag select k, case when i = 6 then u end, g from l, generate_series(1, 2) g where length(k) > 5000;
delete from l where i = 5;
update l set k = k || 'y' where i = 10;
update l set u = u || 'y' where i = 6;
select right(k, 3), n from tag;
