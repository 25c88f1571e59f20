-- Functions and procedures in SQL: definitions, calls, and their place in the catalog.
CREATE TABLE pets (id int PRIMARY KEY, name text UNIQUE, legs int DEFAULT 4);
INSERT INTO pets VALUES (1, 'Rex', 4), (2, 'Tweety', 2), (3, 'Nemo', 0);

CREATE FUNCTION plus(a int, b int) RETURNS int LANGUAGE sql IMMUTABLE STRICT AS 'SELECT a + b';
SELECT plus(1, 2), plus(1, NULL), plus(b => 5, a => 1), public.plus('3', '4');
SELECT plus(1);
SELECT plus(1.5, 2);
SELECT plus(a => 1, 2);
SELECT plus(a => 1, a => 2);
SELECT plus(c => 1, a => 2);
SELECT id, plus(id, legs) FROM pets WHERE plus(id, 1) > 2;
SELECT plus(legs, 1), count(*) FROM pets GROUP BY plus(legs, 1);
CREATE FUNCTION plus(a int, b int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE OR REPLACE FUNCTION plus(a int, b int) RETURNS bigint LANGUAGE sql AS 'SELECT 1';
CREATE OR REPLACE FUNCTION plus(x int, b int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE OR REPLACE PROCEDURE plus(a int, b int) LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION plus(text, text) RETURNS text LANGUAGE sql AS $$SELECT $1 || $2$$;
CREATE FUNCTION plus(double precision, b double precision) RETURNS double precision RETURN $1 + b;
SELECT plus('3', '4'), plus(1.5, 2), plus(1::int2, 2::int2);
DROP FUNCTION plus;
DROP FUNCTION plus(text, text), plus(float8, float8);
DROP FUNCTION IF EXISTS plus(text, text);

-- What a definition must have.
CREATE FUNCTION bad() RETURNS int AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql;
CREATE FUNCTION bad() LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS int LANGUAGE cobol AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql STABLE VOLATILE AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT now()';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT 1, 2';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'DELETE FROM pets';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT x FROM nowhere';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELEC 1';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS '';
CREATE FUNCTION bad(int) RETURNS int LANGUAGE sql AS 'SELECT $2';
CREATE FUNCTION bad(nothing) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS nothing LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(a int, a int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(a int = 1, b int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(a int = true) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(OUT a int = 1) LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(OUT a int) RETURNS text LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(VARIADIC a int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(int) RETURNS anyelement LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS trigger LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad(record) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql ROWS 5 AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql COST 0 AS 'SELECT 1';
CREATE FUNCTION bad() RETURNS int LANGUAGE sql SET no_such_setting = 1 AS 'SELECT 1';
CREATE PROCEDURE bad() LANGUAGE sql STRICT AS 'SELECT 1';
SET check_function_bodies = off;
CREATE FUNCTION later() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM not_yet';
RESET check_function_bodies;
SELECT later();
CREATE TABLE not_yet (x int);
SELECT later();

-- Defaults, variadic and output parameters.
CREATE FUNCTION greet(who text, greeting text DEFAULT 'Hello', times int = 1) RETURNS text LANGUAGE sql AS $$ SELECT repeat(greeting || ' ', times) || who $$;
SELECT greet('Ada'), greet('Ada', 'Hi'), greet('Ada', times => 2), greet(times := 0, who := 'Bo');
CREATE FUNCTION greet(who text) RETURNS text LANGUAGE sql AS 'SELECT who';
SELECT greet('Ada');
DROP FUNCTION greet(text);
CREATE FUNCTION total(label text, VARIADIC numbers numeric[]) RETURNS text LANGUAGE sql AS $$ SELECT label || sum(n) FROM unnest(numbers) n $$;
SELECT total('a', 1, 2.5, '3'), total('b', VARIADIC ARRAY[4, 5]), total(label => 'c', VARIADIC numbers => '{6}');
SELECT total('a');
SELECT total('a', ARRAY[1]);
CREATE FUNCTION total(label text, n numeric) RETURNS text LANGUAGE sql AS $$ SELECT 'one' $$;
SELECT total('a', 1);
CREATE FUNCTION divide(a int, INOUT b int, OUT rest int, OUT int) LANGUAGE sql AS 'SELECT a / b, a % b, 0';
SELECT divide(7, 2), (divide(7, 2)).rest;
SELECT * FROM divide(7, 2);
SELECT (divide(9, 4)).*;
CREATE FUNCTION twice(n int, OUT doubled int) LANGUAGE sql AS 'SELECT 2 * n';
SELECT twice(2);
SELECT * FROM twice(2);
SELECT * FROM twice(2) t;
CREATE FUNCTION name_of(id pets.id%TYPE) RETURNS pets.name%TYPE LANGUAGE sql STABLE AS 'SELECT name FROM pets WHERE id = name_of.id';
SELECT name_of(2), name_of(9);

-- Sets.
CREATE FUNCTION names(least_legs int) RETURNS SETOF text LANGUAGE sql AS 'SELECT name FROM pets WHERE legs >= least_legs';
SELECT names(1);
SELECT * FROM names(1) WITH ORDINALITY;
SELECT id, n FROM pets, names(legs) n;
CREATE FUNCTION walkers() RETURNS TABLE (pet text, pairs int) LANGUAGE sql AS 'SELECT name, legs / 2 FROM pets WHERE legs > 0';
SELECT * FROM walkers();
SELECT walkers();
SELECT w.pairs FROM walkers() w WHERE pet = 'Rex';
CREATE FUNCTION all_pets() RETURNS SETOF pets LANGUAGE sql AS 'SELECT * FROM pets';
SELECT * FROM all_pets();
CREATE FUNCTION label(p pets) RETURNS text LANGUAGE sql AS $$ SELECT p.name || '/' || $1.legs $$;
SELECT label(pets), label(pets.*) FROM pets;
CREATE FUNCTION stray() RETURNS pets LANGUAGE sql AS $$ SELECT 9, 'Stray', 3 $$;
SELECT stray(), (stray()).name, label(stray());
CREATE FUNCTION pair() RETURNS record LANGUAGE sql AS $$ SELECT 1, 'a'::text $$;
SELECT pair();
SELECT * FROM pair();

-- Polymorphic types.
CREATE FUNCTION first_of(anyarray) RETURNS anyelement LANGUAGE sql AS 'SELECT $1[1]';
SELECT first_of(ARRAY[3, 4]), first_of(ARRAY['a']), pg_typeof(first_of(ARRAY[1.5]));
SELECT first_of('{1}');
SELECT first_of(1);
CREATE FUNCTION both_of(a anyelement, b anyelement) RETURNS anyarray LANGUAGE sql AS 'SELECT ARRAY[a, b]';
SELECT both_of(1, 2), both_of('a'::text, 'b');
SELECT both_of(1, 2.5);
CREATE FUNCTION mixed(a anycompatible, b anycompatible) RETURNS anycompatiblearray LANGUAGE sql AS 'SELECT ARRAY[a, b]';
SELECT mixed(1, 2.5), mixed('a', 'b');
CREATE FUNCTION smallest(VARIADIC anyarray) RETURNS anyelement LANGUAGE sql AS 'SELECT min(x) FROM unnest($1) x';
SELECT smallest(3, 1, 2), smallest('b'::text, 'a');

-- A statement does not see what its functions write, and they see what it has written.
CREATE TABLE log (n int PRIMARY KEY, seen bigint);
CREATE FUNCTION note(int) RETURNS int LANGUAGE sql AS 'INSERT INTO log VALUES ($1) RETURNING n';
CREATE FUNCTION logged() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM log';
CREATE FUNCTION logged_before() RETURNS bigint LANGUAGE sql STABLE AS 'SELECT count(*) FROM log';
SELECT note(1), logged();
INSERT INTO log SELECT generate_series(2, 600);
SELECT count(note(n + 1000)) FROM log;
SELECT count(*), sum(n) FROM log;
CREATE FUNCTION forget_all() RETURNS int LANGUAGE sql AS 'DELETE FROM log; SELECT 1';
SELECT sum(CASE WHEN n = 1 THEN forget_all() ELSE 1 END) FROM log;
INSERT INTO log SELECT g, logged() FROM generate_series(1, 1) g;
SELECT * FROM log;
INSERT INTO log VALUES (note(7));
CREATE FUNCTION bump(int) RETURNS bigint LANGUAGE sql AS 'UPDATE log SET seen = 50 WHERE n = $1 RETURNING seen';
UPDATE log SET seen = bump(n) + 1;
CREATE FUNCTION sneaky() RETURNS void LANGUAGE sql STABLE AS 'DELETE FROM log';
SELECT sneaky();
BEGIN READ ONLY;
SELECT logged();
SELECT note(8);
ROLLBACK;

-- Standard bodies.
CREATE FUNCTION heaviest() RETURNS text BEGIN ATOMIC SELECT name FROM pets ORDER BY legs DESC LIMIT 1; END;
SELECT heaviest();
CREATE FUNCTION bad(anyelement) RETURNS int RETURN 1;
CREATE FUNCTION bad() RETURNS int LANGUAGE plpgsql RETURN 1;
CREATE FUNCTION counted() RETURNS bigint RETURN (SELECT count(*) FROM not_yet);
DROP TABLE not_yet;
DROP TABLE not_yet CASCADE;
SELECT counted();

-- Procedures.
CREATE PROCEDURE adopt(pet text, INOUT new_id int DEFAULT NULL) LANGUAGE sql AS $$ INSERT INTO pets SELECT max(id) + 1, pet FROM pets RETURNING id $$;
CALL adopt('Tom');
CALL adopt(new_id => 0, pet => 'Jerry');
SELECT adopt('Spike');
CALL plus(1, 2);
CALL now();
CALL nothing();
CALL adopt((SELECT 'x'));
DROP FUNCTION adopt(text, int);
CREATE PROCEDURE measure(OUT n bigint, least_legs int, OUT most int) LANGUAGE sql AS 'SELECT count(*), max(legs) FROM pets WHERE legs >= least_legs';
CALL measure(NULL, 1, NULL);
CALL measure(1);

-- Settings of a function's own.
CREATE FUNCTION zone() RETURNS text LANGUAGE sql SET timezone = 'Asia/Tokyo' SET search_path = pg_catalog, "My schema" AS $$ SELECT current_setting('timezone') $$;
SELECT zone(), current_setting('timezone') = 'Asia/Tokyo';
SELECT pg_get_functiondef('zone'::regproc);
ALTER FUNCTION zone() RESET search_path STABLE STRICT PARALLEL SAFE COST 5 SECURITY DEFINER;
SELECT pg_get_functiondef('zone'::regproc);

-- Schemas and dependents.
CREATE SCHEMA zoo;
CREATE FUNCTION zoo.plus(a int, b int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 100';
SET search_path = zoo, public;
SELECT plus(1, 2), public.plus(1, 2), 'public.plus'::regproc, 'plus(int, int)'::regprocedure;
RESET search_path;
CREATE TABLE sums (a int DEFAULT plus(1, 1) CHECK (plus(a, 1) < 10), b int GENERATED ALWAYS AS (zoo.plus(a, a)) STORED);
CREATE UNIQUE INDEX ON sums (plus(a, 2));
CREATE VIEW legs AS SELECT plus(legs, 1) FROM pets;
SET search_path = zoo, public;
INSERT INTO sums DEFAULT VALUES RETURNING *;
INSERT INTO sums VALUES (2);
INSERT INTO sums VALUES (9);
SELECT * FROM legs;
RESET search_path;
SELECT * FROM sums WHERE plus(a, 2) = 4;
DROP FUNCTION plus(int, int);
DROP SCHEMA zoo;
ALTER FUNCTION plus(int, int) SET SCHEMA zoo;
ALTER FUNCTION plus(int, int) RENAME TO added;
INSERT INTO sums VALUES (3) RETURNING *;
SELECT * FROM legs;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'sums'::regclass;
DROP FUNCTION added CASCADE;
INSERT INTO sums VALUES (20) RETURNING *;
CREATE FUNCTION pg_temp.mine() RETURNS int LANGUAGE sql AS 'SELECT 7';
SELECT pg_temp.mine();
SELECT mine();

-- The catalog.
COMMENT ON FUNCTION greet IS 'Says hello';
SELECT obj_description('greet'::regproc, 'pg_proc');
SELECT proname, prokind, provolatile, proisstrict, proretset, pronargs, pronargdefaults, prorettype::regtype, proargnames, proargmodes, proallargtypes, provariadic, procost, prorows, proconfig, prosrc FROM pg_proc WHERE pronamespace = 'public'::regnamespace;
SELECT oid::regprocedure::text, oid::regproc::text, pg_get_function_arguments(oid), pg_get_function_identity_arguments(oid), pg_get_function_result(oid), pg_function_is_visible(oid) FROM pg_proc WHERE pronamespace = 'public'::regnamespace;
SELECT pg_get_functiondef(oid) FROM pg_proc WHERE proname IN ('greet', 'walkers', 'measure', 'total');
SELECT to_regprocedure('twice(int)')::text, to_regprocedure('twice(text)')::text;
SELECT routine_name::text, routine_type::text, data_type::text, type_udt_name::text, external_language::text, is_deterministic::text, security_type::text FROM information_schema.routines WHERE routine_schema = 'public';
SELECT ordinal_position::int, parameter_mode::text, parameter_name::text, data_type::text, parameter_default::text FROM information_schema.parameters WHERE specific_schema = 'public';
CREATE TABLE noted (id serial PRIMARY KEY, n int);
CREATE FUNCTION void_insert() RETURNS void LANGUAGE sql AS 'INSERT INTO noted (n) VALUES (1)';
CREATE FUNCTION void_number() RETURNS void LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION void_call() RETURNS void LANGUAGE sql AS 'SELECT pg_sleep(0)';
CREATE FUNCTION void_calls() RETURNS void LANGUAGE sql AS 'SELECT 1; SELECT pg_sleep(0)';
SELECT void_insert() IS NULL, void_number() IS NULL, void_call() IS NULL, void_calls() IS NULL;
WITH u AS (UPDATE noted SET n = 2) UPDATE noted SET n = 3 RETURNING *;
WITH d AS (DELETE FROM noted) UPDATE noted SET n = 4 RETURNING *;
WITH a AS (INSERT INTO noted (n) VALUES (5)), b AS (INSERT INTO noted (n) VALUES (6)) INSERT INTO noted (n) VALUES (7);
WITH a AS (INSERT INTO noted (n) VALUES (8) RETURNING id), b AS (INSERT INTO noted (n) SELECT id FROM a) SELECT count(*) FROM noted;
WITH d AS (DELETE FROM noted WHERE id = 2) INSERT INTO noted VALUES (2, 9) ON CONFLICT DO NOTHING;
WITH a AS (INSERT INTO noted (n) SELECT count(*) FROM noted) SELECT void_insert() IS NULL LIMIT 1;
WITH a AS (INSERT INTO noted (n) SELECT count(*) FROM noted) DELETE FROM noted WHERE id = 3;
SELECT * FROM noted ORDER BY id;
WITH u AS (UPDATE noted SET n = 0) SELECT void_insert() IS NULL;
SELECT * FROM noted ORDER BY id;
