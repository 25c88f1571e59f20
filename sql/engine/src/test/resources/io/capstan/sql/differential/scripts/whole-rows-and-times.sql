-- A row of nulls is still a row on the outer side of a join.
CREATE TABLE t (a int, b text);
INSERT INTO t VALUES (1, 'x'), (NULL, NULL);
CREATE FUNCTION rows_of_t() RETURNS SETOF t LANGUAGE sql AS 'TABLE t';
CREATE TABLE sides AS SELECT * FROM (VALUES (true), (false)) v (found);
WITH m AS MATERIALIZED (TABLE t) SELECT found, to_json(m)::text FROM sides LEFT JOIN m ON found;
SELECT found, to_json(f)::text FROM sides LEFT JOIN rows_of_t() f ON found;
SELECT found, f::text FROM sides FULL JOIN rows_of_t() f ON found = (f.a = 1);
SELECT found, j::text FROM sides LEFT JOIN (t FULL JOIN t u USING (a)) j ON found;
SELECT found, k::text FROM sides LEFT JOIN ((t CROSS JOIN unnest('{NULL}'::int[]) n) j CROSS JOIN (SELECT NULL::int z) s) k ON found;
WITH added AS (INSERT INTO t VALUES (NULL, NULL) RETURNING *) SELECT count(added) FROM sides LEFT JOIN added ON found;
CREATE TABLE by_row (k t PRIMARY KEY);
INSERT INTO by_row VALUES ('(,)');
SELECT found, r::text FROM sides LEFT JOIN by_row r ON found;

-- A record with one field is not its field.
CREATE TABLE one (a int);
CREATE FUNCTION ones() RETURNS SETOF one LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION numbers() RETURNS TABLE (a int) LANGUAGE sql AS 'SELECT 1';
SELECT json_agg(o)::text FROM ones() o;
SELECT json_agg(o)::text FROM numbers() o;
SELECT to_json(o)::text FROM json_to_recordset('[{"a":1}]') o (a int);
SELECT to_json(o)::text FROM unnest(ARRAY[ROW(1)::one]) o;
SELECT to_json(o)::text FROM json_array_elements('[1]') o;
CREATE VIEW elements AS SELECT e, e ->> 0 f, to_json(o)::text j FROM jsonb_array_elements('[1]') e, ones() o;
ALTER FUNCTION ones RENAME TO units;
SELECT *, pg_get_viewdef('elements') FROM elements;

-- Two outputs of one column are two keys.
SELECT x, y, grouping(x, y), count(*) FROM (SELECT a x, a y FROM t) s GROUP BY GROUPING SETS (x, y);
CREATE VIEW twice AS SELECT n x, n y FROM (SELECT DISTINCT a + 1 n FROM t) s;
SELECT x, y, sum(y) FROM twice WHERE y > 0 GROUP BY CUBE (x, y);
WITH w AS (TABLE twice) SELECT y, count(w) FROM sides LEFT JOIN w ON found GROUP BY ROLLUP (y);

-- SEARCH and CYCLE name the fields of their rows.
WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 2) SEARCH BREADTH FIRST BY n SET o CYCLE n SET c USING p
  SELECT to_json(o)::text, to_json(p)::text FROM r;

-- NULLIF keeps the type of its first argument, and stored text that of the second.
CREATE TABLE times (d date, s timestamp, z timestamptz, i int, l bigint, e date GENERATED ALWAYS AS (nullif(d, s)) STORED);
INSERT INTO times VALUES ('2020-01-01', '2020-01-01 10:00', '2020-01-01', 1, 5000000000);
CREATE VIEW unequal AS SELECT nullif(d, s) a, nullif(s, z) b, nullif(d, z) c, nullif(s, d) d, nullif(i, l) i, nullif(d, '2020-01-02') f, e FROM times;
ALTER TABLE times RENAME s TO stamp;
TABLE unequal;
SELECT pg_get_viewdef('unequal');

