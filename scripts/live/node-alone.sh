#!/usr/bin/env bash
# A table that answers where one replica is: one node of three is cut off from the others, dies, starts again with
# nobody to ask, and goes on reading and writing. So do the other two. When all three hear each other again, every
# replica comes to hold what was written on both sides. A table that wants a majority refuses on the lonely side, and
# says so.
#   scripts/live/node-alone.sh
# The last line is `N passed, N failed`.
set -u
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

links=$work/links
CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:-} -Dcapstan.links=$links"
export CAPSTAN_JAVA_OPTS
begin_cluster
on 1 table create carts --replication quorum --read-quorum one --write-quorum one --conflict lww --shards 2 ||
    fail "no table"
on 1 table create votes --replication quorum --conflict lww --shards 1 || fail "no second table"
on 1 kv put apple one --table carts || fail "no write"
on 3 kv get apple --table carts --replies all || fail "no read"

echo "127.0.0.1:${native[3]} cut" >"$links"
kill_node 3
start_node 3 || fail "n3 does not start alone"
begun=$SECONDS
until on 3 kv put pear three --table carts 2>"$work/why"; do
    [ $((SECONDS - begun)) -lt 30 ] || fail "n3 does not write alone: $(cat "$work/why")"
done
said "n3, cut off from the others and started again there, has written"
[ "$(on 3 kv get pear --table carts)" = three ] || fail "n3 does not read what it has written"
[ "$(on 3 kv get apple --table carts)" = one ] || fail "n3 does not read what it had"
on 3 kv get pear --table votes 2>"$work/why" && fail "one of three is no majority"
grep -q CAP-1102 "$work/why" || fail "the refusal says something else: $(cat "$work/why")"
said "votes: $(cat "$work/why")"

on 1 kv put plum two --table carts || fail "no write on the other side"
on 2 kv put pear other --table carts || fail "no write on the other side"
on 2 kv put pear yes --table votes || fail "two of three are a majority"
: >"$links"
healed=$SECONDS
on 1 shard verify carts --wait 60s || fail "the replicas do not become equal"
said "equal $((SECONDS - healed)) s after the partition ended"
for pair in apple=one plum=two; do
    for node in 1 2 3; do
        found=$(on "$node" kv get "${pair%=*}" --table carts)
        [ "$found" = "${pair#*=}" ] || fail "n$node reads ${pair%=*} as '$found'"
    done
done
said "pear, written on both sides, is now '$(on 1 kv get pear --table carts)' for all"
