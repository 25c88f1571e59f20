-- Values
SELECT $$b:3A,1 a 'it''s':2c,2B,70000 \\x  'a b':1* c\:d b:2$$::tsvector, ''::tsvector, ':a'::tsvector;
SELECT 'a:0'::tsvector;
SELECT 'a:'::tsvector;
SELECT 'a:1AB'::tsvector;
SELECT $$''$$::tsvector;
SELECT $$'open$$::tsvector;
SELECT 'a\'::tsvector;
SELECT repeat('x', 3000)::tsvector;
SELECT q::tsquery, numnode(q::tsquery), querytree(q::tsquery) FROM (VALUES ('a & b | c'), ('a & (b | c)'), ('!(a & b) & !!c'), ('a <-> (b <2> c) <0> d'), ('a:*Ab & b:d'), ('(a | !b) <-> c'), ($$'x y'&z\&$$), (''), ('!a'), ('a&(b&c)'), ('a<->b&c|d<3>!e')) t(q);
SELECT 'a b'::tsquery;
SELECT 'a &'::tsquery;
SELECT '(a'::tsquery;
SELECT 'a)'::tsquery;
SELECT 'a <99999> b'::tsquery;
SELECT 'a < b'::tsquery;
SELECT v::tsvector FROM (VALUES ('b'), ('a'), ('a:1'), ('a:2'), ('a:1A'), ('ab'), ('a b'), (''), ('a:1,2'), ('abcdef')) t(v) ORDER BY 1; -- ordered
SELECT q::tsquery FROM (VALUES ('b'), ('a'), ('c'), ('dog'), ('cat'), ('!a'), ('a & b'), ('a | b'), ('b & a'), ('a <-> b'), ('a <2> b')) t(q) ORDER BY 1; -- ordered
SELECT 'a:A'::tsquery = 'a', 'a b'::tsvector = 'b a', ARRAY['a:1'::tsvector], pg_typeof('english'::regconfig), 'pg_catalog.German'::regconfig, 'simple'::regconfig::oid, 'english_stem'::regdictionary;
SELECT 'klingon'::regconfig;

-- Vectors
SELECT 'a:1 b:2A'::tsvector || 'a:1B c b:4', length('a b'::tsvector), strip('a:1 b:2A'), setweight('a:1,2B c', 'c'), setweight('a:1 b:2', 'A', '{b,x}');
SELECT ts_delete('a:1 b:2 c', 'b'), ts_delete('a:1 b:2 c', ARRAY['c', 'a', NULL]), ts_filter('a:1A,2 b:3B c', '{a,b}'), tsvector_to_array('b:1 a'), array_to_tsvector('{z,y,z}');
SELECT * FROM unnest('a:1A,5 b'::tsvector);
SELECT array_to_tsvector(ARRAY['a', NULL]);
SELECT array_to_tsvector(ARRAY['']);
SELECT ts_filter('a:1', '{x}');

