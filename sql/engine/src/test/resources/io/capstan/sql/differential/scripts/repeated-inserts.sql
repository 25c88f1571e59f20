-- A routine's repeated INSERT is written in batches. Later changes of its variables do not reach the rows.
CREATE TABLE a (id int PRIMARY KEY, v int[]);
CREATE TYPE pair AS (x int, y int);
CREATE TABLE p (id int PRIMARY KEY, v pair);
DO $$ DECLARE z int[] := '{0,0}'; q pair := (0, 0); BEGIN FOR i IN 1..4 LOOP z[1] := i; q.x := i; INSERT INTO a VALUES (i, z); INSERT INTO p VALUES (i, q); END LOOP; z[1] := 99; q.x := 99; END $$;
SELECT * FROM a JOIN p USING (id);
-- Functions and the conditions of triggers see the rows.
CREATE FUNCTION counted() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT count(*) FROM a';
CREATE FUNCTION counts() RETURNS text LANGUAGE plpgsql AS $$ DECLARE s text := ''; BEGIN FOR i IN 11..14 LOOP INSERT INTO a VALUES (i); s := s || counted() || ' '; END LOOP; RETURN s; END $$;
SELECT counts();
CREATE TABLE source (id int PRIMARY KEY);
CREATE FUNCTION copy_to_a() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO a VALUES (NEW.id); RETURN NEW; END $$;
CREATE FUNCTION counted_now() RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM a); END $$;
CREATE TRIGGER copies BEFORE INSERT ON source FOR EACH ROW WHEN (counted_now() < 11) EXECUTE FUNCTION copy_to_a();
INSERT INTO source VALUES (21), (22), (23), (24), (25);
SELECT id FROM a WHERE id > 20;
-- They collide with the rows of the statement around them.
CREATE OR REPLACE TRIGGER copies BEFORE INSERT ON source FOR EACH ROW EXECUTE FUNCTION copy_to_a();
WITH first AS (INSERT INTO a VALUES (33) RETURNING id) INSERT INTO source SELECT n FROM first, generate_series(31, id) n;
DROP TRIGGER copies ON source;
-- A row is checked with the settings of its own moment.
CREATE TABLE limited (v int CHECK (v < current_setting('app.max')::int));
DO $$ DECLARE s text; BEGIN FOR i IN 1..4 LOOP s := set_config('app.max', (i + 1)::text, true); INSERT INTO limited VALUES (i); END LOOP; s := set_config('app.max', '0', true); END $$;
CREATE FUNCTION copy_to_limited() RETURNS trigger LANGUAGE plpgsql SET app.max = 100 AS $$ BEGIN INSERT INTO limited VALUES (NEW.id); RETURN NEW; END $$;
CREATE TRIGGER copies AFTER INSERT ON source FOR EACH ROW EXECUTE FUNCTION copy_to_limited();
SET app.max = 0;
INSERT INTO source VALUES (10), (11), (12);
SELECT * FROM limited;
SET app.max = 1000;
CREATE OR REPLACE FUNCTION copy_to_limited() RETURNS trigger LANGUAGE plpgsql SET app.max = 15 AS $$ BEGIN INSERT INTO limited VALUES (NEW.id); RETURN NEW; END $$;
INSERT INTO source VALUES (13), (14), (15);
-- Nothing lasting happens after a row that fails.
CREATE SEQUENCE s;
DO $$ DECLARE x bigint; BEGIN FOR i IN 1..3 LOOP INSERT INTO a VALUES (100); x := setval('s', i * 10); END LOOP; END $$;
SELECT last_value FROM s;
DO $$ DECLARE x bool; BEGIN FOR i IN 1..3 LOOP INSERT INTO a VALUES (100); x := pg_try_advisory_lock(7700 + i); END LOOP; END $$;
SELECT pg_advisory_unlock(7701), pg_advisory_unlock(7702), pg_advisory_unlock(7703);
CREATE TABLE numbered (id serial, v int NOT NULL);
DO $$ BEGIN FOR i IN 1..30 LOOP INSERT INTO numbered (v) VALUES (nullif(i, 3)); END LOOP; END $$;
SELECT nextval('numbered_id_seq');
-- A handler gets the first duplicate of all tables.
CREATE FUNCTION collide() RETURNS void LANGUAGE plpgsql AS $$ BEGIN FOR i IN 1..3 LOOP INSERT INTO a VALUES (200 + least(i, 2)); INSERT INTO p VALUES (200); END LOOP; END $$;
DO $$ BEGIN PERFORM collide(); EXCEPTION WHEN unique_violation THEN INSERT INTO a VALUES (CASE WHEN SQLERRM LIKE '%p_pkey%' THEN 300 ELSE 301 END); END $$;
SELECT id FROM a WHERE id >= 100;
SELECT collide();
