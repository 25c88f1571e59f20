CREATE EXTENSION pgcrypto;
CREATE EXTENSION pgcrypto;
CREATE EXTENSION IF NOT EXISTS plpgsql;
CREATE SCHEMA tools;
CREATE EXTENSION "uuid-ossp" SCHEMA tools VERSION '1.1';
SELECT extname, extversion, extnamespace::regnamespace, obj_description(oid, 'pg_extension') FROM pg_extension;
SELECT digest('a', 'sha256'), public.digest('a'::bytea, 'md5'), hmac('a', '', 'sha512'), hmac('a', repeat('k', 70), 'sha1'), length(gen_random_bytes(9));
SELECT digest('a', 'none');
SELECT crypt('secret', '$2a$04$abcdefghijklmnopqrstuv'), crypt(repeat('é', 40), '$2a$05$......................');
SELECT crypt('p', hash) = hash, left(hash, 7) FROM crypt('p', gen_salt('bf', 4)) hash;
SELECT gen_salt('bf', 3);
SELECT tools.uuid_generate_v5(tools.uuid_ns_url(), 'a'), tools.uuid_generate_v3(tools.uuid_ns_x500(), 'a'), substr(tools.uuid_generate_v1mc()::text, 15, 1);
DROP EXTENSION pgcrypto;
DROP EXTENSION pgcrypto;

CREATE TABLE t (id serial PRIMARY KEY, gone int, a int NOT NULL REFERENCES t, b text[] CHECK (b <> '{}'), c int GENERATED ALWAYS AS (a + 1) STORED);
ALTER TABLE t DROP gone;
CREATE INDEX i ON t (a DESC) INCLUDE (b);
CREATE VIEW v AS SELECT id, b FROM t GROUP BY id;
SELECT attnum, attname, atttypid, attisdropped, attnotnull FROM pg_attribute WHERE attrelid = 't'::regclass;
SELECT pg_describe_object(classid, objid, objsubid), pg_describe_object(refclassid, refobjid, refobjsubid), deptype FROM pg_depend
  WHERE refobjid IN ('t'::regclass, 't_id_seq'::regclass, 't_pkey'::regclass) AND classid NOT IN ('pg_type'::regclass, 'pg_trigger'::regclass, 'pg_attrdef'::regclass)
  AND pg_describe_object(classid, objid, objsubid) !~ 'toast';
SELECT rulename, ev_type, is_instead, pg_get_ruledef(oid), tableoid::regclass FROM pg_rewrite WHERE ev_class = 'v'::regclass;
SELECT relname[0], c.tableoid, x.tableoid FROM pg_class c LEFT JOIN pg_index x ON false WHERE relname = 'v';
SELECT n, p, pg_index_column_has_property('i', n, p) FROM generate_series(1, 3) n, unnest('{asc,desc,nulls_first,orderable,returnable,other}'::text[]) p;
SELECT pg_get_replica_identity_index('t'), pg_size_bytes('1.5 kB'), pg_size_bytes(' -2e1gb '), pg_client_encoding();
SELECT pg_size_bytes('1 km');
SELECT * FROM pg_options_to_table('{a=1,b}');
SELECT view_name::text, table_name::text, column_name::text FROM information_schema.view_column_usage WHERE view_schema = 'public';
SELECT table_name::text FROM information_schema.view_table_usage WHERE view_schema = 'public';
SELECT table_name::text, constraint_name::text FROM information_schema.constraint_table_usage WHERE table_schema = 'public';
SELECT column_name::text, dependent_column::text FROM information_schema.column_column_usage;
SELECT object_name::text, data_type::text, dtd_identifier::text FROM information_schema.element_types WHERE object_schema = 'public';
SELECT check_clause::text FROM information_schema.check_constraints WHERE constraint_schema = 'public';
SELECT constraint_type::text, count(*) FROM information_schema.table_constraints WHERE table_schema = 'public' GROUP BY 1;
PREPARE p (int, text) AS SELECT $1, $2;
SELECT name, parameter_types, from_sql FROM pg_prepared_statements WHERE name = 'p';

SET TRANSACTION SNAPSHOT 'x';
BEGIN ISOLATION LEVEL REPEATABLE READ;
SET TRANSACTION SNAPSHOT 'x';
ROLLBACK;