-- 'now' is read when a definition is made.
CREATE VIEW made AS SELECT 'now'::timestamptz a, timestamp 'now' b, 'now'::time c, '{now}'::timestamptz[] d, '[now,)'::tstzrange e, 'now'::text::timestamp f;
CREATE MATERIALIZED VIEW kept AS SELECT *, timestamp 'now' g FROM made;
CREATE TABLE earlier AS TABLE kept;
REFRESH MATERIALIZED VIEW kept;
SELECT k.a = e.a, k.b = e.b, k.c = e.c, k.d = e.d, k.e = e.e, k.f = e.f, k.g = e.g FROM kept k, earlier e;
CREATE POLICY recent ON times USING (d < 'today');
SELECT qual LIKE '%today%' FROM pg_policies;
CREATE FUNCTION made_at() RETURNS timestamptz RETURN timestamptz 'now';
SELECT made_at() = now();

-- Stored literals do not depend on the formats of the session that stores them.
SET DateStyle = 'SQL, DMY';
SET TimeZone = 'Asia/Shanghai';
SET IntervalStyle = sql_standard;
SET extra_float_digits = -10;
CREATE FUNCTION literals() RETURNS text RETURN concat(date '01/02/2020', timestamptz '2020-01-01', interval '-1 day -2 hours', float8 '1.23456789');
CREATE VIEW constants AS SELECT date '2020-02-01', timestamptz '2020-01-01', interval '-1 day -2 hours', float8 '1.23456789', i FROM times;
ALTER TABLE times RENAME i TO j;
ALTER TABLE one ADD d date DEFAULT '01/02/2020', ADD f float8 DEFAULT '1.23456789', ADD n interval DEFAULT '-1 2:00';
RESET ALL;
SELECT literals(), * FROM constants;
INSERT INTO one VALUES (1) RETURNING *;

-- The name of a zone's time has the offset of that day.
SET DateStyle = SQL;
SET TimeZone = 'Europe/Lisbon';
SELECT x::text, x::text::timestamptz = x FROM unnest('{1995-01-01,1995-07-01,2020-01-01}'::timestamptz[]) x;
SET TimeZone = 'America/Cancun';
SELECT x::text, x::text::timestamptz = x FROM unnest('{2010-01-01,2010-07-01,2020-01-01}'::timestamptz[]) x;
SET TimeZone = 'Europe/Moscow';
SELECT x::text, x::text::timestamptz = x FROM unnest('{1991-07-01,2005-07-01,2012-01-01}'::timestamptz[]) x;
RESET DateStyle;

-- pg_settings has plain numbers.
SET statement_timeout = '2min';
SELECT name, setting, unit FROM pg_settings WHERE name IN ('statement_timeout', 'work_mem', 'temp_buffers', 'geqo_effort');
SHOW statement_timeout;

-- Ranges of blocks have each row once.
CREATE TABLE keyed (id int PRIMARY KEY, v int);
INSERT INTO keyed VALUES (-1, 1), (2, 2), (2000000000, 3);
SELECT count(*) FROM t WHERE ctid BETWEEN '(0,0)' AND '(4294967295,0)';
SELECT count(*) FROM t WHERE ctid > '(0,0)' AND ctid <= '(1000,0)';
SELECT count(*) FROM keyed WHERE ctid >= '(0,1)' AND ctid < '(1,0)';
SELECT count(*) FROM keyed WHERE ctid >= '(1,0)';

-- WHERE CURRENT OF follows its row to another key, and leaves alone a new row with the old key.
CREATE TABLE parted (id int PRIMARY KEY, v int) PARTITION BY RANGE (id);
CREATE TABLE part PARTITION OF parted DEFAULT;
INSERT INTO parted VALUES (1, 0);
BEGIN;
DECLARE c CURSOR FOR SELECT * FROM keyed WHERE id = 2 FOR UPDATE;
DECLARE p CURSOR FOR SELECT * FROM parted FOR UPDATE;
FETCH c;
FETCH p;
UPDATE keyed SET id = 3 WHERE CURRENT OF c;
INSERT INTO keyed VALUES (2, 0);
SAVEPOINT s;
UPDATE keyed SET id = 4 WHERE id = 3;
UPDATE keyed SET v = 7 WHERE CURRENT OF c RETURNING *;
ROLLBACK TO s;
DELETE FROM keyed WHERE CURRENT OF c RETURNING *;
INSERT INTO keyed VALUES (3, 0);
DELETE FROM keyed WHERE CURRENT OF c;
UPDATE parted SET id = 5 WHERE CURRENT OF p;
DELETE FROM parted WHERE CURRENT OF p RETURNING *;
DELETE FROM parted WHERE CURRENT OF p;
COMMIT;
