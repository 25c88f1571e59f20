-- The query of a loop gets no further ahead of its body than in PostgreSQL.
create table jobs (id int primary key, n int);
insert into jobs select i, 1 from generate_series(1, 300) i;
create table calls (id int);
create table seen (what text, n bigint);
create function noted(x int) returns int language sql as 'insert into calls values (x) returning x';
do $$declare r record; begin for r in select noted(id) from jobs loop exit; end loop; end$$;
select count(*) from calls;
create function up_to(last int) returns int language plpgsql as $$declare i int; begin for i in execute 'select noted(id) from jobs order by id' loop if i = last then return i; end if; end loop; return 0; end$$;
select up_to(3);
select count(*) from calls;
select up_to(id) from jobs where id in (11, 12) order by id;
select count(*) from calls;
select up_to(1000);
-- It keeps its rows and variables, whatever the body changes or rolls back.
do $$declare r record; v int = 1; total int = 0; wide text; begin for r in select noted(id) as id, n + v as n from jobs where n = v order by jobs.id loop v = v + 1; total = total + r.n; wide = repeat('x', 9000 + v); update jobs set n = 2 where id = 301 - r.id; insert into jobs values (r.id + 1000, 1); begin delete from jobs where id = r.id + 1; perform 1 / (v - v); exception when division_by_zero then null; end; exit when v > 999; end loop; insert into seen values ('kept', total); end$$;
delete from jobs where id > 300;
do $$declare r record; begin for r in select noted(id) from jobs loop insert into jobs values (1, 1); exit; end loop; end$$;
do $$declare r record; begin for r in select noted(id) from jobs loop insert into jobs values (1, 1); exit; end loop; exception when unique_violation then insert into seen values ('caught', 1); end$$;
do $$declare r record; begin for r in select noted(id) as id from jobs where id < 4 loop insert into seen values ('committed', r.id); commit; exit when r.id = 9; end loop; end$$;
do $$declare r record; begin for r in select noted(id) as id from jobs where id < 4 loop create table if not exists made (id int); insert into made values (r.id); exit when r.id = 9; end loop; end$$;
select count(*) from made;
select count(*) from calls;
do $$declare r record; begin for r in select pg_try_advisory_lock(id) from jobs order by id loop exit; end loop; end$$;
select pg_advisory_unlock(1), pg_advisory_unlock(2);
-- A locking query leaves out the rows that the body has changed.
do $$declare r record; c int = 0; begin for r in select id from jobs order by id for update loop c = c + 1; update jobs set n = 3 where id = r.id + 1; end loop; insert into seen values ('all', c); end$$;
create function locking() returns int language plpgsql as $$declare r record; c int = 0; begin for r in select id from jobs where n > c order by id for update skip locked loop c = c + 1; update jobs set n = 4 where id = r.id + 1; exit when c > 999; end loop; return c; end$$;
select locking();
select locking() from jobs where id < 3;
-- A locking cursor keeps the variables of its OPEN.
do $$declare c refcursor; v int = 1; got int; begin open c for select id + v from jobs where n >= v order by id for update; v = 100; fetch c into got; fetch c into got; insert into seen values ('cursor', got); end$$;
select * from seen order by 1, 2;
-- A loop over a cursor outlasts its transaction.
create procedure save() language plpgsql as 'begin commit; end';
do $$declare c cursor for select id from jobs where id < 6 order by id; begin for r in c loop insert into made values (r.id * 10); if r.id % 2 = 0 then commit; else rollback; end if; end loop; end$$;
do $$declare c cursor for select id from jobs where id < 4 order by id for update; begin for i in 1..2 loop for r in c loop insert into made values (r.id * 100); call save(); end loop; end loop; end$$;
select * from made order by 1;
