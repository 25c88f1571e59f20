#!/usr/bin/env bash
# Kills the leader again and again under pgbench, and at last all nodes at once. No acknowledged commit may be lost,
# the balances must add up, and clients of the surviving nodes may see no errors but 40001 and 40P01.
#   scripts/live/pgbench-kills.sh [KILLS [POLICY]]     3 by default; POLICY is the tables' WITH (...), as "replication = 'raft'"
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
kills=${1:-3} policy=${2:-} keyspace=sql.capstan
declare -A run_pid=()

start_run() { # RUN URL PGBENCH-OPTION...
    pgbench -n -c 2 --max-tries 1000 -f "$root/scripts/live/clients/transfer.sql" -D run="$1" \
        -l --log-prefix "$work/acked.$1" "${@:3}" "$2" >"$work/run.$1" 2>&1 &
    run_pid[$1]=$!
    background+=" $!"
}

must_succeed() { # RUN
    wait "${run_pid[$1]}" || fail "run $1 failed: $(cat "$work/run.$1")"
}

# A client whose node died cannot know about its last commit.
was_cut() { # RUN
    wait "${run_pid[$1]}" || true
    cut_runs+=" $1 "
}

# A node that is still catching up may answer 57P03, and libpq would then take the next host of a URL.
await_login() { # NODE
    for _ in $(seq 100); do
        ! query "$(sql_url "$1")" 'select 1' >/dev/null 2>"$work/login" || return 0
        sleep 0.1
    done
    fail "n$1 takes no SQL client: $(<"$work/login")"
}

kill_leader() { # ROUND
    local n leader
    for n in 1 2 3; do await_login "$n"; done
    leader=$(leader_of "$keyspace")
    for n in 1 2 3; do start_run "$1$n" "$(sql_url "$n")" -T 8; done
    sleep 3
    kill_node "$leader"
    said "killed n$leader, which led"
    was_cut "$1$leader"
    start_run "${1}0" "${urls[$leader]}" -t 10 # this URL begins with the dead node
    for n in 0 1 2 3; do [ "$n" = "$leader" ] || must_succeed "$1$n"; done
    start_node "$leader"
    await_readiness
}

kill_all() {
    local n
    start_run 1 "${urls[1]}" -T 20
    sleep 3
    kill_node 1 2 3
    said "killed all three"
    was_cut 1
    for n in 1 2 3; do launch_node "$n"; done
    for n in 1 2 3; do await_node "$n"; done
    await_readiness
}

check_commits() {
    local run client acked stored unknown total=0
    for run in "${!run_pid[@]}"; do
        if [[ $cut_runs == *" $run "* ]]; then unknown=1; else unknown=0; fi
        for client in 0 1; do
            acked=$(grep -c "^$client [0-9]* [0-9]" "$work/acked.$run".* || true)
            stored=$(query "${urls[1]}" "select count(*) from pgbench_history where filler = '$run/$client'")
            ((acked <= stored && stored <= acked + unknown)) ||
                fail "run $run, client $client: $acked commits acknowledged, $stored stored"
            total=$((total + acked))
        done
    done
    [ "$total" -gt 0 ] || fail "nothing was committed"
    said "all $total acknowledged commits are there"
}

# pgbench cannot give its tables a policy, so it only fills them then.
create_tables() {
    [ -n "$policy" ] || { pgbench -i -q "${urls[1]}"; return; }
    local table
    for table in 'accounts (aid int primary key, bid int, abalance int, filler char(84))' \
        'tellers (tid int primary key, bid int, tbalance int, filler char(84))' \
        'branches (bid int primary key, bbalance int, filler char(88))' \
        'history (tid int, bid int, aid int, delta int, mtime timestamp, filler char(22))'; do
        query "${urls[1]}" "create table pgbench_$table with ($policy)" 2>"$work/card" || fail "$(<"$work/card")"
    done
    pgbench -i -q -I g "${urls[1]}"
    keyspace=$(on 1 shard list --json | grep -o 'sql\.capstan\.range_[0-9]*' | head -n 1)
    [ -n "$keyspace" ] || fail "the tables with $policy have no key-value table of their own"
    said "$keyspace has $(sed -n 's/^NOTICE: *pgbench_history: //p' "$work/card")"
}

begin_cluster --disk held
urls=([1]="$(sql_url 1 2 3)" [2]="$(sql_url 2 3 1)" [3]="$(sql_url 3 1 2)")
cut_runs=
create_tables
for round in $(seq "$kills"); do kill_leader "$round"; done
kill_all
check_commits
check_balances "${urls[1]}"
