-- Each query begins with a line of its number and purpose, and orders its rows completely.

-- 1 totals of shipped items
select outcome, state, sum(quantity), sum(amount), sum(amount * (1 - discount)), sum(amount * (1 - discount) * (1 + tax)),
    avg(quantity), avg(amount), avg(discount), count(*)
from item where shipped <= date '2018-12-01' - interval '100 days'
group by outcome, state order by outcome, state;

-- 2 the cheapest supplier of some parts in a region
select s.balance, s.name, n.name, p.id, p.maker, s.address, s.phone
from part p, offer o, supplier s, nation n, region r
where p.size = 21 and p.kind like '%zinc' and o.part_id = p.id and s.id = o.supplier_id and n.id = s.nation_id
    and r.id = n.region_id and r.name = 'west'
    and o.cost = (
        select min(o2.cost) from offer o2, supplier s2, nation n2, region r2
        where o2.part_id = p.id and s2.id = o2.supplier_id and n2.id = s2.nation_id and r2.id = n2.region_id and r2.name = 'west')
order by s.balance desc, n.name, s.name, p.id limit 100;

-- 3 the most valuable sales that were not shipped on a day
select s.id, sum(i.amount * (1 - i.discount)) as value, s.placed
from buyer b, sale s, item i
where b.trade = 'ships' and s.buyer_id = b.id and i.sale_id = s.id and s.placed < '2015-03-09' and i.shipped > '2015-03-09'
group by s.id, s.placed order by value desc, s.id limit 10;

-- 4 sales of a quarter with a late item
select urgency, count(*) from sale s
where placed >= '2014-04-01' and placed < date '2014-04-01' + interval '3 months'
    and exists (select 1 from item i where i.sale_id = s.id and i.received > i.promised)
group by urgency order by urgency;

-- 5 domestic trade in a region
select n.name, sum(i.amount * (1 - i.discount)) as value
from buyer b, sale s, item i, supplier u, nation n, region r
where s.buyer_id = b.id and i.sale_id = s.id and u.id = i.supplier_id and u.nation_id = b.nation_id and n.id = u.nation_id
    and r.id = n.region_id and r.name = 'east' and s.placed >= '2016-01-01' and s.placed < '2017-01-01'
group by n.name order by value desc, n.name;

-- 6 what small discounts cost
select sum(amount * discount) from item
where shipped >= '2013-01-01' and shipped < '2014-01-01' and discount between 0.03 and 0.05 and quantity < 25;

-- 7 trade between two nations
select seller, receiver, year, sum(value) from (
    select n1.name as seller, n2.name as receiver, extract(year from i.shipped) as year, i.amount * (1 - i.discount) as value
    from supplier u, item i, sale s, buyer b, nation n1, nation n2
    where u.id = i.supplier_id and s.id = i.sale_id and b.id = s.buyer_id and n1.id = u.nation_id and n2.id = b.nation_id
        and (n1.name = 'nation C' and n2.name = 'nation K' or n1.name = 'nation K' and n2.name = 'nation C')
        and i.shipped between '2015-01-01' and '2016-12-31') trade
group by seller, receiver, year order by seller, receiver, year;

-- 8 a nation's share of a market
select year, sum(case when seller = 'nation F' then value else 0 end) / sum(value) from (
    select extract(year from s.placed) as year, i.amount * (1 - i.discount) as value, n2.name as seller
    from part p, supplier u, item i, sale s, buyer b, nation n1, nation n2, region r
    where p.id = i.part_id and u.id = i.supplier_id and s.id = i.sale_id and b.id = s.buyer_id and n1.id = b.nation_id
        and r.id = n1.region_id and r.name = 'north' and n2.id = u.nation_id
        and s.placed between '2015-01-01' and '2016-12-31' and p.kind = 'basic forged steel') market
group by year order by year;

-- 9 profit with parts of one colour
select seller, year, sum(profit) from (
    select n.name as seller, extract(year from s.placed) as year, i.amount * (1 - i.discount) - o.cost * i.quantity as profit
    from part p, supplier u, item i, offer o, sale s, nation n
    where p.name like '%olive%' and i.part_id = p.id and u.id = i.supplier_id and o.part_id = i.part_id
        and o.supplier_id = i.supplier_id and s.id = i.sale_id and n.id = u.nation_id) profits
group by seller, year order by seller, year desc;

-- 10 the buyers who returned most
select b.id, b.name, sum(i.amount * (1 - i.discount)) as value, b.balance, n.name, b.address, b.phone, b.remark
from buyer b, sale s, item i, nation n
where s.buyer_id = b.id and i.sale_id = s.id and n.id = b.nation_id and i.outcome = 'returned'
    and s.placed >= '2013-07-01' and s.placed < '2013-10-01'
group by b.id, b.name, b.balance, n.name, b.address, b.phone, b.remark order by value desc, b.id limit 20;

-- 11 the most valuable stock of a nation
select o.part_id, sum(o.cost * o.stock) as value
from offer o, supplier u, nation n where u.id = o.supplier_id and n.id = u.nation_id and n.name = 'nation H'
group by o.part_id
having sum(o.cost * o.stock) > (
    select sum(o.cost * o.stock) / 2000
    from offer o, supplier u, nation n where u.id = o.supplier_id and n.id = u.nation_id and n.name = 'nation H')
