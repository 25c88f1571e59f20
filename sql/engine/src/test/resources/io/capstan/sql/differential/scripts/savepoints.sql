-- A failed statement ends its transaction, unless a savepoint lies before it.
CREATE TABLE notes (id int PRIMARY KEY, body text);
BEGIN;
INSERT INTO notes VALUES (1, $$kept;
$$);
SAVEPOINT before_second;
INSERT INTO notes VALUES (1, 'refused');
SELECT 1;
ROLLBACK TO before_second;
INSERT INTO notes VALUES (2, 'kept');
COMMIT;
SELECT * FROM notes ORDER BY id DESC; -- ordered
