-- What must hold after any number of transactions. Prints a row for each contradiction.
select 'the offices of depot ' || d.id || ' have received another sum' from depot d
where received <> (select sum(received) from office where depot_id = d.id)
union all
select 'the payments at depot ' || d.id || ' have another sum' from depot d
where received <> (select sum(amount) from payment where depot_id = d.id)
union all
select 'office ' || o.depot_id || '/' || o.id || ' has lost or repeated an order number' from office o
where (next_order - 1, next_order - 1) <> (select max(id), count(*) from orders where depot_id = o.depot_id and office_id = o.id)
union all
select 'orders and their lines differ' where (select sum(lines) from orders) <> (select count(*) from order_line)
union all
select 'undelivered orders differ' where (select count(*) from orders where carrier is null) <> (select count(*) from undelivered)
union all
select 'shelves and order lines differ'
where (select sum(sold) from shelf) <> (select coalesce(sum(quantity), 0) from order_line where order_id > 300)
union all
select 'balances, payments and deliveries differ'
where (select sum(balance + paid) from customer) <> (select sum(amount) from order_line where delivered);
