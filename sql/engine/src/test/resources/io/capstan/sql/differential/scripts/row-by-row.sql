-- A VOLATILE function sees the rows that its statement has changed; a STABLE one does not.
CREATE TABLE t (id int PRIMARY KEY, n int, m int);
CREATE FUNCTION fresh() RETURNS int VOLATILE LANGUAGE sql AS 'SELECT coalesce(max(n), 0) + 1 FROM t';
CREATE FUNCTION steady() RETURNS int STABLE LANGUAGE sql AS 'SELECT coalesce(max(n), 0) + 1 FROM t';
INSERT INTO t VALUES (1, fresh(), steady()), (2, fresh(), steady()), (3, fresh(), steady()) RETURNING *, fresh(), steady();
INSERT INTO t SELECT g, fresh(), steady() FROM generate_series(4, 6) g RETURNING *;
UPDATE t SET n = fresh(), m = steady() RETURNING *;
UPDATE t SET n = 12 + id WHERE fresh() < 15 RETURNING *;
ALTER TABLE t ALTER n SET DEFAULT fresh(), ALTER m SET DEFAULT steady();
INSERT INTO t VALUES (7), (8) RETURNING *;
INSERT INTO t VALUES (8), (9), (10) ON CONFLICT (id) DO UPDATE SET n = excluded.n RETURNING *;
MERGE INTO t USING (VALUES (11), (12), (13)) s (id) ON t.id = s.id WHEN NOT MATCHED THEN INSERT VALUES (s.id);
WITH w AS (INSERT INTO t VALUES (14), (15) RETURNING *) TABLE w;
INSERT INTO t VALUES (16), (1), (17);
TABLE t;
CREATE FUNCTION size() RETURNS int8 LANGUAGE sql AS 'SELECT count(*) FROM t';
DELETE FROM t WHERE size() > 10 RETURNING size();
TRUNCATE t;
ALTER TABLE t ADD CONSTRAINT few CHECK (size() < 2);
INSERT INTO t VALUES (1, 1, 1), (2, 2, 2), (3, 3, 3);
INSERT INTO t VALUES (1, 1, 1), (2, 2, 2);
ALTER TABLE t DROP CONSTRAINT few;

-- The STABLE helpers of a VOLATILE routine see what it sees.
CREATE FUNCTION number() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.n := steady(); RETURN NEW; END $$;
CREATE TRIGGER number BEFORE INSERT OR UPDATE ON t FOR EACH ROW EXECUTE FUNCTION number();
INSERT INTO t VALUES (3, 0), (4, 0), (5, 0) RETURNING *;
UPDATE t SET m = steady() RETURNING *;
DROP TRIGGER number ON t;
CREATE FUNCTION bump() RETURNS int LANGUAGE plpgsql AS $$ BEGIN UPDATE t SET n = n + 1; RETURN steady(); END $$;
SELECT bump(), steady() FROM t;
SELECT bump(), steady() FROM generate_series(1, 2);
CREATE PROCEDURE note(v int) LANGUAGE sql AS 'INSERT INTO t VALUES (v, v, v)';
DO $$ BEGIN CALL note(steady()); CALL note(steady()); END $$;
TABLE t;

-- Sequences advance row by row, and within one row of VALUES column by column.
CREATE TABLE s (id serial PRIMARY KEY, code text);
INSERT INTO s (code) VALUES (currval('s_id_seq')) RETURNING *;
INSERT INTO s VALUES (DEFAULT, lastval()) RETURNING *;
INSERT INTO s (code) VALUES ('a'), ('b') RETURNING id, currval('s_id_seq');
CREATE FUNCTION code() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.code := 'T' || currval('s_id_seq'); RETURN NEW; END $$;
CREATE TRIGGER code BEFORE INSERT ON s FOR EACH ROW EXECUTE FUNCTION code();
INSERT INTO s (code) VALUES (NULL), (NULL), (NULL) RETURNING *;
INSERT INTO s (code) VALUES (NULL), (NULL) ON CONFLICT DO NOTHING RETURNING *;
CREATE VIEW v AS TABLE s;
ALTER VIEW v ALTER id SET DEFAULT nextval('s_id_seq');
CREATE TRIGGER code INSTEAD OF INSERT ON v FOR EACH ROW EXECUTE FUNCTION code();
INSERT INTO v (code) VALUES (NULL), (NULL) RETURNING *;

-- Rows of partitions are complete before they are written.
CREATE TABLE p (id int PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (n * 2) STORED) PARTITION BY RANGE (id);
CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10);
CREATE TABLE p2 PARTITION OF p DEFAULT;
CREATE FUNCTION parts() RETURNS int LANGUAGE sql AS 'SELECT count(*) FROM p2';
INSERT INTO p VALUES (1, parts()), (20, parts()), (2, parts()) RETURNING *, tableoid::regclass;
UPDATE p SET id = id + 10, n = parts() RETURNING *, tableoid::regclass;

-- The checks of one row do not run with the settings of the next row's function.
CREATE TABLE c (n int CHECK (current_setting('application_name') <> 'inside'));
CREATE FUNCTION configured() RETURNS int LANGUAGE sql SET application_name = inside AS 'SELECT count(*) FROM c';
INSERT INTO c SELECT configured() FROM generate_series(1, 3) RETURNING n;
