-- PostgreSQL runs this, and Capstan loads its rows. :size is the number of depots. Each has 10 offices with 300 customers,
-- and 10,000 articles: a tenth of TPC-C's rows.
select setseed(0.25) \gset

insert into depot select d, 'depot ' || d, random() / 5, 30000 from generate_series(1, :size) d;
insert into office select depot.id, n, 'office ' || n, random() / 5, 3000, 301 from depot, generate_series(1, 10) n;
insert into article select n, 'article ' || n, 1 + random() * 99, md5('a' || n) from generate_series(1, 10000) n;
insert into shelf select depot.id, article.id, 10 + random() * 90, 0, 0, repeat(md5(random()::text), 8) from depot, article;

insert into customer
select depot_id, id, n, left(md5(random()::text), 12), 'name ' || n % 100, case when n % 10 = 0 then 'bad' else 'good' end,
    random() / 2, -10, 10, 1, 0, repeat(md5(random()::text), 12)
from office, generate_series(1, 300) n;
insert into payment select depot_id, office_id, depot_id, id, paid, 'deposit' from customer;

insert into orders
select depot_id, office_id, id * 7 % 300 + 1, id, case when id * 7 % 300 < 210 then id % 10 + 1 end, 5 + random() * 10 from customer;
insert into undelivered select depot_id, office_id, id from orders where carrier is null;
insert into order_line
select depot_id, office_id, id, line, 1 + random() * 9999, depot_id, 5, case when carrier is null then random() * 500 else 0 end,
    carrier is not null
from orders, generate_series(1, lines) line;
