-- Roles, owners, grants, default privileges and row-level security.
-- pg_dump lists a policy's roles in the order of their creation, and pg_dumpall creates them in that of their names.
CREATE ROLE dump_clerk LOGIN CONNECTION LIMIT 5;
CREATE ROLE dump_owner CREATEDB NOINHERIT;
CREATE ROLE dump_readers ROLE dump_clerk;
COMMENT ON ROLE dump_clerk IS 'Takes orders';
ALTER ROLE dump_clerk SET search_path = shop;

ALTER SCHEMA shop OWNER TO dump_owner;
ALTER TABLE shop.customers OWNER TO dump_owner;
ALTER FUNCTION shop.names OWNER TO dump_owner;
ALTER VIEW cheap OWNER TO dump_clerk;
GRANT USAGE ON SCHEMA shop TO dump_readers;
GRANT CREATE ON SCHEMA public TO dump_clerk;
GRANT SELECT ON ALL TABLES IN SCHEMA shop TO dump_readers;
GRANT SELECT, INSERT, UPDATE (total) ON orders TO dump_clerk WITH GRANT OPTION;
GRANT USAGE ON SEQUENCE orders_id_seq TO dump_clerk;
GRANT SELECT ON cheap, later TO PUBLIC;
REVOKE EXECUTE ON FUNCTION shop.names FROM PUBLIC;
GRANT EXECUTE ON FUNCTION shop.names TO dump_clerk;
ALTER DEFAULT PRIVILEGES IN SCHEMA shop GRANT SELECT ON TABLES TO dump_readers;
ALTER DEFAULT PRIVILEGES FOR ROLE dump_owner REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC;

ALTER TABLE orders ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON orders TO dump_clerk, dump_readers USING (customer_id IN (SELECT id FROM shop.customers WHERE name = current_user));
CREATE POLICY small ON orders AS RESTRICTIVE FOR UPDATE USING (twice(id) > 0) WITH CHECK (total < 1000);
COMMENT ON POLICY own ON orders IS 'One''s own orders';
