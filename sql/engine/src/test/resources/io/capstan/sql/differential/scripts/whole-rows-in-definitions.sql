-- A whole row in a definition means all columns, also those that are added later.
CREATE TABLE notes (id int PRIMARY KEY, body text);
INSERT INTO notes VALUES (1, 'a'), (2, 'b'), (3, 'secret');
GRANT SELECT ON notes TO pg_monitor;
ALTER TABLE notes ENABLE ROW LEVEL SECURITY;
CREATE FUNCTION may_read(n notes) RETURNS bool LANGUAGE sql STABLE AS 'SELECT n.id > 0';
CREATE POLICY shown ON notes USING (to_jsonb(notes) ->> 'hidden' IS DISTINCT FROM 'true' AND to_jsonb(notes) ->> 'body' <> 'secret');
CREATE POLICY allowed ON notes AS RESTRICTIVE USING (may_read(notes));
CREATE POLICY asked ON notes AS RESTRICTIVE USING (EXISTS (SELECT WHERE to_jsonb(notes) ->> 'locked' IS NULL));
SET ROLE pg_monitor;
SELECT id FROM notes ORDER BY 1;
RESET ROLE;
ALTER TABLE notes ADD hidden bool, ADD locked bool;
INSERT INTO notes VALUES (4, 'c', true, NULL), (5, 'd', NULL, true);
SET ROLE pg_monitor;
SELECT n.id FROM notes n ORDER BY 1;
RESET ROLE;
DROP POLICY asked ON notes;
ALTER TABLE notes RENAME TO "Memos";
SELECT qual FROM pg_policies WHERE policyname = 'allowed';
ALTER TABLE "Memos" DROP hidden;
ALTER TABLE "Memos" RENAME id TO number;
DROP POLICY allowed ON "Memos";
SET ROLE pg_monitor;
SELECT number FROM "Memos" ORDER BY 1;
RESET ROLE;

-- Checks.
CREATE TABLE short (a text, b text, CONSTRAINT size CHECK (length(to_jsonb(short)::text) < 50), CONSTRAINT pattern CHECK (b ~ 'x.*'));
CREATE TABLE same (LIKE short);
ALTER TABLE short DROP b;
INSERT INTO short VALUES (repeat('x', 99));
ALTER TABLE short ADD c text;
INSERT INTO short VALUES ('', repeat('x', 99));
INSERT INTO short AS s VALUES ('fits', 'too') RETURNING s::text;
ALTER TABLE short RENAME TO brief;
SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'brief'::regclass;
UPDATE brief SET c = repeat('x', 99);
ALTER TABLE brief ALTER c TYPE varchar(200);
UPDATE brief SET c = repeat('x', 99);
CREATE TABLE wider (d int) INHERITS (brief);
ALTER TABLE brief ADD CONSTRAINT nested CHECK (to_jsonb(ROW(brief, 1)) -> 'f1' ->> 'a' <> 'no' AND brief::text <> '(never,)');
INSERT INTO brief VALUES ('no');
INSERT INTO brief VALUES ('never');
INSERT INTO brief VALUES ('yes');

-- A constructor keeps its type.
CREATE TABLE pairs (a text, b text, CHECK (to_jsonb(ROW(b, a)::same) ->> 'a' <> 'no'));
INSERT INTO pairs VALUES ('no', 'yes');
INSERT INTO pairs VALUES ('yes', 'no');

-- Indexes.
CREATE TABLE texts (id int PRIMARY KEY, body text);
CREATE FUNCTION words(r texts) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower(r.body)';
CREATE UNIQUE INDEX by_words ON texts (words(texts));
INSERT INTO texts VALUES (1, 'A');
ALTER TABLE texts ADD extra int DEFAULT 7;
INSERT INTO texts VALUES (2, 'a');
INSERT INTO texts AS t VALUES (2, 'a') ON CONFLICT (words(t)) DO UPDATE SET extra = 8 RETURNING *;
UPDATE texts SET body = 'B';
INSERT INTO texts VALUES (2, 'a');
ALTER TABLE texts DROP extra;
ALTER TABLE texts RENAME TO lines;
SELECT indexdef FROM pg_indexes WHERE indexname = 'by_words';
INSERT INTO lines VALUES (3, 'b');
SELECT id FROM lines l WHERE words(l) = 'b';

-- A policy with the whole row in a subquery follows a rename, also after a new column.
CREATE TABLE notes (id int);
CREATE POLICY shown ON notes USING ((SELECT to_jsonb(notes) ->> 'secret') IS NULL);
ALTER TABLE notes ADD secret boolean;
ALTER TABLE notes RENAME TO memos;
SELECT tablename FROM pg_policies WHERE policyname = 'shown' AND tablename = 'memos';
