-- PL/pgSQL: variables, control, errors, dynamic SQL, cursors and transactions.
CREATE TABLE pets (id int PRIMARY KEY, name text UNIQUE, legs int DEFAULT 4 CHECK (legs >= 0));
INSERT INTO pets VALUES (1, 'Rex', 4), (2, 'Tweety', 2), (3, 'Nemo', 0);

DO $$ BEGIN INSERT INTO pets VALUES (4, 'Tom'); END $$;
DO LANGUAGE plpgsql $$ BEGIN IF NOT EXISTS (SELECT FROM pg_class WHERE relname = 'notes') THEN CREATE TABLE notes (n int, what text); INSERT INTO notes VALUES (0, 'new'); END IF; END $$;
SELECT * FROM notes;
DO LANGUAGE sql 'SELECT 1';
DO $$ BEGIN SELECT 1; END $$;
DO $$ BEGIN x := 1; END $$;
DO $$ BEGIN IF true THEN END; $$;
DO $$ DECLARE x CONSTANT int := 1; BEGIN x := 2; END $$;
DO $$ DECLARE x int NOT NULL := 1; BEGIN x := NULL; END $$;
DO $$ DECLARE x int; x text; BEGIN END $$;
DO $$ DECLARE x nothing; BEGIN END $$;
DO $$ DECLARE x varchar(2) := 'abc'; BEGIN END $$;
DO $$ DECLARE id int; BEGIN PERFORM id FROM pets; END $$;
DO $$ DECLARE r record; BEGIN PERFORM r.x; END $$;
DO $$ BEGIN EXIT; END $$;
DO $$ BEGIN RETURN 1; END $$;
DO $$ BEGIN ASSERT 1 = 2, 'not so'; END $$;
DO $$ BEGIN CASE 3 WHEN 1, 2 THEN NULL; END CASE; END $$;

CREATE FUNCTION fib(n int) RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN IF n < 2 THEN RETURN n; END IF; RETURN fib(n - 1) + fib(n - 2); END $$;
SELECT fib(15);
CREATE FUNCTION endless(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT endless(n + 1)); END $$;
SELECT endless(0);
SET statement_timeout = 100;
DO $$ BEGIN LOOP BEGIN LOOP END LOOP; EXCEPTION WHEN OTHERS THEN NULL; END; END LOOP; END $$;
RESET statement_timeout;
CREATE FUNCTION silent() RETURNS int LANGUAGE plpgsql AS $$ BEGIN END $$;
SELECT silent();
CREATE FUNCTION nothing() RETURNS void LANGUAGE plpgsql AS $$ BEGIN RETURN; END $$;
SELECT nothing(), nothing() IS NULL;

CREATE FUNCTION loops() RETURNS text LANGUAGE plpgsql AS $$
<<top>>
DECLARE
  s text := '';
  i int := 0;
  part int[];
  x numeric(4,1) := 1.26;
BEGIN
  FOR i IN REVERSE 10..1 BY 4 LOOP s := s || i || top.i || ' '; END LOOP;
  WHILE i < 5 LOOP i = i + 1; CONTINUE WHEN i % 2 = 0; s := s || i; END LOOP;
  <<rows>> LOOP LOOP EXIT rows; END LOOP; END LOOP rows;
  FOREACH i IN ARRAY ARRAY[[7, 8], [9, 10]] LOOP s := s || ' ' || i; END LOOP;
  FOREACH part SLICE 1 IN ARRAY ARRAY[[7, 8], [9, 10]] LOOP s := s || part::text; END LOOP;
  part[4] := 1;
  CASE WHEN x > 2 THEN s := s || 'large'; ELSE s := s || x; END CASE;
  CASE i WHEN 9, 10 THEN s := s || part::text; END CASE;
  IF NULL THEN s := ''; ELSIF '1' THEN s := s || '!'; END IF;
  RETURN s;
END $$;
SELECT loops();