order by value desc, o.part_id;

-- 12 carriers that made urgent sales late
select i.carrier, sum(case when s.urgency < '3' then 1 else 0 end), sum(case when s.urgency >= '3' then 1 else 0 end)
from sale s, item i
where i.sale_id = s.id and i.carrier in ('barge', 'rail') and i.shipped < i.promised and i.promised < i.received
    and i.received >= '2017-01-01' and i.received < '2018-01-01'
group by i.carrier order by i.carrier;

-- 13 buyers by their number of sales
select sales, count(*) as buyers from (
    select b.id, count(s.id) as sales
    from buyer b left join sale s on s.buyer_id = b.id and s.remark not like '%urgent%sample%'
    group by b.id) counted
group by sales order by buyers desc, sales desc;

-- 14 the share of special offers in a month
select 100 * sum(case when p.kind like 'offer%' then i.amount * (1 - i.discount) else 0 end) / sum(i.amount * (1 - i.discount))
from item i, part p where p.id = i.part_id and i.shipped >= '2016-05-01' and i.shipped < '2016-06-01';

-- 15 the best supplier of a quarter
with earned as (
    select supplier_id, sum(amount * (1 - discount)) as value from item
    where shipped >= '2014-10-01' and shipped < '2015-01-01' group by supplier_id)
select u.id, u.name, u.address, u.phone, e.value
from supplier u, earned e where e.supplier_id = u.id and e.value = (select max(value) from earned) order by u.id;

-- 16 how many good suppliers offer each sort of part
select p.brand, p.kind, p.size, count(distinct o.supplier_id) as suppliers
from offer o, part p
where p.id = o.part_id and p.brand <> 'brand 32' and p.kind not like 'large cast%' and p.size in (2, 8, 17, 20, 26, 33, 41, 48)
    and o.supplier_id not in (select id from supplier where remark like '%many%complaints%')
group by p.brand, p.kind, p.size order by suppliers desc, p.brand, p.kind, p.size;

-- 17 what unusually small quantities earn in a year
select sum(i.amount) / 7 from item i, part p
where p.id = i.part_id and p.brand = 'brand 14' and p.box = 'small crate'
    and i.quantity < (select avg(quantity) / 5 from item where part_id = p.id);

-- 18 the largest sales
select b.name, b.id, s.id, s.placed, s.total, sum(i.quantity)
from buyer b, sale s, item i
where s.buyer_id = b.id and i.sale_id = s.id and s.id in (select sale_id from item group by sale_id having sum(quantity) > 280)
group by b.name, b.id, s.id, s.placed, s.total order by s.total desc, s.id limit 100;

-- 19 three sorts of parts that flew
select sum(i.amount * (1 - i.discount)) from item i, part p
where p.id = i.part_id and i.carrier in ('air', 'express') and i.handling = 'personal' and p.brand = 'brand 11'
        and p.box in ('tiny bag', 'tiny box', 'tiny can', 'tiny jar') and i.quantity between 2 and 12 and p.size <= 25
    or p.id = i.part_id and i.carrier in ('air', 'express') and i.handling = 'personal' and p.brand = 'brand 25'
        and p.box in ('medium bag', 'medium box', 'medium roll', 'medium tray') and i.quantity between 12 and 22 and p.size <= 30
    or p.id = i.part_id and i.carrier in ('air', 'express') and i.handling = 'personal' and p.brand = 'brand 43'
        and p.box in ('huge barrel', 'huge box', 'huge crate', 'huge roll') and i.quantity between 22 and 32 and p.size <= 35;

-- 20 suppliers with too much stock
select u.name, u.address from supplier u, nation n
where n.id = u.nation_id and n.name = 'nation D' and u.id in (
    select o.supplier_id from offer o
    where o.part_id in (select id from part where name like 'teal%') and o.stock > (
        select sum(i.quantity) / 2 from item i
        where i.part_id = o.part_id and i.supplier_id = o.supplier_id and i.shipped >= '2015-01-01' and i.shipped < '2016-01-01'))
order by u.name;

-- 21 suppliers who alone made a sale late
select u.name, count(*) as sales
from supplier u, item i, sale s, nation n
where i.supplier_id = u.id and s.id = i.sale_id and n.id = u.nation_id and n.name = 'nation S' and s.state = 'closed'
    and i.received > i.promised
    and exists (select 1 from item other where other.sale_id = i.sale_id and other.supplier_id <> i.supplier_id)
    and not exists (
        select 1 from item other
        where other.sale_id = i.sale_id and other.supplier_id <> i.supplier_id and other.received > other.promised)
group by u.name order by sales desc, u.name limit 100;

-- 22 wealthy buyers who have bought nothing
select prefix, count(*), sum(balance) from (
    select substring(phone from 1 for 2) as prefix, balance from buyer b
    where substring(phone from 1 for 2) in ('11', '14', '19', '22', '26', '28', '33')
        and balance > (
            select avg(balance) from buyer
            where balance > 0 and substring(phone from 1 for 2) in ('11', '14', '19', '22', '26', '28', '33'))
        and not exists (select 1 from sale s where s.buyer_id = b.id)) idle
group by prefix order by prefix;