-- Matching and ranking
CREATE TABLE vectors (v tsvector);
INSERT INTO vectors VALUES ('a:1 b:2 c:3'), ('a:1A,4 b:3B,5 c:9C ab:2'), ('a b c'), ('c:1 b:2 a:3'), (''), ('a:1 b:1 d:2'), ('x:1 a:2,3,8 c:4B b:140');
CREATE TABLE queries (q tsquery);
INSERT INTO queries VALUES ('a'), ('a & b'), ('a | d'), ('!a'), ('a <-> b'), ('a <2> c'), ('a <0> b'), ('a:A & b:B'), ('a:* <-> b'), ('!a <-> b'), ('a <-> !b'), ('!a <-> !b'), ('(a | x) <-> (b | a) <-> c'), ('(a & b) <-> d'), ('!(a <-> b) <-> c'), ('a & b & c'), ('a:* | c'), ('(a <-> b | !c) <-> c'), ('a & !d');
SELECT v, q, v @@ q, q @@ v, ts_rank(v, q), ts_rank_cd(v, q) FROM vectors, queries;
SELECT v, q, n, ts_rank('{0.3,0.5,-1,0.9}', v, q, n), ts_rank_cd('{0.3,0.5,-1,0.9}', v, q, n) FROM vectors, unnest('{a&b,a|c}'::tsquery[]) q, unnest('{1,2,4,8,16,32,45}'::int[]) n;
SELECT ts_rank('{1,1}', 'a', 'a'::tsquery);
SELECT ts_rank('{1,1,2,1}', 'a', 'a'::tsquery);
SELECT 'a'::tsquery && 'b|c', 'a'::tsquery || 'b', !! 'a&b'::tsquery, 'a'::tsquery <-> 'b', tsquery_phrase('a', 'b', 7), 'a&b'::tsquery @> 'b', 'a&b'::tsquery <@ 'b', ''::tsquery && 'a';
SELECT ts_rewrite(q::tsquery, t::tsquery, s::tsquery) FROM (VALUES ('a & b', 'a', 'c'), ('red & fox & den & hill', 'den & red', 'p | q'), ('one | two | three | four', 'x', 'y'), ('a & !b', 'b', ''), ('a <-> b & c', 'a <-> b', 'ab'), ('(a | b) & (b | a) & k', 'b | a', 'm & n'), ('a', 'a', '')) r(q, t, s);
SELECT * FROM ts_stat('SELECT v FROM vectors'); -- ordered
SELECT * FROM ts_stat('SELECT v FROM vectors', 'ab');
SELECT * FROM ts_stat('SELECT 1');
SELECT ts_rewrite(q, $$VALUES ('new <-> york'::tsquery, 'big & apple | nyc'::tsquery), ('hotel', 'inn | hotel'), ('apple & big', 'fruit'), ('gone', ''), (NULL, 'x')$$) FROM unnest('{new <-> york & hotel,hotel | gone | bar & foo,gone,""}'::tsquery[]) q;
SELECT ts_rewrite('a'::tsquery, 'SELECT 1');

