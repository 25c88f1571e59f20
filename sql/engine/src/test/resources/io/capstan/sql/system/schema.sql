create schema app;
create table customers (
    id serial primary key,
    email varchar(80) not null unique,
    "Full Name" text default 'nobody',
    balance numeric(10, 2) default 0 check (balance >= 0),
    tags text[],
    created timestamptz(3) default now());
create table orders (
    id bigint generated always as identity (start with 5 increment by 2),
    dropped int,
    line smallint,
    customer int references customers on delete cascade,
    amount int,
    doubled int generated always as (amount * 2) stored,
    delay interval day to second,
    primary key (id, line),
    constraint sane check (amount > 0 and line < 100));
alter table orders drop column dropped;
create table app.notes (line smallint, "order" bigint, code char(2), unique nulls not distinct (code));
alter table app.notes add foreign key (line, "order") references orders (line, id)
    match full on update set null deferrable initially deferred not valid;
create index by_amount on orders (amount desc, customer nulls first) where amount > 10;
create unique index by_email on customers (lower(email), (id + 1));
create view rich as select id, email from customers where balance > 100;
create sequence tickets as int increment by 50 maxvalue 1000 cycle;
comment on schema app is 'The application';
comment on table customers is 'Who pays';
comment on column customers.email is 'Login';
