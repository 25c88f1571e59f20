create domain cents as bigint check (value >= 0);
create domain tip as cents;
create domain login as text check (value <> 'AB');
create domain amounts as bigint[];
create type mood as enum ('sad', 'ok');
create domain feeling as mood;
create table item (n bigint, c cents, t tip, i int, code text, l login, v varchar, ns bigint[], cs cents[], a amounts, m mood, f feeling);
insert into item values (-3, 1250, 5, 7, 'aB', 'aB', 'aB', '{1}', '{2}', '{3}', 'ok', 'ok');

-- Only an exact match prefers a domain.
create function label(cents) returns text immutable return 'cents';
select label(c), label(t), label(i), label('1') from item;
create function label(bigint) returns text immutable return 'bigint';
select label(n), label(c), label(t), label(c + 0), label(-c), label(n::bigint), label(t::cents), label(c::bigint), label(cents(1::bigint)) from item;
select label(i) from item;
select label('1');
select label(null);
create function label(tip) returns text immutable return 'tip';
select label(n), label(c), label(t), (c).label from item;
create function label(float8) returns text immutable return 'float8';
select label(i), label('1') from item;

-- The types of constructs.
select label(coalesce(c, c)), label(coalesce(c, n)), label(coalesce(c, t)), label(coalesce(c, null)), label(coalesce(c, '1')) from item;
select label(case when true then c else c end), label(case when true then c end), label(case i when 1 then t else c end) from item;
select label(nullif(c, c)), label(nullif(c, 1)), label(greatest(c, c)), label(least(c, 1)), label((select c)), label(cs[1]), label(a[1]), label((array[c])[1]), label((array[c, n])[1]) from item;
select label(max(c)), label(min(t)), label((array_agg(c))[1]) from item;
select label(lag(c) over ()), label(first_value(t) over ()), label(lag(c, 1, c) over ()), label(lag(c, 1, n) over ()) from item;
select label(x) from (select c from item union select c from item) s (x);
select label(x) from (select c from item union all select n from item) s (x);
select label(x) from (select c from item union all select null) s (x);
select label(x) from (values (1::cents), (2::cents)) s (x);
select label(x) from (values (1::cents), (null)) s (x);
select label(x), label(y) from item, unnest(cs) x, unnest(a) y;
select label(c) from item join item o using (c);
select label(c) from item full join (select 1::bigint c) o using (c);
select label((item).c), label((row(c)).f1) from item;
with recursive r (x) as (select 1::cents union select x from r) select label(x) from r;
prepare of_domain(cents) as select label($1);
execute of_domain(1);

-- Arrays.
create function list(cents[]) returns text return 'cents[]';
create function list(bigint[]) returns text return 'bigint[]';
select list(ns), list(cs), list(a), list(array[c]), list(array[n]), list(array[c, n]), list(cs || c), list(cs[1:1]), list(a[1:1]) from item;
select list(coalesce(cs, '{}')), list(case when true then cs end), list(coalesce(a, ns)), list(coalesce(a, null)) from item;
select list(array[t]) from item;
create function list(amounts) returns text return 'amounts';
select list(ns), list(cs), list(a), list(coalesce(a, a)) from item;
select array_to_string(cs, ','), cardinality(a), '{"aB": 1}'::jsonb ?| array[l], '{"aB": 1}'::jsonb - array[l], '{"aB": 1}'::jsonb #> array[l], c = any (cs), n = any (a) from item;
create function many(variadic cents[]) returns text return 'cents';
create function many(variadic bigint[]) returns text return 'bigint';
select many(c, c), many(n, n), many(c, n), many(t), many(variadic cs), many(variadic ns), many(variadic a) from item;

-- Several arguments, names and defaults.
create function pair(x cents, y cents default 1) returns text return 'cents';
create function pair(x bigint, y bigint default 1) returns text return 'bigint';
select pair(c), pair(n), pair(c, c), pair(c, n), pair(c, i), pair(c, '1'), pair(y => c, x => c), pair(y => n, x => c) from item;
create function word(login) returns text return 'login';
create function word(text) returns text return 'text';
select word(l), word(code), word(v), word('x'), word(null), word(l || ''), word(l collate "C") from item;
create function upper(login) returns text return 'login';
select upper(l), upper(code), upper(v), upper('x'), pg_catalog.upper(l) from item;

-- Polymorphic parameters.
create function same(anyelement, anyelement) returns text language sql as 'select pg_typeof($1)::text';
select same(c, c), same(c, '1'), same(a, a) from item;
create function same(numeric, numeric) returns text return 'numeric';
select same(c, n) from item;
create function within(anyarray, anyelement) returns text language sql as 'select pg_typeof($1) || '' '' || pg_typeof($2)';
select within(cs, c), within(a, n), within(ns, n) from item;
create function common(anycompatible, anycompatible) returns text language sql as 'select pg_typeof($1)::text';
select common(c, c), common(c, n), common(c, t), common(c, '1') from item;
create function kind(anyelement) returns text language sql as 'select ''any''';
create function kind(cents) returns text return 'cents';
select kind(c), kind(code) from item;
select kind(n) from item;
select kind(t) from item;
create function of_enum(anyenum) returns text language sql as 'select ''enum''';
select of_enum(m) from item;
create function of_enum(anynonarray) returns text language sql as 'select ''other''';
select of_enum(f) from item;
create function temper(feeling) returns text return 'feeling';
create function temper(mood) returns text return 'mood';
select temper(m), temper(f) from item;

