#!/usr/bin/env bash
# Debian's PostgreSQL and conda-forge's newest one subscribe to pgbench's tables, while transfers run, shards split and each node is
# killed. The balances add up in every snapshot of a subscriber, and the tables end equal.
#   scripts/live/replication-postgres.sh [SCALE [TRANSACTIONS_PER_SECOND]]
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
. "$root/scripts/live/pgbench.sh"
scale=${1:-1} rate=${2:-50}

# Its programs know their folder, which the user nobody must reach.
[ "$(id -u)" != 0 ] || XDG_CACHE_HOME=${XDG_CACHE_HOME:-/var/cache}
from_conda postgresql
[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
begin_cluster
url=$(sql_url 1 2 3)
quietly pgbench -iq -s "$scale" "$url"
run_sql -c 'ALTER TABLE pgbench_history REPLICA IDENTITY FULL' -c 'CREATE PUBLICATION bank FOR ALL TABLES'

subscribe() { # NAME PROGRAMS [OPTIONS]
    local port folder=$work/$1
    port=$(free_port) && native[100 + ${#subscribers[@]}]=$port
    mkdir "$folder" && give_to_nobody "$folder"
    quietly "${unprivileged[@]}" "$2/initdb" -D "$folder/data" -U capstan -A trust -E UTF8 --locale=C --no-sync
    serve "${unprivileged[@]}" "$2/postgres" -D "$folder/data" -h 127.0.0.1 -p "$port" -k "$folder" -c fsync=off -c wal_retrieve_retry_interval=500ms
    subscribers+=("postgresql://capstan@127.0.0.1:$port/postgres")
    within 60 "$("$2/postgres" -V) runs" query "${subscribers[-1]}" 'SELECT 1'
    quietly pgbench -iq -I dtp "${subscribers[-1]}"
    query "${subscribers[-1]}" "CREATE SUBSCRIPTION $1 CONNECTION '$url' PUBLICATION bank ${3:-}"
}

answers() { [ "$(query "$1" "$2")" = "$3" ]; }

transfer() {
    until [ -e "$work/stop" ]; do pgbench -n -c 2 -R "$rate" -T 5 --max-tries 10 "$url" >>"$work/pgbench.out" 2>&1 || sleep 1; done
}

audit() { # URL
    until [ -e "$work/stop" ]; do
        query "$1" 'SELECT count(DISTINCT sum) FROM (SELECT sum(abalance) FROM pgbench_accounts UNION ALL SELECT sum(tbalance) FROM pgbench_tellers
            UNION ALL SELECT sum(bbalance) FROM pgbench_branches UNION ALL SELECT sum(delta) FROM pgbench_history) sums' >>"$work/audits"
        sleep 0.2
    done
}

digest() { # URL
    local table
    for table in accounts tellers branches history; do
        query "$1" "SELECT count(*), md5(string_agg(md5(t::text), '' ORDER BY md5(t::text) COLLATE \"C\")) FROM pgbench_$table t"
    done
}

cd "$work"
transfer &
waited=$! background+=" $!"
subscribers=()
subscribe debian "$(printf '%s\n' /usr/lib/postgresql/*/bin | tail -n 1)"
subscribe newest "$installed/bin" 'WITH (binary = true)'
for subscriber in "${subscribers[@]}"; do
    within 300 "a subscriber has copied the tables" answers "$subscriber" "SELECT count(*) FROM pg_subscription_rel WHERE srsubstate = 'r'" 4
    audit "$subscriber" &
    waited+=" $!" background+=" $!"
done

for n in 1 2 3; do
    within 60 "the accounts are split" run_sql -c "ALTER TABLE pgbench_accounts SPLIT AT VALUES ($((n * 25000)))"
    sleep 2
    kill_node "$n"
    said "killed n$n"
    within 60 "a large transaction has committed" run_sql -c "UPDATE pgbench_accounts SET filler = 'round $n' WHERE aid % 20 = 0"
    sleep 5
    start_node "$n"
done
touch "$work/stop"
wait $waited

goal=$(run_sql -c 'SELECT pg_current_wal_lsn()')
within 120 "both slots have caught up" answers "$url" "SELECT count(*) FROM pg_replication_slots WHERE confirmed_flush_lsn::pg_lsn >= '$goal'" 2
[ "$(sort -u "$work/audits")" = 1 ] || fail "the balances did not add up in $(grep -vc '^1$' "$work/audits") snapshots"
said "the balances add up in all $(wc -l <"$work/audits") snapshots"
for subscriber in "${subscribers[@]}"; do
    [ "$(digest "$subscriber")" = "$(digest "$url")" ] || fail "the tables differ: $(digest "$subscriber"), not $(digest "$url")"
done
said "the tables are equal after $(run_sql -c 'SELECT count(*) FROM pgbench_history') transfers"