-- Parsing
SELECT * FROM ts_token_type('default');
SELECT t.* FROM ts_parse('default', 'Mail jo.ann@mail.example.org, see https://www.example.org:8080/a/b?c=1&d=2 or example.org/ /usr/local/x.txt ../up ~me/f v1.2.3 -1.2.3 -4 +5.25 6e-3 7.5E+2x 1a 12_b well-known naïve-café b2b-shop top-10 a-b-3 <p class="x">A&amp;B &#xA9; </p> <!-- c --> <script>var x</script> 3<4 it''s wow.. a/b x_y foo.b4r') WITH ORDINALITY t;
SELECT * FROM ts_parse('other', 'x');
SELECT * FROM ts_debug('english', 'The quick-witted foxes, 42 <b>');
SELECT ts_lexize('english_stem', 'Stars'), ts_lexize('english_stem', 'the'), ts_lexize('simple', 'YeS');
SELECT c, to_tsvector(c::regconfig, t) FROM (VALUES ('english', 'The children were happily running through generously sized gardens; they couldn''t stop.'), ('german', 'Die Häuser wurden über die Straßen gebaut'), ('french', 'Les enfants étaient arrivés rapidement à la maison'), ('spanish', 'Los niños corrían rápidamente por las calles'), ('russian', 'Дети быстро бежали по улицам running'), ('italian', 'I bambini correvano velocemente'), ('dutch', 'De kinderen liepen door de straten'), ('swedish', 'Barnen sprang genom gatorna'), ('portuguese', 'As crianças corriam pelas ruas'), ('simple', 'The Cats')) d(c, t);
SELECT cfgname, to_tsvector(oid::regconfig, 'x1') FROM pg_ts_config;
SELECT q, to_tsquery('english', q) FROM unnest(ARRAY['Cats & the & Rats:AB', 'the', 'fat <-> the <-> rat', 'the <-> fat <2> (a <-> rat <-> an) <-> dog', '''super novae'':* & !the', 'well-known', '(the | a) <-> cat <-> (an | dog)', '!(the <-> cats)']) q;
SELECT q, plainto_tsquery('english', q), phraseto_tsquery('english', q), websearch_to_tsquery('english', q) FROM unnest(ARRAY['The fat of the rats', '"sad cat" or "fat rat"', 'signal -"segmentation fault"', 'or cat or', 'cat or or dog', '""" )( dummy \\ query <->', 'a:b c:*', '--cat - dog', 'cat orange or-else', 'cat -', '', 'well-known | (thing)', 'cat OR(dog)', '"open end']) q;
SELECT 'fat cats' @@ 'cat'::text, 'fat cats'::text @@ to_tsquery('cat'), get_current_ts_config();
SET default_text_search_config = german;
SHOW default_text_search_config;
SELECT to_tsvector('die Katzen');
RESET default_text_search_config;
SELECT to_tsvector('english', '{"b": "The cats", "a": ["fat rats", 1, {"c": "the"}, "dog"]}'::json), to_tsvector('{"b": "The cats", "a": "fat rats"}'::jsonb);
SELECT f, jsonb_to_tsvector('english', '{"cats": "fat rats", "n": [12.5, true, null]}', f::jsonb), json_to_tsvector('{"cats": "fat rats", "n": [12.5, true]}', f::jsonb) FROM unnest(ARRAY['"all"', '["key", "numeric"]', '"boolean"', '[]']) f;
SELECT jsonb_to_tsvector('{}', '"x"');
SELECT jsonb_to_tsvector('{}', '{}');

-- Headlines
CREATE TABLE story AS SELECT 'On a grey morning the harbour master walked along the <i>old</i> pier and counted 12 ships. None of the ships had moved since the storm, and the well-known crane stood idle. He wrote a note to the pilot, who was asleep in a hut at the far end of the quay, and went on to the lighthouse. There the keeper told him that another storm was coming from the west, and that every ship should stay in the harbour until it had passed.' AS body;
SELECT q, o, ts_headline('english', body, to_tsquery('english', q), o) FROM story, unnest(ARRAY['ship', 'storm & harbour', 'pilot | keeper', 'harbour <-> master', 'absent', 'passed', 'crane & !zebra', 'morning & west', 'known', 'ship & ship:*']) q, unnest(ARRAY['', 'MaxWords=8, MinWords=3', 'MaxFragments=2, MaxWords=7, MinWords=2, FragmentDelimiter=" // "', 'HighlightAll=on StartSel=[ StopSel='']''', 'MaxFragments=3, ShortWord=5']) o;
SELECT ts_headline('{"a": "fat cats", "b": [1, "a cat"]}'::json, 'cat'::tsquery), ts_headline('english', '{"a": "fat cats"}'::jsonb, 'cat', 'StartSel=<, StopSel=>'), ts_headline('', 'a'::tsquery), ts_headline('some text', ''::tsquery);
SELECT ts_headline('a', 'a'::tsquery, 'MinWords=40');
SELECT ts_headline('a', 'a'::tsquery, 'Colour=red');
SELECT ts_headline('a', 'a'::tsquery, 'MaxWords');

