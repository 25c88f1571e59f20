#!/usr/bin/env bash
# Makes the data folders that later programs must open (StoredFolderIT): one node of a release, with a row or
# more of every kind, once ended by a signal and once killed, what its `kv export` says of each table, and, if it
# has SQL or gateways, its answers to some queries.
#   scripts/stored-folder.sh COMMIT FORMAT
# Writes testing/acceptance/src/test/resources/stored/FORMAT. A folder that is there already stays: it is what was released.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/live/cluster.sh"
. "$root/scripts/released.sh"
target=$root/testing/acceptance/src/test/resources/stored/$2
[ ! -e "$target" ] || fail "$target is there already"
capstan=$(released_capstan "$1")

put() { # TABLE KEY VALUE [OPTION...]
    "$capstan" kv put "$2" "$3" --table "$1" "${@:4}" --server "$servers" >/dev/null
}

has_gateways() { "$capstan" start --help | grep -q -e --cql; }
gateways() { python3 -B "$root/scripts/live/gateways/stored.py" "$1" "$work/n1.out"; }

founders=1
! has_gateways || with_gateways='dynamodb cql etcd'
! "$capstan" start --help | grep -q -e --redis || with_gateways+=' redis'
begin_cluster
create() { "$capstan" table create "$@" --replicas 1 --server "$servers" >/dev/null; }
create orders
create clicks --replication quorum --conflict lww
create exact --replication quorum --conflict lww --conditional on
create baskets --replication quorum --conflict siblings
tables='orders clicks exact baskets'
if has_gateways; then
    create by_paxos --replication paxos --shards 1
    create by_primaries --replication multi_primary --conflict lww --shards 1
    create copied --shards 1
    tables+=' by_paxos by_primaries copied'
    gateways write
fi

for i in $(seq 100); do printf 'key-%03d\tvalue of %d, ÄÖÜ "quoted"\n' "$i" "$i"; done >"$work/rows"
for table in $tables; do
    "$capstan" kv import "$work/rows" --table $table --server "$servers" >/dev/null
    # In baskets a write without a context stands beside what is there, and nothing is deleted without one.
    [ $table = baskets ] || "$capstan" kv delete key-002 --table $table --server "$servers" >/dev/null
    put $table key-003 changed
    put $table key-101 "$(printf 'two\nlines')"
done
"$capstan" kv cas key-005 swapped --expect 'value of 5, ÄÖÜ "quoted"' --table orders --server "$servers" >/dev/null

! has_gateways || "$capstan" table alter copied --replication paxos --server "$servers" </dev/null >/dev/null

has_sql() { "$capstan" sql --help >/dev/null 2>&1; }
sql() { "$capstan" sql "$(sql_url 1)" --csv "$@"; }

if has_sql; then
    put orders expires-late kept --ttl 876000h
    put clicks expires-late kept --ttl 876000h
    put orders expires-soon gone --ttl 1s
    printf 'put %s together\n' first key-007 last | cat - <(echo commit) |
        "$capstan" kv txn --table orders --server "$servers" >/dev/null
    sql >/dev/null <<'SQL'
create schema shop;
create table shop.customers (
    id serial primary key, name varchar(20) not null unique, born date, vip boolean default false,
    token uuid, photo bytea, tags text[], profile jsonb, score double precision, patience interval);
create table shop.sales (
    customer integer references shop.customers on delete cascade, at timestamptz,
    amount numeric(12, 2) check (amount <> 0), primary key (customer, at));
create index on shop.sales (amount desc);
create view shop.totals as select customer, sum(amount) from shop.sales group by customer;
comment on table shop.sales is 'with tax';
insert into shop.customers (name, born, token, photo, tags, profile, score, patience) values
    ('Müller', '1969-07-20', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '\x00ff', '{a,"b c",NULL}',
     '{"a": [1, null]}', -0.5, '1 month 2 days 03:04:05');
insert into shop.customers (name) values ('Möller'), ('left');
insert into shop.sales select 1 + n % 3, timestamptz '2024-02-29 23:00+01' + n * interval '1 hour', n * 1.25 - 20.1
    from generate_series(1, 30) n;
alter table shop.customers add column country text default 'DE';
delete from shop.customers where name = 'left';
SQL
    cat >"$work/queries.sql" <<'SQL'
set timezone = 'UTC';
select * from shop.customers order by id;
select * from shop.sales order by customer, at;
select * from shop.totals order by customer;
select id from shop.customers where name = 'Möller';
select amount from shop.sales order by amount desc limit 3;
select nextval('shop.customers_id_seq') > 3 as sequence_goes_on, obj_description('shop.sales'::regclass);
select pg_get_constraintdef(oid) from pg_constraint where conrelid = 'shop.sales'::regclass order by 1;
SQL
    sleep 2 # for the row that expires
fi

keep() { # NAME: the folder as it is, and the rows that it must give
    mkdir -p "$target/$1"
    (cd "$work" && zip -q -9 -r "$target/$1/n1.zip" n1 -x 'n1/log/reserve' 'n1/LOCK' 'n1/store/LOCK' 'n1/store/LOG*')
    cp "$work"/*.jsonl "$target/$1"
    ! has_gateways || cp "$work/gateways.tsv" "$target/$1"
    ! has_sql || cp "$work"/{queries.sql,answers.csv,cluster-version} "$target/$1"
}

export_rows() {
    local table
    for table in $tables; do
        "$capstan" kv export --format json --table $table --server "$servers" | LC_ALL=C sort >"$work/$table.jsonl"
    done
    ! has_gateways || gateways read >"$work/gateways.tsv"
    has_sql || return 0
    sql -f "$work/queries.sql" >"$work/answers.csv"
    "$capstan" upgrade status --server "$servers" | sed -n 's/^version \([0-9]*\).*/\1/p' >"$work/cluster-version"
}

export_rows
kill -TERM "${pid[1]}"
while kill -0 "${pid[1]}" 2>/dev/null; do sleep 0.05; done
keep ended
start_node 1
await_readiness
for table in $tables; do put $table late 'written before it was killed'; done
! has_sql || sql -c "update shop.sales set amount = amount * 2 where customer = 2" >/dev/null
export_rows
kill_node 1
keep killed
du -sh "$target"
