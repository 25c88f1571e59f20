#!/usr/bin/env bash
# The 22 analytic queries and the order entry of scripts/bench/sql give PostgreSQL's results: on one shard of one node, and
# on three nodes with split tables.
#   scripts/live/sql-workloads.sh [ANALYTIC_SIZE]     10 by default: 60,000 items
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/bench/sql/workloads.sh"
size=${1:-10} depots=2

# One client with a fixed seed runs the same transactions everywhere.
results() { # URL FOLDER
    local number table started
    mkdir "$2"
    for number in $(seq 22); do
        started=${EPOCHREALTIME/./}
        named_query "$workloads/analytic/queries.sql" "$number" | run_sql "$1" >"$2/query-$number"
        printf '%s:%d ' "$number" $(((${EPOCHREALTIME/./} - started) / 1000))
    done
    echo ms
    enter_orders "$1" "$depots" -c 1 -t 300 --random-seed 1 >/dev/null 2>&1 || fail "the order entry failed"
    for table in $(tables_of orders); do query "$1" "copy $table to stdout" | LC_ALL=C sort >"$2/$table"; done
}

compare() { # NAME URL
    results "$2" "$work/$1"
    diff -r "$work/expected" "$work/$1" | head -n 20 || fail "$1: the results differ from PostgreSQL's"
    enter_orders "$2" "$depots" -c 8 -t 50 >/dev/null
    check_orders "$2"
    said "$1: the results are PostgreSQL's, and eight clients leave no contradiction"
}

load_both() { # URL
    load analytic "$1"
    load orders "$1"
}

split_tables() { # URL
    local table
    for table in item sale; do query "$1" "alter table $table split at values ($((size * 500))), ($((size * 1000)))"; done
    for table in part offer; do query "$1" "alter table $table split at values ($((size * 100)))"; done
    for table in office customer shelf orders order_line; do query "$1" "alter table $table split at values (2)"; done
} >/dev/null

start_postgres
generate analytic "$size"
generate orders "$depots"
load_both "$postgres_url"
results "$postgres_url" "$work/expected"
stop_postgres

founders=1 begin_cluster
on 1 cluster set splitting=off >/dev/null
load_both "$(sql_url 1)"
compare one-shard "$(sql_url 1)"
kill_node 1
rm -rf "$work/n1"

servers=''
begin_cluster
load_both "$(sql_url 1)"
split_tables "$(sql_url 1)"
compare split "$(sql_url 2)"
