#!/usr/bin/env bash
# Imports a CSV file with a header into a new Raft table on three processes with fsync, exports the table again, and
# compares the two files. Prints the progress and the rate of each whole command.
#   scripts/bench/import.sh [ROWS]     1000000 by default
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/../live/cluster.sh"
rows=${1:-1000000}

timed() { # import|export FILE
    local start=${EPOCHREALTIME/[.,]/} millis
    "$capstan" kv "$1" "$2" --key sku --table parts --server "$servers"
    millis=$(((${EPOCHREALTIME/[.,]/} - start) / 1000))
    said "$1: $rows rows in $millis ms, $((rows * 1000 / millis)) rows per second"
}

seq "$rows" | awk 'BEGIN { print "sku,name,price" }
    { printf "p%08d,\"pipe, %d mm\",%d.%02d\n", $1, $1 % 500, $1 % 90, $1 % 100 }' >"$work/in.csv"
begin_cluster
"$capstan" table create parts --server "$servers" >/dev/null
timed import "$work/in.csv"
timed export "$work/out.csv"
cmp <(LC_ALL=C sort "$work/in.csv") <(tr -d '\r' <"$work/out.csv" | LC_ALL=C sort)
