-- filter and sum
select count(*), sum(amount) from entry where amount < 500 and owner_id % 3 = 0;

-- join of each entry with its owner
select region, count(*), sum(amount) from entry join owner on owner.id = owner_id group by region order by region;

-- distinct notes: about six in ten
select count(*) from (select distinct note from entry) notes;
