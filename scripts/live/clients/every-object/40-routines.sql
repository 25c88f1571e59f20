-- Functions and procedures, and what uses them.
CREATE FUNCTION twice(n int) RETURNS int LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS 'SELECT n * 2';
CREATE FUNCTION twice(t text, VARIADIC rest int[] DEFAULT '{}') RETURNS text LANGUAGE sql COST 5 AS 'SELECT t || t';
CREATE FUNCTION shop.net(gross numeric, rate numeric DEFAULT 0.19) RETURNS numeric IMMUTABLE RETURN round(gross / (1 + rate), 2);
CREATE FUNCTION shop.count_orders(who bigint) RETURNS bigint STABLE BEGIN ATOMIC SELECT count(*) FROM orders WHERE customer_id = who AND twice(id) > 0; END;
CREATE PROCEDURE add_word(w text) BEGIN ATOMIC INSERT INTO words VALUES (w); DELETE FROM words WHERE word = 'x'; END;
CREATE FUNCTION shop.names(INOUT prefix text, OUT size int) LANGUAGE plpgsql SECURITY DEFINER SET search_path = shop, public AS $$
BEGIN
    size := length(prefix);
END $$;
CREATE FUNCTION numbers(upto int) RETURNS TABLE (n int, square bigint) LANGUAGE plpgsql ROWS 10 AS $body$
BEGIN
    RETURN QUERY SELECT i, i::bigint * i FROM generate_series(1, upto) i;
END $body$;
CREATE FUNCTION big_orders() RETURNS SETOF orders LANGUAGE sql AS 'SELECT * FROM public.orders WHERE total > 300';
CREATE FUNCTION first_of(anyarray) RETURNS anyelement LANGUAGE sql AS 'SELECT $1[1]';
CREATE PROCEDURE shop.reset(IN a int, OUT b text) LANGUAGE plpgsql AS $$ BEGIN b := a; END $$;
COMMENT ON FUNCTION twice(int) IS 'Doubles';
COMMENT ON PROCEDURE shop.reset IS 'Resets';

CREATE TABLE computed (a int DEFAULT twice(2) CHECK (twice(a) < 100), b numeric GENERATED ALWAYS AS (shop.net(a)) STORED);
CREATE INDEX ON computed (twice(a)) WHERE twice(a) > 0;
INSERT INTO computed DEFAULT VALUES;
CREATE VIEW a_computed AS SELECT twice(a), shop.net(a, rate => 0.07), n.* FROM computed, numbers(a) n;
