#!/usr/bin/env bash
# pgbench without retries and the holder of an advisory lock see no error while shards split and merge, leaders move, a table
# gets a column and another node is drained. A second session tries the lock all the time, and never gets it.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"

until_done() { # COMMAND...
    while [ -d "$work" ] && [ ! -e "$work/done" ]; do "$@" || return; done
}

say_slowly() { # SQL
    echo "$1"
    sleep 0.2
}

# Each write of the holder verifies its lock.
hold_lock() {
    {
        echo "select 'held', pg_advisory_lock(42);"
        until_done say_slowly 'insert into notes values (1);'
        while [ -d "$work" ] && [ ! -e "$work/unlock" ]; do sleep 0.1; done
        echo 'select pg_advisory_unlock(42);'
    } | psql -XAtq -v ON_ERROR_STOP=1 "$url"
}

try_lock() {
    until_done say_slowly 'select pg_try_advisory_lock(42);' | psql -XAtq -v ON_ERROR_STOP=1 "$(sql_url 2)"
}

shards() { # prints ID LEADER
    on 1 shard list --deadline 60 sql.capstan | awk '$1 ~ /^s[0-9]/ { print $1, $4 }'
}

move_leaders() { # NODE
    local shard leader
    while read -r shard leader; do
        [ "$leader" = "$1" ] || on 1 shard move "$shard" --leader --to "$1" >/dev/null </dev/null
    done < <(shards)
    said "$1 leads all shards"
}

begin_cluster
url=$(sql_url 1)
pgbench -i -q -I dtp "$url" 2>"$work/init" || fail "$(<"$work/init")"
query "$url" 'create table notes (n int); insert into pgbench_branches values (1, 0);
    insert into pgbench_tellers select g, 1, 0 from generate_series(1, 10) g;
    insert into pgbench_accounts select g, 1, 0 from generate_series(1, 100000) g'

hold_lock >"$work/holder" 2>&1 &
holder=$!
until [ -s "$work/holder" ]; do sleep 0.1; done
try_lock >"$work/rival" 2>&1 &
rival=$!
until_done pgbench -n -c 4 -T 10 --verbose-errors "$url" >"$work/pgbench" 2>&1 &
bench=$!
background+=" $holder $rival $bench"

query "$url" 'alter table pgbench_accounts split at values (50000), (99000)' >/dev/null
middle=$(shards | awk 'NR == 2 { print $1 }')
[ -n "$middle" ] || fail "the database is not split"
said "split into three shards"
move_leaders n2
on 1 shard merge "$middle" >/dev/null
said "merged $middle with its neighbour"
query "$(sql_url 2)" 'alter table pgbench_history add note text'
move_leaders n3
add_node 4
on 1 node drain n3 >/dev/null
said "drained n3"

touch "$work/done"
wait "$bench" || fail "pgbench failed: $(tail -n 20 "$work/pgbench")"
! grep 'failed transactions: [1-9]' "$work/pgbench" || fail "pgbench has seen errors: $(grep ERROR "$work/pgbench")"
wait "$rival" && [ "$(sort -u "$work/rival")" = f ] || fail "the second session has got: $(sort -u "$work/rival")"
touch "$work/unlock"
wait "$holder" && [ "$(tail -n 1 "$work/holder")" = t ] || fail "the holder has lost its lock: $(<"$work/holder")"
said "$(query "$url" 'select count(*) from pgbench_history') transactions without an error; the lock was refused $(wc -l <"$work/rival") times"
check_balances "$url"
