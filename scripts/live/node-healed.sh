#!/usr/bin/env bash
# A SQL database that began on one node gets three replicas with the system group. Then a node dies: the cluster heals
# what it can, asks about a table written at `one`, and takes the node back when it returns. At last that node is drained.
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
command -v psql >/dev/null || skip "psql is not installed"
adjacent_ports=1 founders=1

# Repeats the command until its output has the pattern, for at most two minutes; the output is in $work/out.
await() { # PATTERN COMMAND...
    local until=$((SECONDS + 120))
    until { "${@:2}" >"$work/out" 2>&1 || true; } && grep -q "$1" "$work/out"; do
        [ $SECONDS -lt $until ] || fail "${*:2} does not print '$1': $(cat "$work/out")"
        sleep 2
    done
    said "$(grep "$1" "$work/out" | head -n 1)"
}

begin_cluster
await '^1$' psql -XAtq "$(sql_url 1)" -c 'create table if not exists t as select 1' -c 'select count(*) from t'
add_node 2
add_node 3
await '^carts' on 1 table create carts --replication quorum --conflict lww --write-quorum one --shards 1
await '^sql.capstan .*replicas=3' on 1 table list
on 1 cluster set balancing=off node.replace_after=5s
add_node 4

kill_node 1
await 'needs a decision.*carts.*capstan node remove n1' on 2 status
on 2 job list
on 2 shard list sql.capstan >"$work/out"
! grep -qw n1 "$work/out" || fail "n1 still holds the database: $(cat "$work/out")"

servers=127.0.0.1:${native[2]}
start_node 1
await 'the node has returned' on 1 job list
on 2 node drain n1
await '^n1 .* 0 .*drained' on 2 node list
await '^1$' psql -XAtq "$(sql_url 1)" -c 'select count(*) from t'
