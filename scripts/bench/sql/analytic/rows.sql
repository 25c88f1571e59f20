-- PostgreSQL runs this, and Capstan loads its rows. :size is in thousandths of TPC-H's scale: 100 gives 600,000 items.
select setseed(0.25), :size * 10 as suppliers, :size * 200 as parts, :size * 150 as buyers, :size * 1500 as sales \gset

create function pg_temp.number(low int, high int) returns int return low + floor(random() * (high - low + 1));
create function pg_temp.one_of(words text) returns text
    return (string_to_array(words, ' '))[pg_temp.number(1, cardinality(string_to_array(words, ' ')))];
create function pg_temp.words(how_many int) returns text return (
    select string_agg(pg_temp.one_of('late early fragile wrapped pallet invoice refund gate weekend ramp signed spare heavy'
        ' damaged sample urgent paid open second copy'), ' ') from generate_series(1, how_many));
create function pg_temp.phone(nation int) returns text return (nation + 10) || '-' || pg_temp.number(1000000, 9999999);
-- Each part has four suppliers.
create function pg_temp.supplier_of(part int, which int) returns int return (part + which * (:suppliers / 4)) % :suppliers + 1;

insert into region select n - 1, name from unnest(array['north', 'south', 'east', 'west', 'islands']) with ordinality r(name, n);
insert into nation select n, 'nation ' || chr(ascii('A') + n), n % 5 from generate_series(0, 24) n;

insert into supplier
select n, 'supplier ' || lpad(n::text, 7, '0'), left(md5('s' || n), 24), nation, pg_temp.phone(nation),
    pg_temp.number(-99999, 999999) / 100.0, pg_temp.words(9) || case when n % 97 = 0 then ' many complaints' else '' end
from (select n, pg_temp.number(0, 24) nation from generate_series(1, :suppliers) n) s;

insert into part
select n, pg_temp.one_of('amber azure beige black coral cream gold green grey ivory lilac navy ochre olive pink plum red rust teal white')
        || ' ' || pg_temp.one_of('bolt bracket clamp hinge lever pipe plate pulley spring valve') || ' ' || left(md5('p' || n), 16),
    'maker ' || maker, 'brand ' || maker || pg_temp.number(1, 5),
    pg_temp.one_of('basic compact large offer premium sturdy') || ' ' || pg_temp.one_of('cast coated forged milled rolled')
        || ' ' || pg_temp.one_of('bronze iron lead steel zinc'),
    pg_temp.number(1, 50), pg_temp.one_of('tiny small medium large huge') || ' ' || pg_temp.one_of('bag barrel box can crate jar roll tray'),
    pg_temp.number(90000, 200000) / 100.0
from (select n, pg_temp.number(1, 5) maker from generate_series(1, :parts) n) p;

insert into offer
select n, pg_temp.supplier_of(n, which), pg_temp.number(1, 9999), pg_temp.number(100, 100000) / 100.0, pg_temp.words(18)
from generate_series(1, :parts) n, generate_series(0, 3) which;

insert into buyer
select n, 'buyer ' || lpad(n::text, 7, '0'), left(md5('b' || n), 24), nation, pg_temp.phone(nation),
    pg_temp.number(-99999, 999999) / 100.0, pg_temp.one_of('building cars furniture machines ships'), pg_temp.words(11)
from (select n, pg_temp.number(0, 24) nation from generate_series(1, :buyers) n) b;

-- Every third buyer has bought nothing.
create temporary table draft as
select n id, pg_temp.number(0, :buyers / 3 - 1) * 3 + pg_temp.number(1, 2) buyer_id,
    date '2012-01-01' + pg_temp.number(0, 2400) placed, pg_temp.number(1, 7) lines
from generate_series(1, :sales) n;

insert into item
select sale_id, line, part_id, pg_temp.supplier_of(part_id, pg_temp.number(0, 3)), quantity, quantity * part.price,
    pg_temp.number(0, 10) / 100.0, pg_temp.number(0, 8) / 100.0,
    case when shipped + transit > '2015-06-17' then 'pending' else pg_temp.one_of('kept returned') end,
    case when shipped > '2015-06-17' then 'open' else 'closed' end, shipped, placed + pg_temp.number(30, 90), shipped + transit,
    pg_temp.one_of('cash courier none personal'), pg_temp.one_of('air barge express mail rail ship truck'), pg_temp.words(4)
from (select id sale_id, line, placed, pg_temp.number(1, :parts) part_id, pg_temp.number(1, 50) quantity,
        placed + pg_temp.number(1, 121) shipped, pg_temp.number(1, 30) transit
    from draft, generate_series(1, lines) line) drawn
join part on part.id = part_id
order by sale_id, line;

insert into sale
select id, buyer_id, state, total, placed, pg_temp.one_of('1-now 2-soon 3-normal 4-later 5-whenever'),
    'clerk ' || pg_temp.number(1, :size), pg_temp.words(7)
from draft join (
    select sale_id id, case when min(state) = max(state) then min(state) else 'partial' end state,
        sum(amount * (1 - discount) * (1 + tax)) total
    from item group by sale_id) totals using (id)
order by id;