-- Configurations and dictionaries
CREATE TEXT SEARCH DICTIONARY no_stops (TEMPLATE = pg_catalog.simple, StopWords = english, Accept = false);
CREATE TEXT SEARCH DICTIONARY stems (TEMPLATE = snowball, Language = 'german');
CREATE TEXT SEARCH DICTIONARY stems (TEMPLATE = simple);
CREATE TEXT SEARCH DICTIONARY bad (TEMPLATE = snowball);
CREATE TEXT SEARCH DICTIONARY bad (TEMPLATE = simple, colour = 1);
CREATE TEXT SEARCH DICTIONARY bad (language = german);
CREATE TEXT SEARCH CONFIGURATION mine (COPY = english);
CREATE TEXT SEARCH CONFIGURATION bare (PARSER = default);
CREATE TEXT SEARCH CONFIGURATION bad (PARSER = default, COPY = english);
ALTER TEXT SEARCH CONFIGURATION mine ALTER MAPPING FOR asciiword, word WITH no_stops, stems;
ALTER TEXT SEARCH CONFIGURATION mine DROP MAPPING FOR uint;
ALTER TEXT SEARCH CONFIGURATION mine DROP MAPPING FOR uint;
ALTER TEXT SEARCH CONFIGURATION mine DROP MAPPING IF EXISTS FOR uint;
ALTER TEXT SEARCH CONFIGURATION mine ALTER MAPPING REPLACE english_stem WITH simple;
ALTER TEXT SEARCH CONFIGURATION mine ADD MAPPING FOR word WITH simple;
ALTER TEXT SEARCH CONFIGURATION bare ADD MAPPING FOR uint WITH simple;
ALTER TEXT SEARCH CONFIGURATION bare ADD MAPPING FOR nothing WITH simple;
SELECT to_tsvector('mine', 'the Katzen 12 big-cats'), to_tsvector('public.bare', 'the 12'), ts_lexize('no_stops', 'cat');
ALTER TEXT SEARCH DICTIONARY no_stops (accept, StopWords = german);
SELECT dictname, dictinitoption FROM pg_ts_dict;
SELECT maptokentype, mapseqno, mapdict::regdictionary FROM pg_ts_config_map WHERE mapcfg = 'mine'::regconfig;
SELECT cfgname, description, pg_ts_config_is_visible(oid) FROM pg_ts_config LEFT JOIN pg_description ON objoid = oid AND classoid = 'pg_ts_config'::regclass;
CREATE TABLE notes (body text, words tsvector GENERATED ALWAYS AS (to_tsvector('mine', body)) STORED, language regconfig DEFAULT 'english');
INSERT INTO notes VALUES ('die Katzen');
SELECT *, to_tsvector(language, body) FROM notes;
DROP TEXT SEARCH DICTIONARY stems;
DROP TEXT SEARCH CONFIGURATION mine;
ALTER TEXT SEARCH CONFIGURATION bare RENAME TO numbers;
DROP TEXT SEARCH CONFIGURATION numbers;
DROP TEXT SEARCH DICTIONARY stems CASCADE;
SELECT * FROM notes;

-- Triggers
CREATE TABLE mails (subject text, body varchar(50), language regconfig, words tsvector, other tsvector);
CREATE TRIGGER a BEFORE INSERT OR UPDATE ON mails FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger(words, 'pg_catalog.english', subject, body);
CREATE TRIGGER b BEFORE INSERT OR UPDATE ON mails FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger_column(other, language, body);
INSERT INTO mails VALUES ('Ships of the', 'sailing boats', 'simple'), (NULL, 'Katzen', 'german') RETURNING *;
UPDATE mails SET subject = 'Harbours' RETURNING *;
UPDATE mails SET words = 'kept' RETURNING *;
INSERT INTO mails VALUES ('a', 'b', NULL);
CREATE TRIGGER c BEFORE INSERT ON mails FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger(words, english, body);
INSERT INTO mails VALUES ('a', 'b', 'simple');

-- Extensions
CREATE EXTENSION unaccent;
CREATE EXTENSION pg_trgm;
SELECT unaccent('Crème brûlée, Łódź, Straße, Æon – “x” ½ ﬁn Ελλάδα ёж й'), unaccent('unaccent', 'Hôtel'), ts_lexize('unaccent', 'Hôtel'), ts_lexize('unaccent', 'x');
CREATE TEXT SEARCH CONFIGURATION fr (COPY = french);
ALTER TEXT SEARCH CONFIGURATION fr ALTER MAPPING FOR hword, hword_part, word WITH unaccent, french_stem;
SELECT to_tsvector('fr', 'Hôtels de la Mer');
DROP EXTENSION unaccent;
SELECT show_trgm('Cat, a b2'), show_trgm('né'), show_trgm('!'), show_limit();
SELECT a, b, similarity(a, b), word_similarity(a, b), strict_word_similarity(a, b), a % b, a <% b, a %> b, a <<% b, a %>> b, a <-> b, a <<-> b, a <->> b, a <<<-> b, a <->>> b FROM unnest(ARRAY['word', 'two words', 'sword of wordy worlds', '', 'Wörd']) a, unnest(ARRAY['word', 'two words', 'a world of swords and words', 'x']) b;
SELECT set_limit(0.9);
SELECT 'word' % 'words', show_limit();
