-- Bodies with RETURN and BEGIN ATOMIC, whose names are bound when the routine is created.
CREATE TABLE stock (id int PRIMARY KEY, name varchar(20), amounts int[], feeling mood, item line_item);
CREATE FUNCTION stock_name(wanted int) RETURNS text RETURN (SELECT CASE WHEN id > 1 THEN name ELSE 'first' END FROM stock WHERE id = wanted ORDER BY 1 LIMIT 1);
CREATE FUNCTION label(s stock, n int, feeling mood DEFAULT 'sad') RETURNS text RETURN s.feeling::text || ($2 + 1) || (feeling = 'happy') || twice('a', 1, 2) || twice('b');
CREATE FUNCTION all_stock(key int) RETURNS SETOF stock BEGIN ATOMIC SELECT key; SELECT * FROM stock WHERE id = key UNION ALL TABLE stock; END;
CREATE PROCEDURE nothing() BEGIN ATOMIC END;
CREATE FUNCTION restock(id int, what text) RETURNS int BEGIN ATOMIC
    INSERT INTO stock VALUES (id, 'new', '{1}'), (2, what, DEFAULT);
    INSERT INTO stock AS s (id, feeling) VALUES (id, 'sad') ON CONFLICT (id) DO UPDATE SET name = excluded.name || what WHERE s.name IS NULL;
    INSERT INTO stock (id, name, feeling) SELECT n, 'copy', NULL FROM numbers(3) ON CONFLICT DO NOTHING;
    INSERT INTO no_columns DEFAULT VALUES;
    UPDATE stock s SET amounts[1] = 2, feeling = 'happy', (id, name) = (SELECT 1, what) FROM words w WHERE w.word = s.name;
    DELETE FROM ONLY vehicles USING stock WHERE wheels = restock.id;
    MERGE INTO stock USING orders o ON o.id = stock.id
        WHEN MATCHED AND total > 1 THEN UPDATE SET name = invoice
        WHEN MATCHED THEN DELETE
        WHEN NOT MATCHED THEN INSERT (id, name) VALUES (o.id, what);
    WITH gone AS (DELETE FROM stock WHERE name = what RETURNING *) INSERT INTO stock SELECT * FROM gone RETURNING id + 1;
END;
CREATE FUNCTION shop.numbers(upto text) RETURNS SETOF text BEGIN ATOMIC SELECT upto; END;
SET search_path = shop, public;
CREATE VIEW public.counted AS
    SELECT n, t, r.*, x.a, x.m, z.id FROM numbers(2), numbers('a'::text) t, ROWS FROM (generate_series(1, 2), unnest('{a}'::text[])) WITH ORDINALITY r,
        jsonb_to_record('{}') AS x (a int, m mood), stock JOIN orders USING (id) AS z;
RESET search_path;
CREATE TABLE rated (a numeric DEFAULT shop.net(rate => 0.1, gross => 5), b text DEFAULT twice('a') CHECK (b <> twice('b', 1, 2)));
