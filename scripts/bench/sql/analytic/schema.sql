-- A wholesaler's sales, in the shape of TPC-H. It is not that benchmark: rows and queries are our own.
create table region (id int primary key, name text not null);
create table nation (id int primary key, name text not null, region_id int not null);
create table supplier (
    id int primary key, name text not null, address text not null, nation_id int not null, phone text not null,
    balance numeric(12, 2) not null, remark text not null);
create table part (
    id int primary key, name text not null, maker text not null, brand text not null, kind text not null,
    size int not null, box text not null, price numeric(12, 2) not null);
create table offer (
    part_id int, supplier_id int, stock int not null, cost numeric(12, 2) not null, remark text not null,
    primary key (part_id, supplier_id));
create table buyer (
    id int primary key, name text not null, address text not null, nation_id int not null, phone text not null,
    balance numeric(12, 2) not null, trade text not null, remark text not null);
create table sale (
    id int primary key, buyer_id int not null, state text not null, total numeric(12, 2) not null,
    placed date not null, urgency text not null, clerk text not null, remark text not null);
create table item (
    sale_id int, line int, part_id int not null, supplier_id int not null, quantity numeric(12, 2) not null,
    amount numeric(12, 2) not null, discount numeric(3, 2) not null, tax numeric(3, 2) not null,
    outcome text not null, state text not null, shipped date not null, promised date not null, received date not null,
    handling text not null, carrier text not null, remark text not null, primary key (sale_id, line));
