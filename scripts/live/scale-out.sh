#!/usr/bin/env bash
# Under pgbench, on a database that has split itself into at least 24 shards: three nodes become five, one is drained, and
# one is killed and healed. After each change every node is within 20 % of its share of replicas and bytes, and at most
# 1.3 times the ideal number of replicas has moved. No acknowledged commit may be lost, the balances must add up, and the
# clients may see no errors but 40001 and 40P01. The shards commit together, so their leaders are spread only after the load.
#   scripts/live/scale-out.sh
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"

# Runs of ten seconds, one after another, through the two nodes that stay.
run_pgbench() {
    local run=0
    until [ -e "$work/stop" ]; do
        run=$((run + 1))
        pgbench -n -c 2 -T 10 -R 50 --max-tries 1000 -f "$root/scripts/live/clients/transfer.sql" -D run="$run" \
            -l --log-prefix "$work/acked.$run" "$(sql_url $((run % 2 + 1)))" >"$work/run" 2>&1 || return 1
        grep -q '^number of failed transactions: 0 ' "$work/run" || return 1
        echo "$run" >"$work/runs"
    done
}

await() { # WHAT COMMAND...
    local until=$((SECONDS + 240))
    until "${@:2}"; do
        [ -e "$work/stop" ] || kill -0 "$load" 2>/dev/null || fail "pgbench failed: $(cat "$work/run")"
        ((SECONDS < until)) || fail "waited in vain until $1: $(on 1 balance --explain 2>&1)"
        sleep 2
    done
    said "$1"
}

# The values of a field for the ready nodes, in the page that is_balanced has fetched.
of_ready() { # FIELD
    tr '{' '\n' <"$work/balance" | sed -n "/\"state\":\"ready\"/s/.*\"$1\":\([0-9.]*\).*/\1/p"
}

is_near_share() { # FIELD
    paste <(of_ready "$1") <(of_ready "$1_share") | awk '$1 < 0.8 * $2 || $1 > 1.2 * $2 { exit 1 }'
}

is_balanced() { # NODES
    on 1 balance --json >"$work/balance" 2>/dev/null && grep -q '"running":\[\]' "$work/balance" &&
        ! grep -q '"kind":"move"' "$work/balance" &&
        [ "$(of_ready replicas | wc -l)" -eq "$1" ] && [ "$(replicas)" -eq $((3 * $(shards))) ] &&
        is_near_share replicas && is_near_share bytes
}

has_even_leaders() {
    is_balanced 3 && ! grep -q '"kind":"leader"' "$work/balance" && is_near_share leaders
}

shards() {
    on 1 shard list sql.capstan --json | wc -l
}

replicas() {
    of_ready replicas | awk '{ sum += $1 } END { print sum }'
}

has_split() {
    [ "$(shards)" -ge 24 ] && is_balanced 3
}

# The list of jobs keeps only the latest ones, so this collects the finished moves as they appear.
note_moves() {
    on 1 job list --all --json | grep '"work":"move"' | grep '"state":"done"' | grep 'of sql.capstan' |
        sed 's/^{"[a-z]*":\([0-9]*\).*/\1/' >>"$work/moves" || true
}

has_settled() { # NODES
    note_moves
    is_balanced "$1"
}

# Since the last call, about the share of MOVED nodes out of NODES had to move.
check_moved() { # MOVED NODES
    local moved ideal
    note_moves
    moved=$(($(sort -u "$work/moves" | wc -l) - moved_before))
    ideal=$((($(replicas) * $1 + $2 - 1) / $2))
    said "$moved replicas have moved; the ideal is $ideal"
    ((moved > 0 && 10 * moved <= 13 * ideal)) || fail "that is not between 1 and 1.3 times the ideal"
    moved_before=$((moved_before + moved))
}

check_commits() {
    local run acked stored total=0
    for run in $(seq "$(<"$work/runs")"); do
        acked=$(cat "$work/acked.$run".* | grep -c '^[0-9]* [0-9]* [0-9]' || true)
        stored=$(query "$(sql_url 1)" "select count(*) from pgbench_history where filler like '$run/%'")
        [ "$acked" -eq "$stored" ] || fail "run $run: $acked commits acknowledged, $stored stored"
        total=$((total + acked))
    done
    [ "$total" -gt 0 ] || fail "nothing was committed"
    said "all $total acknowledged commits are there"
}

begin_cluster --disk held
pgbench -i -q "$(sql_url 1 2 3)"
on 1 cluster set balance.delay=3s node.replace_after=10s split.size=220KiB >/dev/null
: >"$work/moves"
moved_before=0
run_pgbench &
load=$!
background+=" $load"

await "the database has split itself into 24 shards or more" has_split
on 1 cluster set splitting=off >/dev/null # so that the ideal is known
add_node 4
add_node 5
await "five nodes have their shares" has_settled 5
check_moved 2 5
on 1 balance

on 1 node drain n4 >/dev/null
await "n4 is drained, and four nodes have their shares" has_settled 4
check_moved 1 5

kill_node 3
await "n3 is dead and healed, and three nodes have their shares" has_settled 3
check_moved 1 4

touch "$work/stop"
wait "$load" || fail "pgbench failed: $(cat "$work/run")"
await "the leaders are spread again" has_even_leaders
check_commits
check_balances "$(sql_url 1)"
