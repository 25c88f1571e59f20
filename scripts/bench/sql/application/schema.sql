-- Each customer has five purchases, which lie far apart.
create table purchases (id int primary key, customer int not null, amount int not null, note text not null);
insert into purchases select i, i % (:scale * 2000), i % 997, md5(i::text) from generate_series(1, :scale * 10000) i;
create index on purchases (customer);
analyze purchases;

create table visits (id bigserial primary key, customer int not null, at timestamptz not null default now());
