-- PostgreSQL runs this, and Capstan loads its rows. :size is the number of entries. An owner has about 100 of them.
select setseed(0.25) \gset

insert into owner select n, n % 20, 'owner ' || n from generate_series(1, :size / 100) n;
insert into entry
select n, 1 + floor(random() * (:size / 100)), floor(random() * 1000), md5(floor(random() * :size)::text)
from generate_series(1, :size) n;
