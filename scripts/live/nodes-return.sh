#!/usr/bin/env bash
# Nodes return in ways that their peers do not expect: twice from one data folder, from an old copy of it, all under
# new addresses that only a host name lists, and after their removal. Every acknowledged row stays.
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

import_rows() { # FIRST LAST
    local table
    for table in words carts; do
        sed -n "$1,$2p" "$work/rows" |
            "$capstan" kv import - --table $table --acked "$work/$table" --server "$servers" >/dev/null
    done
}

must_be_healthy() {
    local table until=$((SECONDS + 60))
    until "$capstan" status --server "$servers" >"$work/status" 2>&1 && grep -q 'ny node may fail' "$work/status"; do
        [ $SECONDS -lt $until ] || fail "$(cat "$work/status")"
        sleep 0.5
    done
    "$capstan" shard verify --wait 60 --server "$servers" >"$work/verify" 2>&1 || fail "$(cat "$work/verify")"
    for table in words carts; do compare $table "$work/rows" "$work/$table"; done
}

make_rows 2000 "$work/rows"
begin_cluster
"$capstan" table create words --shards 3 --server "$servers" >/dev/null
"$capstan" table create carts --shards 3 --replication quorum --conflict lww --server "$servers" >/dev/null
import_rows 1 1000

kill_node 3
cp -a "$work/n3" "$work/backup"
cp -a "$work/n3" "$work/copy"
start_node 3
must_not_start n3 "$work/copy" "$(free_port)" 'another process already runs as node n3'
import_rows 1001 2000

kill_node 3
rm -r "$work/n3"
cp -a "$work/backup" "$work/n3"
start_node 3
must_be_healthy
grep -q 'old copy' "$work/n3.log" || fail "n3 does not say that its folder is an old copy"
said "n3 was restored from an old copy and is a full member again"

add_node 4
add_node 5
must_be_healthy
kill_node 5
for n in 4 5; do "$capstan" node remove n$n --server "$servers" >/dev/null; done
must_not_start n5 "$work/n5" "${native[5]}" 'n5 was removed'
timeout 20 tail --pid="${pid[4]}" -f /dev/null || fail "n4 was removed and still runs"
said "$(tail -n 1 "$work/n4.log")"

for n in 1 2 3; do kill_node $n; done
port=$(free_port) servers=''
printf '127.0.0.%s nodes.test\n' 11 12 13 >"$work/hosts"
for n in 1 2 3; do
    CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:-} -Djdk.net.hosts.file=$work/hosts" \
        launch_node_at $n "127.0.0.1$n:$port" "nodes.test:$port"
    servers+=${servers:+,}127.0.0.1$n:$port
done
for n in 1 2 3; do await_node $n; done
must_be_healthy
said "all nodes have new addresses and found each other through one host name"
