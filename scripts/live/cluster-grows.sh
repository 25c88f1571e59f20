#!/usr/bin/env bash
# A cluster that has grown no longer needs its founders. One node grown to three loses the first, and three grown to five
# lose two founders. Afterwards SQL connections, schema changes and backups work, a node whose --join names only lost
# founders restarts, a new node joins through a later one, and the founders are removed.
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
command -v psql >/dev/null || skip "psql is not installed"
adjacent_ports=1

# Repeats the command until it succeeds, for at most a minute; its output is in $work/out.
soon() {
    local until=$((SECONDS + 60))
    until "$@" >"$work/out" 2>&1; do
        [ $SECONDS -lt $until ] || fail "$*: $(tail -n 3 "$work/out")"
        sleep 0.5
    done
}

prints() { # PATTERN COMMAND...
    local output
    output=$("${@:2}" 2>&1) || true
    echo "$output"
    grep -q "$1" <<<"$output"
}

grow_and_lose() { # FOUNDERS NODES LOST
    local nodes=$2 lost=$3 n
    founders=$1 servers='' native=() pid=()
    begin_cluster
    soon query "$(sql_url 1)" 'create table if not exists t (id int primary key); insert into t values (1) on conflict do nothing'
    for n in $(seq $((founders + 1)) "$nodes"); do add_node "$n"; done
    soon prints "system group grows from $founders to $nodes voters\|any node may fail" on "$nodes" status
    soon on 1 table alter sql.capstan --replicas "$nodes"
    said "$founders grown to $nodes: $(grep survives "$work/out" | tail -n 1)"

    for n in $(seq "$lost"); do
        kill_node "$n"
        unset "pid[$n]"
    done
    soon prints '^1$' query "$(sql_url "$nodes")" 'select count(*) from t'
    soon query "$(sql_url "$nodes")" 'create table if not exists later (id int primary key)'
    soon on "$nodes" table create words --replicas 1
    soon on "$nodes" table drop words
    soon on "$nodes" backup create "$work/backups-$nodes"
    soon "$capstan" backup verify "$work/backups-$nodes"
    said "without $lost of the founders: connections, schema changes and backups work"

    servers=127.0.0.1:${native[1]}
    kill_node "$nodes"
    start_node "$nodes"
    soon prints '^1$' query "$(sql_url "$nodes")" 'select count(*) from t'
    servers=127.0.0.1:${native[nodes]}
    add_node $((nodes + 1))
    soon prints '^1$' query "$(sql_url $((nodes + 1)))" 'select count(*) from t'
    said "n$nodes has restarted, and n$((nodes + 1)) has joined through it"

    soon on "$nodes" node replace n1 --with "n$((nodes + 1))"
    if [ "$lost" = 2 ]; then
        add_node $((nodes + 2))
        soon on "$nodes" node remove n2
    fi
    soon prints "^system .*replicas=$nodes" on "$nodes" table list
    soon prints 'any .*may fail next' on "$nodes" status
    said "$(grep 'may fail' "$work/out")"
    end_nodes
    background=''
    for n in "${pid[@]}"; do while kill -0 "$n" 2>/dev/null; do sleep 0.02; done; done
    rm -rf "$work"/n[0-9]*
}

grow_and_lose 1 3 1
grow_and_lose 3 5 2
