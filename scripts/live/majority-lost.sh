#!/usr/bin/env bash
# Two of three nodes are lost. The third is recovered with every row, in a table with a log, a leaderless one and a SQL
# table. A lost node returns and is refused. Two new nodes join and get replicas, and then serve without the survivor.
#   scripts/live/majority-lost.sh [ROWS]     2000 by default
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

refused() { # WORDS ARGUMENT...
    local words=$1
    shift
    ! "$capstan" recover "$@" >"$work/recover" 2>&1 </dev/null || fail "recover $* was not refused"
    grep -q "$words" "$work/recover" || fail "recover $* does not say '$words': $(cat "$work/recover")"
    said "refused: $(tail -n 1 "$work/recover")"
}

make_rows "${1:-2000}" "$work/rows"
begin_cluster
on 1 table create words --shards 3 >/dev/null
on 1 table create carts --shards 2 --replication quorum --conflict lww >/dev/null
"$capstan" sql "$(sql_url 1)" -c 'CREATE TABLE t (k int PRIMARY KEY); INSERT INTO t VALUES (4711)' >/dev/null
for table in carts words; do on 1 kv import "$work/rows" --table $table --acked "$work/$table" | tail -n 1; done
for table in carts words; do
    until on 1 shard verify $table >/dev/null 2>&1; do [ $SECONDS -lt 300 ] || fail "n1 lacks rows of $table"; done
done
kill_node 2 3
refused 'in use' --data "$work/n1" --yes
kill_node 1
refused 'not the data folder' --data "$work/none" --yes
refused 'not confirmed' --data "$work/n1"
"$capstan" recover --data "$work/n1" --collect "$work/n1.survivor"
must_not_start n1 "$work/n1" "${native[1]}" 'waits for a recovery'
"$capstan" recover --data "$work/n1" --survivor "$work/n1.survivor" --yes

start_node 1
compare words "$work/rows" "$work/words"
"$capstan" sql "$(sql_url 1)" -c 'INSERT INTO t VALUES (1); SELECT max(k) FROM t' | grep -q 4711 || fail "the SQL row is missing"
must_not_start n2 "$work/n2" "${native[2]}" 'was removed'

add_node 4
add_node 5
for table in words sql.capstan; do on 1 table alter $table --replicas 3 | tail -n 1; done
until on 1 shard verify carts >"$work/verify" 2>&1; do [ $SECONDS -lt 600 ] || fail "$(cat "$work/verify")"; done
on 1 status
kill_node 1
servers=127.0.0.1:${native[4]},127.0.0.1:${native[5]}
for table in words carts; do compare $table "$work/rows" "$work/$table"; done
