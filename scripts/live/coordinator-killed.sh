#!/usr/bin/env bash
# A coordinator and its client are killed between prepare and decision. Another transaction on the same rows must
# commit within two seconds, and nothing of the killed one may remain. This is done with 2pc, and then with 3pc.
#   scripts/live/coordinator-killed.sh
# The coordinator is a further node without replicas, so the time includes no election. Its links are delayed, which
# leaves time to see the prepared part before the decision leaves the node.
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
limit_millis=2000 link_delay=400ms
export CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:-} -Dcapstan.links=$work/links"

now_millis() {
    echo $((${EPOCHREALTIME/[.,]/} / 1000))
}

await_lines() { # NAME PATTERN [COUNT]
    local until=$((SECONDS + 90))
    until [ "$(grep -cE "$2" "$work/$1.out")" -ge "${3:-1}" ]; do
        [ "$SECONDS" -lt "$until" ] || fail "$1 did not print '$2': $(cat "$work/$1.out")"
        sleep 0.02
    done
}

start_command() { # NAME INPUT NODE COMMAND...
    : >"$work/$1.out"
    "$capstan" "${@:4}" --server "127.0.0.1:${native[$3]}" <"$2" >"$work/$1.out" 2>&1 &
    background+=" $!"
    disown
}

transfer() { # AMOUNT
    printf '%s\n' 'table debits' "add alice -$1" 'table credits' "add bob $1" commit
}

# STATE is how `txn list` shows the part. Three transfers of 1 commit in each call.
kill_coordinator() { # PROTOCOL NODE STATE BALANCES
    local victim killed took prepared id waiting outcome balances commits
    add_node "$2"
    await_readiness
    mkfifo "$work/victim-$1.in"
    start_command victim "$work/victim-$1.in" "$2" kv txn --commit "$1"
    victim=$!
    exec 3>"$work/victim-$1.in"
    transfer 1 >&3
    await_lines victim '^committed'
    commits=$(grep -c '^committed' "$work/other.out") || true
    transfer 1 >&4
    await_lines other '^committed' $((commits + 1))
    start_command "watcher-$1" /dev/null 2 txn list --watch
    await_lines "watcher-$1" '^no transaction'

    # Without locks, only the prepared part stands in the way.
    echo "127.0.0.1:${native[$2]} $link_delay" >"$work/links"
    sleep 0.2
    printf '%s\n' 'table debits' 'put alice -1000' 'table credits' 'put bob 1000' commit >&3
    await_lines "watcher-$1" " $3 +credits "
    killed=$(now_millis)
    kill -9 "${pid[$2]}" "$victim"
    unset "pid[$2]"
    transfer 1 >&4
    await_lines other '^committed' $((commits + 2))
    took=$(($(now_millis) - killed))

    prepared=$(grep -m 1 -E " $3 +credits " "$work/watcher-$1.out")
    id=${prepared%% *}
    said "$1, before the kill: $prepared"
    waiting=$(grep -m 1 -E " waiting .*$id" "$work/watcher-$1.out") || fail "nobody was seen waiting for $id"
    said "$1, after the kill:  $waiting"
    said "$1: the other transaction committed $took ms after the kill"
    outcome=$(on 1 txn show "$id" --deadline 60) || true
    said "$id: $outcome"
    [[ $outcome == 'not committed'* ]] || fail "the kill did not come before the decision"
    balances=$(awk '{ last[$1] = $2 } END { print last["alice"], last["bob"] }' "$work/other.out")
    [ "$balances" = "$4" ] || fail "the balances are $balances, not $4"
    [ "$took" -le "$limit_millis" ] || fail "that is more than $limit_millis ms"
}

begin_cluster
for table in debits credits; do on 1 table create "$table" --shards 1 --deadline 60 >/dev/null; done

# All clients run and are connected beforehand, so that the time includes no start of a JVM.
mkfifo "$work/other.in"
start_command other "$work/other.in" 1 kv txn
exec 4>"$work/other.in"

kill_coordinator 2pc 4 prepared '-3 3'
kill_coordinator 3pc 5 voted '-6 6'
