set timezone = 'UTC';
select * from shop.customers order by id;
select * from shop.sales order by customer, at;
select * from shop.totals order by customer;
select id from shop.customers where name = 'Möller';
select amount from shop.sales order by amount desc limit 3;
select nextval('shop.customers_id_seq') > 3 as sequence_goes_on, obj_description('shop.sales'::regclass);
select pg_get_constraintdef(oid) from pg_constraint where conrelid = 'shop.sales'::regclass order by 1;
