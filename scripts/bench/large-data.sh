#!/usr/bin/env bash
# Processor time for each row of a table that is ten times the caches, on one node and on PostgreSQL 15. Prints a table.
#   scripts/bench/large-data.sh [--release COMMIT] [ROWS [ROUNDS]]     1000000 and 3 by default
#     --release COMMIT   that release of Capstan takes turns too; see ../released.sh
# A row has about 100 bytes, and each server gets 10 bytes of cache for it; the operating system still holds the files.
# In each round, each system loads a table into a new database, indexes it, reads 40,000 rows by key, scans it and saves it.
# The time is the server's, without the JVM's compilers. A load or index build includes the compactions or the checkpoint after
# it, and a backup includes its client.
# PG_BIN names the folder of initdb and pg_ctl.
set -euo pipefail
shopt -s inherit_errexit
here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/cells.sh"
. "$here/cluster.sh"
. "$here/sql/workloads.sh"
. "$root/scripts/released.sh"

release=''
while [[ ${1:-} = -* ]]; do
    case "$1 ${2:-}" in
        "--release "?*) release=$2 ;;
        *) usage "'$1 ${2:-}' is no option" ;;
    esac
    shift 2
done
rows=${1:-1000000} rounds=${2:-3} reads=40000 scans=5
[[ $rows =~ ^[1-9][0-9]{2,5}000$ && $rows -ge 200000 ]] || usage "ROWS takes whole thousands from 200000 to 999999000, not '$rows'"
number ROUNDS "$rounds" 1 99
cache_kib=$((rows * 10 / 1024))
declare -A url=() node=() program=([Capstan]=$capstan)
if [ -n "$release" ]; then
    program[Release]=$(CAPSTAN_STARTUP_CACHE=${CAPSTAN_STARTUP_CACHE:-now} released_capstan "$release") || fail "cannot build $release"
fi

# The JVM must keep its compiler threads, or their time could not be taken off.
start_capstan() { # SYSTEM
    local capstan=${program[$1]} servers='' n=$((${#pid[@]} + 1))
    local -x CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:--Xms1g -Xmx1g} -XX:-UseDynamicNumberOfCompilerThreads"
    first_founder=$n founders=1 begin_cluster \
        --set "storage.block_cache=$((cache_kib * 3 / 4))KiB" --set "storage.row_cache=$((cache_kib / 4))KiB"
    node[$1]=$n
    url[$1]=$(sql_url $n)
}

# The processor time of the caller's `system` so far. PostgreSQL's first process has that of its children that have ended.
server_millis() {
    local first child
    if [ "$system" = PostgreSQL ]; then
        first=$(head -n 1 "$work/postgres/postmaster.pid")
        sed 's/^.*) /all /' "/proc/$first/stat"
        for child in $(<"/proc/$first/task/$first/children"); do sed 's/^.*) /all /' "/proc/$child/stat" 2>/dev/null || true; done
    else
        first=${pid[${node[$system]}]}
        sed 's/^.*) /all /' "/proc/$first/stat"
        sed -n 's/^.*CompilerThre.*) /compiler /p' "/proc/$first"/task/*/stat 2>/dev/null || true
    fi | awk -v hz="$(getconf CLK_TCK)" '
        $1 == "all" { ticks += $13 + $14 + $15 + $16 }
        $1 == "compiler" { ticks -= $13 + $14 }
        END { printf "%.0f\n", ticks * 1000 / hz }'
}

# Waits until the server uses under a tenth of a core, for a minute at most.
settle() {
    local before
    [ "$system" != PostgreSQL ] || query "$database" checkpoint
    for _ in $(seq 60); do
        before=$(server_millis)
        sleep 1
        (($(server_millis) - before >= 100)) || break
    done
}

measure() { # NAME COUNT COMMAND...
    local before nanos client_millis=0
    before=$(server_millis)
    "${@:3}"
    nanos=$((($(server_millis) - before + client_millis) * 1000000 / $2))
    printf '%s\t%s\tns\t%d\n' "$system" "$1" $nanos >>"$work/figures"
    said "$system: $1 takes $nanos ns" >&2
}

load_rows() {
    query "$database" "begin; create table orders (id bigint primary key, customer int, amount int, note text);
        insert into orders select i, i::bigint * 7919 % $((rows / 10)), i % 1000, md5(i::text) || md5((-i)::text)
        from generate_series(1, $rows) i; commit"
    settle
}

build_index() {
    query "$database" 'create index on orders (customer)'
    settle
}

read_by_key() {
    pgbench -n -M prepared -c 4 -t $((reads / 4)) -f - "$database" >/dev/null <<EOF
\set i random(1, $rows)
select * from orders where id = :i;
EOF
}

scan() { # QUERY ANSWER
    local answers
    answers=$(for _ in $(seq $scans); do echo "$1;"; done | run_sql "$database" -f - | uniq)
    [ "$answers" = "$2" ] || fail "$system answers '$1' with $answers instead of $2" >&2
}

# Sets client_millis.
back_up() {
    local TIMEFORMAT='%3U %3S' command=(pg_dump -Fc -Z1 -f "$work/backup" "$database")
    [ "$system" = PostgreSQL ] || command=("${program[$system]}" backup create "$work/backup" --table "sql.${database##*/}"
        --server "127.0.0.1:${native[${node[$system]}]}")
    { time "${command[@]}" >"$work/backup.out" 2>&1; } 2>"$work/backup.time" || fail "$(<"$work/backup.out")" >&2
    client_millis=$(tr , . <"$work/backup.time" | awk '{ printf "%.0f", ($1 + $2) * 1000 }')
    rm -r "$work/backup"
}

run_round() { # SYSTEM ROUND
    local system=$1 database=${url[$1]%/*}/round$2
    query "${url[$system]}" "create database round$2"
    measure 'a row of a load' "$rows" load_rows
    measure 'a row of an index build' "$rows" build_index
    query "$database" 'vacuum analyze'
    measure 'a read by key' $reads read_by_key
    measure 'a row of a scan with a filter and a sum' $((scans * rows)) \
        scan 'select sum(amount) from orders where amount < 500' $((rows / 1000 * 124750))
    measure 'a row of `count(*)`' $((scans * rows)) scan 'select count(*) from orders' "$rows"
    measure 'a row of a backup' "$rows" back_up
}

machine
postgres_buffers=${cache_kib}kB postgres_work_memory=4MB start_postgres
url[PostgreSQL]=$postgres_url
for system in "${!program[@]}"; do start_capstan "$system"; done
systems=(PostgreSQL "${!program[@]}")
for round in $(seq "$rounds"); do
    for system in "${systems[@]}"; do run_round "$system" "$round"; done
    systems=("${systems[@]:1}" "${systems[0]}")
done
awk -v nodes=1 -v release="$release" -f "$here/statistics.awk" -f "$here/sql/shares.awk" "$work/figures"
stolen
