-- Text search, trigrams, inverted indexes, and operators and aggregates of one's own.
CREATE EXTENSION pg_trgm WITH SCHEMA shop;
CREATE EXTENSION unaccent;
CREATE EXTENSION btree_gin;
CREATE TEXT SEARCH DICTIONARY shop.stems (TEMPLATE = snowball, LANGUAGE = french, STOPWORDS = french);
CREATE TEXT SEARCH CONFIGURATION shop.plain_french (COPY = french);
ALTER TEXT SEARCH CONFIGURATION shop.plain_french ALTER MAPPING FOR word, hword WITH unaccent, shop.stems;
ALTER TEXT SEARCH CONFIGURATION shop.plain_french DROP MAPPING FOR url, email;
COMMENT ON TEXT SEARCH CONFIGURATION shop.plain_french IS 'Without accents';
COMMENT ON TEXT SEARCH DICTIONARY shop.stems IS 'Snowball';

CREATE TABLE articles (
    title text CHECK (NOT title OPERATOR(shop.%) 'forbidden'),
    words tsvector GENERATED ALWAYS AS (setweight(to_tsvector('shop.plain_french', title), 'A')) STORED,
    kept tsvector,
    wanted tsquery DEFAULT 'a & !b',
    tags text[],
    facts jsonb,
    rank int DEFAULT CASE WHEN random() < 2 THEN 1 END CHECK (CASE rank WHEN 1 THEN true ELSE CASE WHEN rank > 5 THEN true ELSE false END END)
);
CREATE INDEX ON articles USING gin (words);
CREATE INDEX ON articles USING gin (to_tsvector('english', title)) WITH (fastupdate = off);
CREATE INDEX ON articles USING gin (title shop.gin_trgm_ops, rank);
CREATE INDEX ON articles USING gist (title shop.gist_trgm_ops);
CREATE INDEX ON articles USING gin (tags, facts jsonb_path_ops);
CREATE INDEX ON articles ((CASE WHEN rank > 1 THEN title END));
CREATE TRIGGER keep BEFORE INSERT ON articles FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger(kept, 'pg_catalog.english', title);
INSERT INTO articles (title, tags, facts) VALUES ('Les hôtels de la mer', '{sea}', '{"stars": 3}');
CREATE VIEW found AS
    SELECT ts_headline('shop.plain_french', title, q), ts_rank(words, q), shop.similarity(title, 'hotel'), unaccent(title), ts_lexize('shop.stems', title)
    FROM articles, websearch_to_tsquery('shop.plain_french', 'hotel') q
    WHERE words @@ q OR title OPERATOR(shop.%) 'hotel'
    ORDER BY title OPERATOR(shop.<->) 'hotel';

CREATE FUNCTION shop.near(int, int) RETURNS bool IMMUTABLE RETURN abs($1 - $2) < 2;
CREATE OPERATOR shop.~=~ (FUNCTION = shop.near, LEFTARG = int, RIGHTARG = int);
CREATE AGGREGATE shop.product(numeric) (SFUNC = numeric_mul, STYPE = numeric, INITCOND = '1');
CREATE VIEW products AS SELECT shop.product(rank) FROM articles WHERE rank OPERATOR(shop.~=~) 1;
