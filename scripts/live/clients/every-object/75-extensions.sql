CREATE SCHEMA trees;
CREATE EXTENSION hstore;
CREATE EXTENSION ltree SCHEMA trees;
SET search_path = public, trees;
CREATE TABLE shelves (
    path ltree PRIMARY KEY CHECK (nlevel(path) < 9),
    links ltree[],
    pattern lquery,
    words ltxtquery,
    tags hstore DEFAULT '' CHECK (NOT tags ? 'banned'),
    colour text GENERATED ALWAYS AS (tags -> 'colour') STORED,
    label xml DEFAULT '<none/>');
CREATE INDEX ON shelves USING gist (path);
CREATE INDEX ON shelves USING gist (links);
CREATE INDEX ON shelves USING gin (tags);
CREATE INDEX ON shelves ((tags -> 'size')) WHERE path <@ 'hall';
CREATE VIEW shelf_tags AS SELECT subpath(path, 1), key, value FROM shelves, each(tags) WHERE path ~ 'hall.*' AND path <> 'hall';
CREATE AGGREGATE all_tags(hstore) (SFUNC = hs_concat, STYPE = hstore);
INSERT INTO shelves VALUES ('hall.left', '{a.b,""}', '*{1,}.!a|b*', 'a & !(b | c@)', E'colour=>red, "a\tb"=>"\\\\", size=>NULL', DEFAULT, E'<a>\n&amp;</a>');
RESET search_path;
