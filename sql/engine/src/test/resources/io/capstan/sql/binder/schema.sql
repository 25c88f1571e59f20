create table dept (id int primary key, name varchar(10) unique, budget numeric(6,1));
create table emp (id int primary key, dept int, boss bigint, name text not null, pay int, hired date);
create index emp_dept_pay on emp (dept, pay desc);
create table pair (a int, b int, c int, primary key (a, b));
create table loose (a int, b smallint, tags text[]);
create view staff as select e.id, e.name, d.name as dept from emp e left join dept d on d.id = e.dept;
insert into dept values (1, 'sales', 10.5), (2, 'ops', null), (3, null, 3);
insert into emp values
    (1, 1, null, 'ann', 30, '2020-01-01'), (2, 1, 1, 'bob', 20, '2020-01-03'),
    (3, 2, 1, 'cy', 20, '2020-01-04'), (4, null, 3, 'di', 5, null), (5, 1, 3, 'ed', null, '2021-01-01');
insert into pair values (1, 1, 2), (1, 2, null), (2, 1, 1), (2, 3, 3), (4, 2, 1);
insert into loose values (1, 1, '{x,y}'), (1, 1, '{}'), (2, null, null), (null, 3, '{z}');
