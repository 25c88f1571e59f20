create index on customer (depot_id, office_id, last_name, first_name);
create index on orders (depot_id, office_id, customer_id, id);