CREATE FUNCTION fetched(wanted int, OUT whole pets, OUT one text, OUT was_found bool, OUT changed bigint) LANGUAGE plpgsql AS $$
DECLARE p pets%ROWTYPE; n pets.name%TYPE; r record; w ALIAS FOR $1;
BEGIN
  SELECT * INTO p FROM pets WHERE id = w;
  was_found := FOUND;
  p.legs := coalesce(p.legs, 0) + 1;
  whole := p;
  SELECT name, legs FROM pets WHERE id = wanted INTO r;
  UPDATE pets SET legs = legs WHERE id <= wanted;
  GET DIAGNOSTICS changed = ROW_COUNT;
  UPDATE pets SET legs = legs WHERE id = wanted RETURNING name INTO n;
  one := n || r.legs;
END $$;
SELECT * FROM fetched(2);
SELECT * FROM fetched(9);
DO $$ DECLARE n int; BEGIN SELECT id INTO STRICT n FROM pets; END $$;
DO $$ DECLARE n int; BEGIN SELECT id INTO STRICT n FROM pets WHERE false; END $$;
DO $$ DECLARE n int; BEGIN UPDATE pets SET legs = 1 RETURNING id INTO n; END $$;
DO $$ DECLARE n int; BEGIN n := id FROM pets; END $$;
CREATE FUNCTION by_name(name text) RETURNS int LANGUAGE plpgsql AS $$
#variable_conflict use_variable
BEGIN RETURN (SELECT id FROM pets WHERE pets.name = name); END $$;
SELECT by_name('Nemo');

CREATE FUNCTION squares(n int) RETURNS TABLE (root int, square int) LANGUAGE plpgsql AS $$
BEGIN
  FOR i IN 1..n LOOP root := i; square := i * i; RETURN NEXT; END LOOP;
  RETURN QUERY SELECT id, legs FROM pets WHERE id = n;
  RETURN QUERY EXECUTE 'SELECT $1, -1' USING n;
