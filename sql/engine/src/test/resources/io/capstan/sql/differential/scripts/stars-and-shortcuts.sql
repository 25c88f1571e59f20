-- A star in VALUES stands for all fields.
CREATE TABLE t (a int, b text);
CREATE TABLE log (id int GENERATED ALWAYS AS IDENTITY, a int, b text, z int GENERATED ALWAYS AS (a + 1) STORED);
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO log (a, b) VALUES (NEW.*);
  INSERT INTO log VALUES (DEFAULT, NEW.*, DEFAULT), (DEFAULT, 0, 'plain', DEFAULT);
  EXECUTE 'INSERT INTO log (a, b) VALUES ($1.*)' USING NEW;
  UPDATE log SET (a, b) = ROW(NEW.*) WHERE id = 3;
  RETURN NULL; END $$;
CREATE TRIGGER keep AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION keep();
INSERT INTO t VALUES (1, 'x'), ((ROW(2, 'y')::t).*);
MERGE INTO log USING t ON false WHEN NOT MATCHED THEN INSERT (a, b) VALUES (t.*);
MERGE INTO log USING t ON false WHEN NOT MATCHED THEN INSERT VALUES (DEFAULT, t.*, DEFAULT);
CREATE FUNCTION put(r t) RETURNS void BEGIN ATOMIC INSERT INTO log (a, b) VALUES ((r).*); END;
SELECT a FROM t, put(t);
SELECT pg_get_functiondef('put'::regproc) LIKE '%INSERT%';
TABLE log;

-- SET DEFAULT takes the default of the table that declares the key.
CREATE TABLE parent (id int PRIMARY KEY);
INSERT INTO parent VALUES (1), (2), (3);
CREATE TABLE child (k int, p int DEFAULT 2 REFERENCES parent ON DELETE SET DEFAULT ON UPDATE SET DEFAULT) PARTITION BY LIST (k);
CREATE TABLE part (p int, k int);
ALTER TABLE child ATTACH PARTITION part DEFAULT;
INSERT INTO child VALUES (7, 1), (8, 3);
DELETE FROM parent WHERE id = 1;
UPDATE parent SET id = 4 WHERE id = 3;
TABLE child;

-- NOT NULL says nothing about grouping sets and children.
SELECT * FROM parent WHERE id NOT IN (SELECT id FROM parent WHERE id = 2 GROUP BY ROLLUP (id));
SELECT * FROM (SELECT id FROM parent GROUP BY CUBE (id)) s WHERE id NOT IN (SELECT id FROM parent);
CREATE TABLE above (x int NOT NULL);
CREATE TABLE below () INHERITS (above);
ALTER TABLE below ALTER x DROP NOT NULL;
CREATE INDEX ON above (x);
CREATE INDEX ON below (x);
INSERT INTO below VALUES (NULL), (9);
SELECT * FROM parent WHERE id NOT IN (SELECT x FROM above);
SELECT * FROM above WHERE x NOT IN (SELECT id FROM parent);
SELECT * FROM above ORDER BY x NULLS FIRST LIMIT 1;

-- A row of nulls IS NULL.
CREATE TYPE pair AS (a int, b int);
CREATE DOMAIN couple AS pair;
CREATE TABLE c (id int PRIMARY KEY, p pair, q couple);
CREATE INDEX ON c (p);
CREATE INDEX ON c (q);
INSERT INTO c VALUES (1, '(,)', '(,)'), (2, NULL, NULL), (3, '(1,)', '(1,)');
SELECT id FROM c WHERE p IS NULL;
SELECT id FROM c WHERE q IS NULL;
SELECT id FROM c WHERE p IS NOT DISTINCT FROM NULL;

-- A user's operators mean what their functions say.
CREATE FUNCTION same(int, text) RETURNS bool LANGUAGE sql AS 'SELECT coalesce($1, 2)::text = $2';
CREATE OPERATOR <> (leftarg = int, rightarg = text, function = same);
CREATE TABLE word AS SELECT '2'::text t;
SELECT * FROM parent WHERE id <> ALL (TABLE word);
CREATE OPERATOR = (leftarg = int, rightarg = text, function = same);
SELECT * FROM parent WHERE id IN (TABLE word);
SELECT * FROM above WHERE x = ANY ('{2}'::text[]);
SELECT * FROM parent LEFT JOIN above ON false WHERE x = ANY ('{2}'::text[]);

-- Parentheses end a list of subscripts.
CREATE DOMAIN ints AS int[];
CREATE TABLE x (d ints[], a int[], j jsonb[]);
INSERT INTO x VALUES ('{"{5,6}"}', '{1,2,3}', '{"[7]"}');
CREATE VIEW parts AS SELECT (d[1])[2] p, d[1][2] q, (a[2:3])[1] r, (a[2:3])[2:2] s, (j[1])[0] t FROM x;
TABLE parts;
SELECT pg_get_viewdef('parts');

-- The cheaper condition guards the other.
CREATE TABLE attribute (kind varchar(9), v text, n int);
INSERT INTO attribute VALUES ('number', '5', 1), ('word', 'abc', 0);
SELECT v FROM attribute WHERE v::int > 1 AND kind = 'number';
SELECT v FROM attribute WHERE v::int > 1 AND v ~ '^\d+$';
SELECT v FROM attribute WHERE 4 / n > 1 AND n <> 0;
DELETE FROM attribute WHERE v::int > 1 AND kind IN ('number', 'digit');

-- More values than an array holds.
SELECT * FROM above WHERE x - 9 NOT IN (SELECT generate_series(1, 1100000) % 5 + 1);
DELETE FROM above WHERE x IN (SELECT generate_series(1, 1100000) % 10);
