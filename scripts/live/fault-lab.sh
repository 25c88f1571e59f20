#!/usr/bin/env bash
# The fault lab between three processes: every kind of fault, healing without anybody's help, and both saved scenarios
# replayed in the simulator and on real nodes.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

api() { # ROUTE BODY
    curl -sSN --fail-with-body -H 'Capstan-Console: 1' -d "$2" "http://127.0.0.1:$((native[1] - 320))/console/api/$1"
}

change() { # HEAL LINKS NODES
    api lab/faults "{\"heal\":$1,\"links\":[$2],\"nodes\":[$3]}" >"$work/answer" || fail "$(cat "$work/answer")"
}

link() { # FROM TO CUT DELAY
    printf '{"from":"%s","to":"%s","cut":%s,"delayMillis":%s}' "$@"
}

await() { # WHAT SECONDS COMMAND...
    local until=$((SECONDS + $2))
    until "${@:3}"; do
        [ $SECONDS -lt $until ] || fail "waited in vain: $1"
        sleep 0.5
    done
    said "$1"
}

lab_shows() {
    tail -n 2 "$work/events" | grep -qE "$1"
}

readiness_is() { # N STATUS
    [ "$(http "$1" readyz)" = "$2" ]
}

begin_cluster --faults-allowed
api lab/tables '{}' >/dev/null
api lab/events '{}' >"$work/events" 2>/dev/null &
background+=" $!"
await "both tables have verdicts" 30 lab_shows '"demo".*"result":"valid".*"carts".*"result":"valid"'

change false "$(link n1 n2 true 0),$(link n1 n3 true 0)" ''
await "demo refuses, and carts is not linearizable" 30 lab_shows '"demo".*"refused".*"carts".*"stale".*"violated"'
api shards '{"table":"carts","page":0}' | grep -q '"missing":[1-9]' || fail "no replica of carts misses a mutation"
change true "$(link n1 n2 false 150)" '{"name":"n3","state":"paused"}'
await "n3 is paused" 30 readiness_is 3 503
change true "$(link n1 n2 true 0),$(link n2 n3 true 0)" '{"name":"n2","state":"stopped"}'
await "n2 has closed its port" 30 eval '! listens "${native[2]}"'
change false '' '{"name":"n2","state":"running"}'
await "n2 has restarted in isolation" 30 listens "${native[2]}"
change true '' ''
await "all faults have ended" 10 lab_shows '"halted":\{\},"links":\[\]\}\]\}$'
await "n2 serves" 30 readiness_is 2 200
! grep -q '"promised":true,"result":"violated"' "$work/events" || fail "a table broke its promise"
for table in demo carts; do
    printf '%b' "$(api lab/scenario "{\"table\":\"$table\"}" | cut -d'"' -f4)" >"$work/$table.scenario"
done

change false "$(link n2 n3 true 0)" '{"name":"n2","state":"stopped"}'
kill_node 1
for table in demo carts; do
    "$capstan" sim --scenario "$work/$table.scenario"
    "$capstan" verify --scenario "$work/$table.scenario"
done
await "the faults have ended without the node that asked for them" 90 readiness_is 2 200
