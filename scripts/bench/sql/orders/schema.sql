-- Order entry, in the shape of TPC-C. It is not that benchmark: rows and transactions are our own, and clients do not pause.
create table depot (id int primary key, name text not null, tax numeric(4, 4) not null, received numeric(14, 2) not null);
create table office (
    depot_id int, id int, name text not null, tax numeric(4, 4) not null, received numeric(14, 2) not null,
    next_order int not null, primary key (depot_id, id));
create table customer (
    depot_id int, office_id int, id int, first_name text not null, last_name text not null, credit text not null,
    discount numeric(4, 4) not null, balance numeric(14, 2) not null, paid numeric(14, 2) not null, payments int not null,
    deliveries int not null, notes text not null, primary key (depot_id, office_id, id));
create table payment (
    depot_id int not null, office_id int not null, customer_depot int not null, customer_id int not null,
    amount numeric(8, 2) not null, reference text not null);
create table article (id int primary key, name text not null, price numeric(6, 2) not null, description text not null);
create table shelf (
    depot_id int, article_id int, quantity int not null, sold int not null, orders int not null, place text not null,
    primary key (depot_id, article_id));
create table orders (
    depot_id int, office_id int, id int, customer_id int not null, carrier int, lines int not null,
    primary key (depot_id, office_id, id));
create table undelivered (depot_id int, office_id int, order_id int, primary key (depot_id, office_id, order_id));
create table order_line (
    depot_id int, office_id int, order_id int, line int, article_id int not null, from_depot int not null,
    quantity int not null, amount numeric(8, 2) not null, delivered boolean not null,
    primary key (depot_id, office_id, order_id, line));
