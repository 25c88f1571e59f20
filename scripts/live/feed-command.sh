#!/usr/bin/env bash
# `capstan feed` in a secure cluster: a key-value table with a cursor file and a closed pipe; a SQL table that psql
# changes, alters and truncates, followed by a user who may read only that table. Then a near cache.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/jdk25.sh"
. "$root/scripts/build.sh"
require_jdk25
command -v psql >/dev/null || skip "psql is not installed"
export CAPSTAN_PASSWORD=secret-$RANDOM-$RANDOM
export CAPSTAN_NEW_PASSWORD=$CAPSTAN_PASSWORD

sql() {
    psql -XAtq -v ON_ERROR_STOP=1 "$(sql_url 1)?sslmode=verify-full&sslrootcert=$CAPSTAN_CERTS/ca.crt&user=root&sslcert=$CAPSTAN_CERTS/client.root.crt&sslkey=$CAPSTAN_CERTS/client.root.key"
}

feed() {
    on 1 feed "$@" --until now >"$work/lines" 2>&1 || true
    cut -c 1-400 "$work/lines"
}

has() { # LINES WORDS...
    local words
    [ "$(wc -l <"$work/lines")" -eq "$1" ] || fail "not $1 lines"
    for words in "${@:2}"; do grep -qF -- "$words" "$work/lines" || fail "no line has $words"; done
}

use_certificates
founders=1 begin_cluster
on 1 table create demo --replicas 1 --shards 2 >/dev/null
printf '%s\n' '{"key":"a","value":"1"}' '{"key":"/w==","value":"AA==","encoding":"base64"}' >"$work/rows.jsonl"
on 1 kv import "$work/rows.jsonl" >/dev/null
feed demo --scan --cursor-file "$work/demo"
has 2 '"op":"scan","key":"a","value":"1"' '"key":"/w==","value":"AA==","encoding":"base64"'
on 1 kv delete a >/dev/null
feed demo --scan --previous --cursor-file "$work/demo"
has 1 '"op":"delete","key":"a","previous":{"key":"a","value":"1"}'
on 1 feed demo --resolved | head -n 1
[ "${PIPESTATUS[0]}" -eq 0 ] || fail "a closed pipe is a failure"

on 1 user create ann
sql <<'SQL'
create table orders (id bigint primary key, price numeric, at timestamptz, doc json, tags text[]);
create table secrets (id int primary key);
grant select on orders to ann;
insert into orders values (9007199254740993, 1.10, '2030-01-31 12:00+01', E'{"a":\n1}', '{x,NULL}');
SQL
as_ann=(--database capstan --user ann --cursor-file "$work/orders")
feed Public.Orders --scan "${as_ann[@]}"
has 1 '"after":{"id":9007199254740993,"price":1.10,"at":"2030-01-31T11:00:00+00:00","doc":{"a": 1},"tags":["x",null]}' '"op":"r"'
feed secrets --database capstan --user ann
has 1 'lacks the privilege read on capstan/public/secrets'
sql <<'SQL'
insert into secrets values (1);
update orders set id = 2;
alter table orders drop column doc, drop column at, drop column tags, add column note text default 'new';
update orders set price = 3;
truncate orders;
insert into orders values (4);
SQL
feed orders "${as_ann[@]}"
has 4 '"op":"d"' '"op":"c"' '"before":{"id":2,"price":1.10,"note":"new"},"after":{"id":2,"price":3,"note":"new"}' 'was truncated'
feed orders "${as_ann[@]}"
has 1 'truncated'

on 1 grant read --table demo --to ann
"$JDK25/bin/java" -cp "$(<"$(current_build)/classpath")" "$root/scripts/live/clients/NearCacheClient.java" "$servers"