END $$;
SELECT * FROM squares(2); -- ordered
CREATE FUNCTION walkers() RETURNS SETOF pets LANGUAGE plpgsql AS $$ DECLARE p record; BEGIN FOR p IN SELECT * FROM pets WHERE legs > 0 LOOP RETURN NEXT p; END LOOP; END $$;
SELECT * FROM walkers();
CREATE FUNCTION misfit() RETURNS SETOF int LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT name FROM pets; END $$;
SELECT misfit();
CREATE FUNCTION doubled(x anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$ DECLARE result ALIAS FOR $0; y x%TYPE := x; BEGIN result := x + y; RETURN result; END $$;
SELECT doubled(2), doubled(1.25), doubled(interval '1 day');

-- Errors.
DO $$ BEGIN RAISE 'no % for %%, %', 'cake', NULL; END $$;
DO $$ BEGIN RAISE EXCEPTION 'mine' USING ERRCODE = 'AB123', HINT = 'None.'; END $$;
DO $$ BEGIN RAISE unique_violation; END $$;
DO $$ BEGIN RAISE SQLSTATE '22012' USING MESSAGE = 'zero'; END $$;
DO $$ BEGIN RAISE 'a %'; END $$;
DO $$ BEGIN RAISE; END $$;
DO $$ BEGIN RAISE NOTICE 'fine'; RAISE DEBUG 'hidden'; END $$;
DO $$ BEGIN NULL; EXCEPTION WHEN no_such_condition THEN NULL; END $$;
CREATE FUNCTION attempt(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE detail text; culprit text; place text; progress int := 0;
BEGIN
  INSERT INTO notes VALUES (1, statement);
  progress := 1;
  EXECUTE statement;
  RETURN 'done';
EXCEPTION
  WHEN division_by_zero OR SQLSTATE '22003' THEN RETURN 'arithmetic ' || progress;
  WHEN integrity_constraint_violation THEN
    GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL, culprit = CONSTRAINT_NAME, place = PG_EXCEPTION_CONTEXT;
    RETURN concat_ws('|', SQLSTATE, SQLERRM, detail, culprit, place);
  WHEN undefined_table THEN RAISE;
  WHEN OTHERS THEN RETURN SQLSTATE;
END $$;
SELECT attempt('SELECT 1 / 0'), attempt('INSERT INTO pets VALUES (1)'), attempt('UPDATE pets SET legs = -1 WHERE id = 1'), attempt('SELECT 1');
SELECT attempt('COMMIT'), attempt('SELEC'), attempt(NULL), attempt('VACUUM'), attempt('CREATE TABLE made (x int); SELECT 1 / 0');
SELECT attempt('TABLE nowhere');
SELECT * FROM notes;
SELECT to_regclass('made');
BEGIN;
SELECT attempt('SELECT 1 / 0');
SELECT attempt('DELETE FROM pets');
ROLLBACK;
CREATE FUNCTION place() RETURNS text LANGUAGE plpgsql AS $$ DECLARE t text; BEGIN GET DIAGNOSTICS t = PG_CONTEXT; RETURN t; END $$;
CREATE FUNCTION outer_place() RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN place(); END $$;
SELECT outer_place();

-- Dynamic SQL.
CREATE FUNCTION count_in(t regclass, least_id int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE n bigint; r record;
BEGIN
  EXECUTE format('SELECT count(*) FROM %s WHERE id >= $1', t) INTO STRICT n USING least_id;
  FOR r IN EXECUTE 'SELECT $1 * 100 AS more' USING n LOOP n := n + r.more; END LOOP;
  RETURN n;
END $$;
SELECT count_in('pets', 2);
CREATE FUNCTION copied(least_id int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE n bigint;
BEGIN
  CREATE TEMP TABLE chosen AS SELECT * FROM pets WHERE id >= least_id;
  SELECT count(*) INTO n FROM chosen;
  DROP TABLE chosen;
  RETURN n;
END $$;
SELECT copied(2), copied(4);

-- Cursors.
CREATE FUNCTION browse() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  from_id SCROLL CURSOR (least_id int) FOR SELECT name FROM pets WHERE id >= least_id ORDER BY id;
  changing CURSOR FOR SELECT * FROM pets ORDER BY id FOR UPDATE;
  c refcursor; t text; s text := '';
BEGIN
  OPEN from_id(least_id := 2);
  FETCH from_id INTO t; s := s || t;
  FETCH LAST FROM from_id INTO t; s := s || t;
  MOVE BACKWARD 2 FROM from_id;
  FETCH NEXT FROM from_id INTO t; s := s || t || FOUND;
  CLOSE from_id;
  FOR r IN from_id(3) LOOP s := s || r.name; END LOOP;
  OPEN c FOR EXECUTE 'SELECT $1' USING 'x';
  FETCH c INTO t; s := s || t;
  FETCH c INTO t;
  FOR r IN changing LOOP UPDATE pets SET legs = r.id WHERE CURRENT OF changing; END LOOP;
  RETURN s || FOUND;
END $$;
SELECT browse();
SELECT * FROM pets;
CREATE FUNCTION opened(c refcursor) RETURNS refcursor LANGUAGE plpgsql AS $$ BEGIN OPEN c FOR SELECT id FROM pets ORDER BY id; RETURN c; END $$;
BEGIN;
SELECT opened('mine');
FETCH 2 FROM mine; -- ordered
SELECT opened('mine');
ROLLBACK;
SELECT opened('mine');
FETCH mine;

-- Procedures and transactions.
CREATE PROCEDURE batches(INOUT done int) LANGUAGE plpgsql AS $$
BEGIN
  FOR i IN 1..4 LOOP
    INSERT INTO notes VALUES (10 + i, 'batch');
    IF i % 2 = 0 THEN COMMIT; done := done + 1; ELSE ROLLBACK; END IF;
  END LOOP;
END $$;
CALL batches(0);
DO $$ DECLARE n int := 5; BEGIN CALL batches(n); INSERT INTO notes VALUES (n, 'kept'); COMMIT; INSERT INTO notes VALUES (n, 'lost'); RAISE 'late'; END $$;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT id FROM pets LOOP INSERT INTO notes VALUES (r.id, 'row'); COMMIT AND CHAIN; END LOOP; END $$;
SELECT * FROM notes;
DO $$ BEGIN CALL batches(1); END $$;
BEGIN;
CALL batches(0);
ROLLBACK;
DO $$ BEGIN COMMIT; EXCEPTION WHEN division_by_zero THEN NULL; END $$;
CREATE FUNCTION committing() RETURNS void LANGUAGE plpgsql AS $$ BEGIN COMMIT; END $$;
SELECT committing();
DO $$ BEGIN SAVEPOINT s; END $$;
CREATE FUNCTION fired() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
SELECT fired();
