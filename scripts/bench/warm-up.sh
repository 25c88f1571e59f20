#!/usr/bin/env bash
# How soon three new processes reach their speed: pgbench's transactions in each ten seconds, and their share of the best.
#   scripts/bench/warm-up.sh [SECONDS]     (60)
# CAPSTAN_STARTUP_CACHE=off shows the same without the start-up cache.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

begin_measured
pgbench -i -q -s 5 "$(sql_url 1)" 2>"$work/load" || fail "$(cat "$work/load")"
machine
pgbench -n -c 16 -M prepared -T "$((${1:-60} + 1))" -P 10 "$(sql_url "$(leader_of sql.capstan)")" 2>&1 | awk '
    /^progress/ { rate[++periods] = $4; if ($4 > best) best = $4 }
    END {
        print "| until second | per second | share |\n| ---: | ---: | ---: |"
        for (n = 1; n <= periods; n++) printf "| %d | %d | %.2f |\n", 10 * n, rate[n], rate[n] / best
    }'
stolen
