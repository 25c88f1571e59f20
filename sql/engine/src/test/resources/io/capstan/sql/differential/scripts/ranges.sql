CREATE TABLE spans (r numrange PRIMARY KEY);
INSERT INTO spans SELECT DISTINCT numrange(l, u, f) FROM unnest('{NULL,1,2}'::numeric[]) l, unnest('{2,3.5,NULL}'::numeric[]) u, unnest('{[],[),(],()}'::text[]) f;
SELECT r, lower(r), upper(r), lower_inc(r), upper_inc(r), lower_inf(r), upper_inf(r), isempty(r), r @> 2.0, 1.0 <@ r FROM spans ORDER BY r; -- ordered
SELECT a.r, b.r, a.r < b.r, a.r @> b.r, a.r && b.r, a.r << b.r, a.r >> b.r, a.r &< b.r, a.r &> b.r, a.r -|- b.r, a.r * b.r, range_merge(a.r, b.r), multirange(a.r) + multirange(b.r), a.r::nummultirange - b.r::nummultirange FROM spans a, spans b;
SELECT r FROM spans WHERE r > '[1,2]' ORDER BY r DESC LIMIT 3; -- ordered
SELECT r FROM spans WHERE r @> '[2,3)' AND r <> '(,)';
INSERT INTO spans VALUES ('[1.0,2.00]');
SELECT range_agg(r), range_intersect_agg(r) FROM spans WHERE r @> 2.0;
SELECT range_agg(r) FROM spans WHERE false;
SELECT m, unnest(m), range_merge(m), m @> 5, m -|- int4range(9, 12), m && '{[3,4)}', upper(m) FROM (SELECT ' { [5,9) , empty, (0,2], [2,3) } '::int4multirange m) s;
SELECT '(1,2)'::int4range, '[1,1]'::int8range, ' EMPTY '::daterange, '(2020-01-01,infinity]'::daterange, '[-infinity,2020-01-01]'::daterange, '["2020-01-01 10:00",)'::tsrange, tstzrange('2020-01-01 10:00+02', NULL, '(]'), '[ 1 ,"2\0")'::int4range;
SELECT int4multirange(), int4multirange(NULL), int4multirange(int4range(1, 2), '[2,5]'), ARRAY[int4range(1, 2)], to_json(int4range(1, 2)), '{}'::datemultirange;
SELECT int4range(1, 2) + int4range(3, 4);
SELECT int4range(1, 9) - int4range(3, 4);
SELECT int4range(2, 1);
SELECT int4range(1, 2, 'x');
SELECT int4range(1, 2, NULL);
SELECT int4range(1, 2147483647, '[]');
SELECT int4multirange(int4range(1, 2), NULL);
SELECT '[1,2'::int4range;
SELECT '[1,2,3)'::int4range;
SELECT '[a,2) x'::int4range;
SELECT '{[1,2),}'::int4multirange;
SELECT int4range(1, 2) @> 1.5;
SELECT int4range(1, 2) = int8range(1, 2);
SELECT lower(NULL), isempty('empty');
SELECT rngtypid::regtype, rngsubtype::regtype, rngmultitypid::regtype, typtype, typcategory, typalign FROM pg_range JOIN pg_type ON oid = rngtypid;
