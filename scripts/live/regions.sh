#!/usr/bin/env bash
# Four processes in three regions, with 20 ms between the regions in each direction. Receipts show that reads at eventual,
# at bounded on active shards, and at local_majority do not leave their region. Placements that cannot be met are refused.
# Then the region with two nodes is killed during an import, and every acknowledged row must be there.
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
region=([1]=eu [2]=us [3]=asia [4]=eu)
declare -A nodes_in=([eu]='n1 n4' [us]=n2 [asia]=n3)

launch_node() {
    options=(--faults-allowed --locality "region=${region[$1]},zone=z$1")
    launch_node_at "$1" "127.0.0.1:${native[$1]}" "$servers"
}

# The fault lab ends its delays after a minute, so each step sets them again.
delay_links() {
    local pair links=
    for pair in 1:2 1:3 2:3 4:2 4:3; do
        links+=${links:+,}$(printf '{"from":"n%s","to":"n%s","cut":false,"delayMillis":20}' "${pair%:*}" "${pair#*:}")
    done
    curl -sS --fail-with-body -H 'Capstan-Console: 1' -d "{\"heal\":false,\"links\":[$links],\"nodes\":[]}" \
        "http://127.0.0.1:$(admin_port "${native[2]}")/console/api/lab/faults" >"$work/answer" || fail "$(cat "$work/answer")"
}

must_say() { # WORDS N COMMAND...
    on "${@:2}" >"$work/answer" 2>&1 || fail "${*:3}: $(cat "$work/answer")"
    grep -qF -- "$1" "$work/answer" || fail "${*:3} does not say '$1': $(cat "$work/answer")"
}

must_refuse() { # WORDS N COMMAND...
    ! on "${@:2}" >"$work/answer" 2>&1 || fail "${*:3} was not refused"
    grep -qF -- "$1" "$work/answer" || fail "${*:3} does not say '$1': $(cat "$work/answer")"
    said "refused: $(tail -n 1 "$work/answer")"
}

# The nodes that the receipts of the last command name as asked, whether they answered or not.
asked() {
    grep -oE '"(answered|silent)":\[[^]]*' "$work/answer" | grep -oE '"n[0-9a-f]+"' | tr -d '"' | sort -u | xargs
}

must_stay_in_region() { # WORDS N COMMAND...
    local node
    must_say "$@" --receipt --json
    [ -n "$(asked)" ] || fail "no receipt names a node: $(cat "$work/answer")"
    for node in $(asked); do
        [[ " ${nodes_in[${region[$2]}]} " = *" $node "* ]] || fail "${*:3} through n$2 has left ${region[$2]}: $(asked)"
    done
    said "${*:3} through n$2 asked $(asked)"
}

await_acknowledgements() { # COUNT
    local wanted=$(($(wc -l <"$work/acked") + $1)) until=$((SECONDS + 40))
    while [ "$(wc -l <"$work/acked")" -lt "$wanted" ]; do
        [ $SECONDS -lt $until ] || fail "the import does not get on: $(tail -n 3 "$work/import.out")"
        sleep 0.1
    done
}

begin_cluster
add_node 4
await_readiness
delay_links
said "four nodes run in three regions"

must_say 'survives the loss of any one region with every acknowledged write' 2 table create orders --shards 4
must_say 'its latest acknowledged writes can be LOST' 2 table create visits --replication quorum --conflict lww \
    --replicas 4 --shards 2 --read-quorum local_majority --write-quorum local_majority
must_refuse '3 replicas need as many nodes in region=eu, which has 2' 2 table create private --placement region=eu
must_refuse 'no node that takes replicas is in region=mars' 2 table alter orders --placement region=eu,region=mars

delay_links
seq -f '%06g' 100000 | sed 's/.*/&\trow &/' >"$work/rows"
: >"$work/acked"
"$capstan" kv import "$work/rows" --table orders --rate 100 --acked "$work/acked" --server "127.0.0.1:${native[2]}" \
    >"$work/import.out" 2>&1 &
import=$!
background+=" $import"
await_acknowledgements 100
for n in 4 2 3; do
    for level in eventual 'bounded(5s)'; do
        must_stay_in_region "\"held\":\"$level\"" "$n" kv scan --table orders --prefix 00000 --level "$level"
    done
done

delay_links
must_say '"answered"' 1 kv put ann 1 --table visits --receipt --json
must_stay_in_region '"value":"1"' 4 kv get ann --table visits
must_say '"value":"1"' 2 kv get ann --table visits --replies all --receipt --json
[ "$(asked)" = 'n1 n2 n3 n4' ] || fail "a read of all replicas names only $(asked)"
[ "$(grep -oE '"tookMicros":[0-9]+' "$work/answer" | cut -d: -f2)" -ge 40000 ] || fail "the regions are not 20 ms apart"

kill_node 1 4
said "killed the region eu"
await_acknowledgements 200
kill "$import"
wait "$import" || true
servers=127.0.0.1:${native[2]},127.0.0.1:${native[3]}
compare orders "$work/rows" "$work/acked"
must_say '"answered":["n3"]' 3 kv put bob 2 --table visits --replies local_majority --receipt --json
must_stay_in_region '"value":"2"' 3 kv get bob --table visits
