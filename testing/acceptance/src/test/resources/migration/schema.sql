-- What makes a PostgreSQL database hard to move. change(n) writes to all of it; n must differ from call to call.
CREATE SCHEMA "Odd ""One""";
CREATE EXTENSION citext;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE FUNCTION noise(seed int) RETURNS text LANGUAGE sql
  AS $$ SELECT string_agg(md5(seed || '.' || n), '') FROM generate_series(1, 400) n $$;

CREATE TABLE documents (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, gone int, reads int NOT NULL DEFAULT 0,
  twice int GENERATED ALWAYS AS (reads * 2) STORED, body text, scan bytea);
ALTER TABLE documents DROP gone;
INSERT INTO documents (body, scan) SELECT noise(n), noise(-n)::bytea FROM generate_series(1, 70) n;
CREATE TABLE remarks (id serial PRIMARY KEY, document bigint REFERENCES documents ON UPDATE CASCADE ON DELETE CASCADE);
INSERT INTO remarks (document) SELECT id FROM documents;
CREATE MATERIALIZED VIEW totals AS SELECT sum(reads) FROM documents;

CREATE TABLE heap (id int, amount numeric, doc json, content text, yes bool, code char(3));
ALTER TABLE heap REPLICA IDENTITY FULL;
INSERT INTO heap SELECT 1, amount, '{"a":  "\\"}', noise(1), true, 'a' FROM unnest('{1.0, 1.00, 1.00, 1.00, 1.0}'::numeric[]) amount;
INSERT INTO heap (content) VALUES (NULL), (NULL), (''), ('');
CREATE TABLE nothing ();
ALTER TABLE nothing REPLICA IDENTITY FULL;
INSERT INTO nothing SELECT FROM generate_series(1, 2);

CREATE TABLE "Odd ""One"""."it's 100%s. Größe?" (
  "select" citext NOT NULL, "a b" int NOT NULL, at timestamptz, day date, span interval, ratio float8, tags text[], mood mood, price money);
CREATE UNIQUE INDEX odd ON "Odd ""One"""."it's 100%s. Größe?" ("a b", "select") INCLUDE (day);
ALTER TABLE "Odd ""One"""."it's 100%s. Größe?" REPLICA IDENTITY USING INDEX odd;

CREATE TABLE events (id int, kind int, body text, PRIMARY KEY (id, kind)) PARTITION BY LIST (kind);
CREATE TABLE events_0 PARTITION OF events FOR VALUES IN (0);
CREATE TABLE events_1 (body text, kind int NOT NULL, id int NOT NULL);
ALTER TABLE events ATTACH PARTITION events_1 FOR VALUES IN (1);
INSERT INTO events VALUES (-5, 0, noise(0));
CREATE TABLE animals (id int PRIMARY KEY, legs int);
CREATE TABLE birds (PRIMARY KEY (id)) INHERITS (animals);
ALTER TABLE birds REPLICA IDENTITY FULL;
INSERT INTO animals VALUES (1, 4);
INSERT INTO birds VALUES (1, 2);

CREATE TABLE seats (id int PRIMARY KEY DEFERRABLE, guest text UNIQUE, price int);
ALTER TABLE seats REPLICA IDENTITY FULL;
INSERT INTO seats VALUES (1, 'ann', 1), (2, 'bob', 1), (9, 'eve', 0);
ALTER TABLE seats ADD CHECK (price > 0) NOT VALID;
CREATE TABLE drafts (id int PRIMARY KEY, place int UNIQUE DEFERRABLE, body text);
INSERT INTO drafts SELECT n, n, left(noise(n), 3000) FROM generate_series(1, 70) n;

CREATE TABLE audit (id bigserial PRIMARY KEY, source name);
CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql
  AS $$ BEGIN INSERT INTO public.audit (source) VALUES (TG_NAME); RETURN NULL; END $$;
CREATE TRIGGER usual AFTER INSERT OR DELETE ON remarks FOR EACH ROW EXECUTE FUNCTION audit();
CREATE TRIGGER always AFTER INSERT ON events FOR EACH ROW EXECUTE FUNCTION audit();
ALTER TABLE events ENABLE ALWAYS TRIGGER always;

CREATE TABLE carts (id serial PRIMARY KEY);
CREATE TABLE cart_items (cart int PRIMARY KEY REFERENCES carts);
CREATE SEQUENCE countdown INCREMENT -1;

CREATE PROCEDURE change(n int) LANGUAGE plpgsql AS $$
BEGIN
  UPDATE documents SET reads = reads + 1 WHERE id IN (SELECT id FROM documents ORDER BY id LIMIT 3);
  UPDATE documents SET id = DEFAULT WHERE id = (SELECT min(id) FROM documents);
  UPDATE documents SET scan = NULL WHERE id = (SELECT max(id) FROM documents);
  DELETE FROM documents WHERE id = (SELECT min(id) FROM documents);
  INSERT INTO documents (body) VALUES (noise(n));
  UPDATE documents SET reads = n WHERE id = lastval();
  INSERT INTO remarks (document) SELECT max(id) FROM documents;

  UPDATE heap SET id = id + 1 WHERE ctid = (SELECT min(ctid) FROM heap WHERE amount::text = '1.00');
  DELETE FROM heap WHERE ctid = (SELECT min(ctid) FROM heap WHERE content = '');
  INSERT INTO heap (content, id) VALUES ('', n), ('', n);
  INSERT INTO nothing DEFAULT VALUES;

  INSERT INTO "Odd ""One"""."it's 100%s. Größe?" VALUES (
    E'Ä\t\\N\r\n\\.\n''', n, now(), '2026-02-03', '-1 day +2 hours', 0.1::float8 + 0.2, '{"a,b",NULL,"é"}', 'sad', 1234.5);
  UPDATE "Odd ""One"""."it's 100%s. Größe?" SET "select" = "select" || 'x', mood = 'glad' WHERE "a b" = n - 1;

  INSERT INTO events VALUES (n, 0, noise(n));
  UPDATE events SET id = id - 1 WHERE id < 0;
  UPDATE events SET kind = 1 WHERE id = n - 1;
  UPDATE animals SET legs = legs + 1;
  UPDATE seats SET id = 3 - id WHERE id < 3;

  IF n % 50 = 2 THEN TRUNCATE carts RESTART IDENTITY CASCADE; END IF;
  INSERT INTO carts DEFAULT VALUES;
  INSERT INTO cart_items VALUES (lastval());
  PERFORM setval('countdown', -n - 1, false);
END $$;
