#!/usr/bin/env bash
# Long scans run on reader threads: they take little time of the event loop, and point reads go on beside them. It prints the latency
# of point reads alone, beside scans at the shards, and beside scans with capstan.pushdown off. Then it cancels a slow program.
#   scripts/live/long-scan.sh [ROWS [SECONDS]]     500,000 rows by default, and 5 s for each measurement
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
rows=${1:-500000} seconds=${2:-5}
[ -d /proc/self/task ] || skip "the processor time of threads is only known on Linux"

millis_of_threads() { # PATTERN
    local thread
    for thread in $(grep -l "$1" "/proc/${pid[1]}"/task/*/comm); do cat "${thread%comm}schedstat"; done |
        awk '{ nanos += $1 } END { printf "%d", nanos / 1e6 }'
}

point_reads() {
    rm -f "$work"/latency.*
    pgbench -n -M prepared -R 500 -T "$seconds" -f "$work/point.sql" -l --log-prefix "$work/latency" "$url" >/dev/null
    cut -d' ' -f3 "$work"/latency.* | sort -n |
        awk '{ all[NR] = $1 } END { printf "median %.2f ms, 99 %% within %.2f ms", all[int(NR / 2)] / 1000, all[int(NR * .99)] / 1000 }'
}

beside_scans() { # MODE
    PGOPTIONS="-c capstan.pushdown=$1" pgbench -n -c 2 -T "$seconds" -f "$work/scan.sql" "$url" >"$work/scans" &
    said "point reads beside two scans with pushdown $1: $(point_reads)"
    wait $! || fail "the scans failed: $(cat "$work/scans")"
}

founders=1 begin_cluster
url=$(sql_url 1)
query "$url" "create table t (id int primary key, n int); insert into t select g, g % 10 from generate_series(1, $rows) g"
echo 'select count(*) from t where n < 5' >"$work/scan.sql"
printf '\\set id random(1, %d)\nselect n from t where id = :id\n' "$rows" >"$work/point.sql"
pgbench -n -M prepared -T "$seconds" -f "$work/point.sql" "$url" >/dev/null # for the compiler

loop=$(millis_of_threads '^capstan-n1') readers=$(millis_of_threads '^capstan-reader')
for _ in 1 2 3 4 5; do
    [ "$(query "$url" "$(cat "$work/scan.sql")")" = $((rows / 2)) ] || fail "a scan has counted other rows"
done
loop=$(($(millis_of_threads '^capstan-n1') - loop)) readers=$(($(millis_of_threads '^capstan-reader') - readers))
said "five scans took the reader threads $readers ms, and the event loop $loop ms"
[ "$readers" -gt $((2 * loop)) ] || fail "the scans ran on the event loop"

said "point reads alone: $(point_reads)"
beside_scans on
beside_scans off

psql -X -c 'select count(*) from t where id > 300 and factorial(20000 + n * id % 2) > 0 or id < 0' "$url" >"$work/cancelled" 2>&1 &
sleep 2
started=${EPOCHREALTIME/./}
query "$url" "select pg_cancel_backend(pid) from pg_stat_activity where query like '%factorial%' and pid <> pg_backend_pid()" >/dev/null
wait $! || true
grep -q 'canceling statement' "$work/cancelled" || fail "the slow scan was not cancelled: $(cat "$work/cancelled")"
said "a slow program was cancelled after $(((${EPOCHREALTIME/./} - started) / 1000)) ms"
sleep 5
readers=$(millis_of_threads '^capstan-reader')
sleep 1
[ "$(millis_of_threads '^capstan-reader')" -le $((readers + 10)) ] || fail "the reader threads still work for it"