-- Operators.
create function same_login(login, login) returns bool immutable return lower($1) ~~ lower($2);
create operator = (leftarg = login, rightarg = login, function = same_login);
select code = 'AB', v = 'AB', l = 'ab', 'ab' = l, l = code, l = 'ab'::text, l = 'ab'::login, 'ab' = 'aB', l <> 'ab' from item;
select l in ('ab'), l in ('ab', 'x'), l in ('ab'::login, 'x'::login), code in ('ab', 'AB'), l = any (array['ab'::login]), l = any (array['ab']), l = any ('{ab}') from item;
select nullif(l, 'ab'), nullif(code, 'ab'), l is distinct from 'ab', code is distinct from 'ab', case l when 'ab' then 1 end, case code when 'AB' then 1 end, (l, 1) in (select 'x'::text, 1) from item;
select l in (select 'ab'::login), code in (select 'ab'::login) from item;
select count(*) from item join (select 'ab'::login l) o using (l);
select count(*) from item join (select 'ab'::text code) o using (code);
create index on item (l);
select count(*) from item where l = 'ab';
create operator - (rightarg = cents, function = label);
select -c, -n, -t from item;
create function plus(cents, int) returns text return 'cents';
create operator + (leftarg = cents, rightarg = int, function = plus);
select c + 1, n + 1, t + 1, c + '1', c + n from item;

-- Procedures, aggregates and routines' variables.
create procedure tell(x cents, out r text) language sql as 'select ''cents''';
create procedure tell(x bigint, out r text) language sql as 'select ''bigint''';
call tell(1::cents, null::text);
call tell(1::cents, null);
call tell(1::bigint, null);
create function step(text, cents) returns text return 'cents';
create function step(text, bigint) returns text return 'bigint';
create aggregate tally(cents) (sfunc = step, stype = text);
create aggregate tally(bigint) (sfunc = step, stype = text);
select tally(c), tally(n), tally(t) from item;
create function inside(x cents) returns text language plpgsql as $$ declare y bigint := x; z item.c%type := x; begin return label(x) || label(y) || label(z); end $$;
select inside(1);

-- Stored texts.
create view shown as select label(n) a, label(c) b, label(t) c, code = 'AB' d, l = 'ab' e, upper(l) f, upper(code) g, l in ('ab') h from item;
table shown;
create table kept (n bigint, c cents, d text default label(1::bigint) || label(1::cents), g text generated always as (label(n) || label(c)) stored, check (label(n) <> label(c)));
create index on kept ((label(n) || label(c)));
insert into kept values (-1, 1) returning *;
select count(*) from kept where label(n) || label(c) = 'bigintcents';
create function both_labels(n bigint, c cents) returns text return label(n) || label(c);
select both_labels(-1, 1);
alter domain cents rename to pennies;
table shown;
insert into kept values (-1, 1) returning *;

-- A definition that is shown means the same when it is run, whatever overloads have come since.
create function only_domain(login) returns text immutable return 'login';
create function only_base(text) returns text immutable return 'text';
create view printed as select only_domain(code) a, only_domain('x') b, only_base(l) c, l = 'ab' d, l = code e, l::text = 'ab' f, c + 1 g, c::bigint + 1 h, t + 1 i, -t j, list(a) k, list(a::bigint[]) m, code operator(public.=) 'ab' n, l in ('ab'::text) o, nullif(l::text, 'ab') p, label(coalesce(c, n)) q, label(case when true then c end) r, many(c, n) s from item;
table printed;
select pg_get_viewdef('printed');
select pg_get_viewdef('printed', true);
create table checked (l login check (only_base(l) <> ''), code text check (only_domain(code) <> ''), check (l = code), check (l = 'ab'));
create index on checked (only_base(l), only_domain(code));
set search_path = '';
select pg_get_viewdef('public.printed');
select pg_get_constraintdef(oid) from pg_constraint where conrelid = 'public.checked'::regclass;
select pg_get_indexdef(indexrelid) from pg_index where indrelid = 'public.checked'::regclass;

-- Of an array of a domain and an array of its base type, the first one is the common type.
create domain above_zero as int check (value > 0);
create domain below_ten as int check (value < 10);
create domain numbers as int[];
create table arrays (d above_zero[], e below_ten[], i int[], s smallint[], b bigint[], n numbers);
insert into arrays values ('{1}', '{2}', '{3}', '{4}', '{5}', '{6}');
select pg_typeof(coalesce(d, i)), pg_typeof(coalesce(i, d)), pg_typeof(coalesce(e, d)), pg_typeof(coalesce(s, d, i)), pg_typeof(coalesce(d, b)), pg_typeof(coalesce(n, d)), pg_typeof(coalesce(d, n)) from arrays;
select pg_typeof(greatest(d, i)), pg_typeof(case when true then i else d end), pg_typeof(case when true then d else i end), pg_typeof(array[d, i]) from arrays;
select d, pg_typeof(d) from (select d from arrays union select i from arrays) u;
select i, pg_typeof(i) from (select i from arrays union all select d from arrays) u;
select pg_typeof(column1) from (values ('{1}'::above_zero[]), (array[2])) v;
select coalesce(null::above_zero[], array[-1]);
select coalesce(null::int[], array[-1], d) from arrays;
select d from arrays union all select array[-1];
create view either as select pg_typeof(coalesce(d, i)), coalesce(d, i) from arrays;
create view every as select d from arrays union select i from arrays union select '{7}';
table either;
select d, pg_typeof(d) from every;
select pg_get_viewdef('either'), pg_get_viewdef('every');

-- An equality that is not strict.
create domain lax as int;
create function always(lax, lax) returns bool immutable return true;
create operator = (leftarg = lax, rightarg = lax, function = always);
select nullif(a, b), nullif(b, a), a is distinct from b, b is distinct from b, case a when b then 1 end, a in (b, b) from (select 1::lax a, null::lax b) s;
