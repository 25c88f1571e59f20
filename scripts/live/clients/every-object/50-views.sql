-- Views with options, materialized views, and statistics objects.
CREATE VIEW cheap WITH (security_barrier) AS SELECT id, total FROM orders WHERE total < 10 WITH LOCAL CHECK OPTION;
CREATE VIEW shop.mine WITH (security_invoker = true) AS TABLE cheap;
CREATE MATERIALIZED VIEW z_by_customer AS SELECT customer_id, sum(total) AS total FROM orders GROUP BY ROLLUP (customer_id);
CREATE UNIQUE INDEX ON z_by_customer (customer_id);
CREATE MATERIALIZED VIEW a_largest (amount) WITH (fillfactor = 50) AS SELECT max(total) FROM z_by_customer;
CREATE MATERIALIZED VIEW later AS SELECT twice(id) FROM orders WITH NO DATA;
COMMENT ON MATERIALIZED VIEW later IS 'Not filled yet';
CREATE STATISTICS shop.order_statistics (ndistinct) ON customer_id, total FROM orders;
