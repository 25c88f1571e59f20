#!/usr/bin/env bash
# pgbench loads its tables into three nodes, and runs each of its scripts in each query mode.
#   scripts/live/pgbench-scripts.sh [SCALE]     10 by default: a million accounts
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
scale=${1:-10}

run_in_every_mode() { # SCRIPT
    local mode
    for mode in simple extended prepared; do
        pgbench -n -c 8 -t 50 --max-tries 100 -b "$1" -M "$mode" "$url" >"$work/run" 2>&1 || true
        grep -q 'actually processed: 400/400' "$work/run" || fail "$1, $mode: $(cat "$work/run")"
        said "$1, $mode: 400 transactions"
    done
}

begin_cluster
url=$(sql_url 1)
pgbench -i -q -s "$scale" "$url"
accounts=$(query "$(sql_url 2)" 'select count(*) from pgbench_accounts')
[ "$accounts" -eq $((scale * 100000)) ] || fail "there are $accounts accounts"
run_in_every_mode select-only
run_in_every_mode tpcb-like
check_balances "$(sql_url 3)"
run_in_every_mode simple-update # last, because it changes only the accounts
