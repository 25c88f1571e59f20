#!/usr/bin/env bash
# A sink keeps the indexes of a real OpenSearch equal to three tables, one of them available. Under load its node is killed, then
# OpenSearch, and a table is truncated. Then come changed columns, a restore, a rejected row, an index that vanishes or returns
# from a snapshot, and the sinks that are refused.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
. "$root/scripts/live/applications/install.sh"
command -v jq >/dev/null || skip "jq is not installed"
from_maven org.opensearch:opensearch:2.19.6 org.opensearch.plugin:transport-netty4-client:2.19.6 org.apache.logging.log4j:log4j-core:2.25.4
for slot in 901 902; do native[slot]=$(free_port); done
engine=http://127.0.0.1:${native[901]} items=shop.public.items

search() { # METHOD PATH [BODY]
    curl -fs -m 30 -X "$1" -H 'Content-Type: application/json' "$engine/$2" ${3:+--data-binary "$3"}
}

await() { # COMMAND...
    local until=$((SECONDS + 120))
    until "$@"; do
        ((SECONDS < until)) || fail "no success of $*: $(sink list; head -c 2000 "$work/said"; tail -n 5 "$work/engine.log")"
        sleep 2
    done
}

start_engine() {
    "$JDK25/bin/java" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$installed/*" "$root/scripts/live/opensearch/SearchNode.java" \
        "$work/engine" "${native[901]}" "${native[902]}" >>"$work/engine.log" 2>&1 &
    engine_pid=$! background+=" $!"
    disown
    await listens "${native[901]}"
}

sink() { "$capstan" sink "$@" --server "$servers" --deadline 60; }
sql() { for statement; do query "$url" "$statement"; done; }
shows() { sink show shop --json | tee "$work/said" | grep -qE "$1"; }
blocks() { await shows "blocked.*$1" && said "$(jq -r .problem "$work/said")"; }
finds() { [ "$(search GET "$1/_count?q=$2" | jq .count)" = "$3" ] || fail "$2 does not find $3 in $1"; }
without_nulls() { jq -cS "$1 | with_entries(select(.value != null))" | sort; }

equals() { # TABLE
    sql "select to_json(t) from $1 t" | without_nulls . >"$work/rows"
    [ -s "$work/rows" ] && search GET "shop.public.$1/_search?size=10000" | without_nulls '.hits.hits[]._source' | diff - "$work/rows" >"$work/said"
}

compare() { # EVENT
    local table counts=
    for table in items likes kinds; do
        await equals $table
        counts+=" $(wc -l <"$work/rows")"
    done
    said "the indexes equal the tables after $1; rows:$counts"
}

under_load() { # COMMAND
    rm -f "$work/enough"
    until [ -e "$work/enough" ] || [ ! -d "$work" ]; do
        pgbench -n -R 15 -T 2 -f "$work/load.sql" "$url" >>"$work/load.log" 2>&1 || sleep 1
    done &
    local writer=$!
    background+=" $writer"
    sleep 3
    "$@"
    sleep 3
    touch "$work/enough"
    wait "$writer"
}

kill_runner() {
    local runner
    runner=$(sink show shop --json | jq -r '.node[1:]')
    kill_node "$runner"
    await shows "\"node\":\"n[^$runner]\""
    start_node "$runner"
}

kill_engine() {
    kill -9 "$engine_pid"
    await shows 'waiting'
    start_engine
}

refused() { # WORDS ARGUMENT...
    ! sink "${@:2}" >"$work/said" 2>&1 || fail "sink ${*:2} was not refused"
    grep -F -- "$1" "$work/said" || fail "$(<"$work/said")"
}

start_engine
begin_cluster --disk held --job-hosts "$engine"
url=$(sql_url 1 2 3) to=(--to "opensearch+$engine" --database capstan)
psql -Xq -v ON_ERROR_STOP=1 "$url" <<'SQL'
set client_min_messages = warning;
create table items (id int primary key, name text, price numeric);
insert into items select i, 'item ' || i, 3 from generate_series(1, 3000) i;
create table likes (id int primary key, n int) with (replication = 'multi_primary');
insert into likes values (0, 0);
create type mood as enum ('sad', 'glad');
create table kinds (k text primary key, m mood, j jsonb, a int[], d date, s timestamp, z timestamptz, b bytea, f real, y bool, "u.v" uuid);
insert into kinds values ('a "ü"', 'sad', '{"a":1,"":[1,"x"]}', '{{1,null},{3,4}}', '0001-01-01', now(), now(), '\x01', 3.7, true, gen_random_uuid());
insert into kinds (k, j) values ('', '1'), (repeat('ü', 300), '[{"a":"x"},2]'), (repeat('ü', 301), '"x"'), (E'a\nb', null);
SQL
cat >"$work/load.sql" <<'SQL'
\set id random(1, 300)
insert into items values (:id, md5(random()::text), 3.7) on conflict (id) do update set name = excluded.name, price = 3.7;
delete from items where id = 301 - :id;
delete from likes where id in (:id, 301 - :id);
insert into likes values (:id, random() * 1000);
SQL
search PUT _index_template/shop '{"index_patterns":["shop.public.items"],
    "template":{"aliases":{"goods":{}},"settings":{"number_of_shards":2,"refresh_interval":-1},"mappings":{"properties":{"name":{"type":"keyword"}}}}}' >/dev/null
sink create shop "${to[@]}" --table items --table likes --table kinds --resolved 2s
compare "the first scan"
finds goods _id:7 1
finds goods name:item 0
finds shop.public.kinds 'z:>2020-01-01' 1
under_load kill_runner
compare "a kill of the sink's node"
under_load kill_engine
compare "a kill of OpenSearch"
finds goods 'price:>3.5' "$(sql 'select count(*) from items where price > 3.5')"
[ "$(sql 'select count(*) > 10 from likes')" = t ] || fail "the load has failed: $(tail "$work/load.log")"
"$capstan" backup create "$work/backups" --server "$servers" >/dev/null

alias=$(search GET "$items/_alias" | grep -oE "$items-W[0-9a-f]+")
under_load sql 'truncate items' 'truncate likes'
compare "truncations"
for late in '{"index":{"_id":"1"}}'$'\n{}\n' '{"delete":{"_id":"1","version":1,"version_type":"external_gte"}}'$'\n'; do
    [ "$(search POST "$alias/_bulk" "$late" | jq .errors)" = true ] || fail "a request from before the truncation was accepted"
done

sql 'alter table items add stock int' "insert into items values (0, 'new', 1, 10)" "alter type mood rename value 'sad' to 'blue'" 'alter table likes add w int default 5'
compare "new columns and a renamed label"
finds goods 'stock:>9' 1
sql "alter table items alter stock type text using 'many'" 'alter table kinds drop b' 'alter table likes rename n to m' 'delete from kinds where length(k) in (0, 300)'
kill_runner
compare "a changed, a dropped and a renamed column, and a kill meanwhile"

"$capstan" backup restore "$work/backups" --table sql.capstan --replace --server "$servers" >/dev/null </dev/null
blocks 'has stopped'
sink alter shop --on-gap resync
compare "a restore"

sql "update items set price = 'NaN' where id = 1000"
blocks 'rejects a row for its column price'
sql 'update items set price = 1 where id = 1000'
sink resync shop --table items
compare "a rejected row"
sql "update kinds set d = 'infinity', f = 'NaN'"
blocks 'rejects a row for its column d'
search PUT shop.public.kinds/_mapping '{"properties":{"d":{"type":"date","ignore_malformed":true},"f":{"type":"double","ignore_malformed":true}}}' >/dev/null
sql 'alter table items rename to wares' 'delete from wares where id = 1001' 'alter table wares rename to items'
compare "a more lenient mapping and a renamed table"

search PUT _snapshot/r '{"type":"fs","settings":{"location":"r"}}' >/dev/null
search PUT '_snapshot/r/s?wait_for_completion' "{\"indices\":\"$items\"}" >/dev/null
sql 'delete from items where id > 2000'
await equals items
search POST "$items/_close" >/dev/null
search POST '_snapshot/r/s/_restore?wait_for_completion' >/dev/null
blocks 'is a copy'
search DELETE $items >/dev/null
blocks 'has vanished'
sink resync shop --table items
compare "a vanished index"

sql 'create table "Items" (_id int)' 'insert into "Items" values (1)'
refused 'would share the index' alter shop --table '"Items"'
refused 'cannot change between' alter shop --to "$engine"
refused '_id' create reserved "${to[@]}" --table '"Items"'
refused 'was not created by this sink' create second "${to[@]}" --table items --topic-prefix shop
compare "the refusals"

search PUT _index_template/odd '{"index_patterns":["odd.*"],"template":{"mappings":{"properties":{"u.v":{"type":"keyword"}}}}}' >/dev/null
sql 'create table größen ("u.v" text)' "insert into größen values ('x')"
LC_ALL=C.UTF-8 sink create odd "${to[@]}" --table größen
odd=odd.public.gr%C3%B6%C3%9Fen
has_odd_rows() { [ "$(search GET "$odd/_count" | jq .count)" = "$1" ]; }
sql 'alter table größen rename to sizes' "insert into sizes values ('y')"
await has_odd_rows 2
search DELETE $odd >/dev/null
LC_ALL=C.UTF-8 sink resync odd --table größen
await has_odd_rows 2
said "the index of a renamed table with odd names is filled anew"
! grep -A5 'internal error' "$work"/n?.log || fail "a node has logged an internal error"
