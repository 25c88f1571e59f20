create table fruit (id int primary key, name text);
insert into fruit values (1, 'apple'), (2, 'pear'), (3, 'plum'), (4, 'fig'), (5, 'lime');
create table notes (n int, body text);
insert into notes values (1, 'one'), (1, 'one'), (2, 'two');

-- Every direction, also beyond both ends.
begin;
declare s scroll cursor for select * from fruit order by id;
fetch 0 from s;
fetch prior from s;
fetch 2 s; -- ordered
fetch 0 s;
move 0 s;
fetch relative 0 s;
fetch backward 5 s;
fetch last s;
fetch next s;
move 0 s;
fetch next s;
fetch backward 2 in s; -- ordered
fetch first s;
fetch absolute 4 s;
fetch absolute -2 s;
fetch absolute -9 s;
fetch absolute 9 s;
fetch relative -2 s;
fetch relative 7 s;
fetch relative -7 s;
fetch relative +2 s;
fetch -1 s;
fetch backward -2 s; -- ordered
fetch forward -1 s;
move all s;
move backward all s;
move absolute 3 s;
move backward all s;
move last s;
fetch backward all s; -- ordered
fetch absolute 0 s;
move forward 4 s;
update fruit set name = 'changed';
fetch backward s;
fetch all s; -- ordered
declare empty scroll cursor for select * from fruit where false;
fetch last empty;
fetch prior empty;
fetch first empty;
declare plain cursor for select id from fruit order by id desc;
fetch 3 plain; -- ordered
fetch prior plain;
declare b binary no scroll cursor for select 1;
select name, is_holdable, is_binary, is_scrollable from pg_cursors where name <> '';
rollback;

begin;
declare n no scroll cursor for select id from fruit order by id;
move backward all n;
fetch absolute 2 n;
fetch relative 2 n;
move 0 n;
savepoint p;
fetch absolute 4 n;
rollback;
begin;
declare n no scroll cursor for select id from fruit;
fetch prior n;
rollback;
declare x scroll no scroll cursor with hold for select 1;
declare x cursor with hold for select * from fruit for update;
declare x insensitive cursor for select * from fruit for share;
begin;
declare x scroll cursor for select * from fruit for update;
rollback;
declare x cursor with hold for with d as (delete from fruit returning *) select * from d;

-- A held cursor scrolls after its transaction.
begin;
declare h scroll cursor with hold for select name from fruit order by id;
fetch 2 h; -- ordered
commit;
fetch prior h;
fetch last h;
delete from fruit where current of h;
close h;

-- WHERE CURRENT OF, with and without a primary key.
begin;
declare c cursor for select name from fruit order by id for update;
fetch 2 c; -- ordered
update fruit set name = name || '!' where current of c returning *;
update fruit f set name = f.name || '?' where current of c returning *;
fetch c;
delete from fruit where current of c returning id;
delete from fruit where current of c;
declare d cursor for select body from notes where n = 1;
fetch d;
update notes set n = n + 10 where current of d;
update notes set n = n + 10 where current of d;
select * from notes;
declare j cursor for select body from fruit join notes on n = id where n = 2 for update of notes;
fetch j;
update notes set body = name from fruit where current of j and false;
rollback;
begin;
declare j cursor for select body from fruit join notes on n = id where n = 2 for update of notes;
savepoint p;
delete from notes where current of j;
rollback to p;
fetch j;
delete from fruit where current of j;
rollback to p;
delete from notes where current of j returning *;
declare g cursor for select count(*) from fruit;
fetch g;
savepoint p;
delete from fruit where current of g;
rollback to p;
declare twice cursor for select 1 from fruit a, fruit b for share;
fetch twice;
delete from fruit where current of twice;
rollback to p;
delete from fruit where current of missing;
rollback;
