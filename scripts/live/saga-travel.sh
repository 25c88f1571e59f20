#!/usr/bin/env bash
# The travel saga of the manual, against three services that fail, hang and answer twice. The node that runs it and
# its client are killed at each step in turn, and at each compensation. Then the services' books must show that every
# step took effect once or was compensated. Before that, malformed files must be refused with their line.
# At last an operator resumes, skips and compensates sagas.
#   scripts/live/saga-travel.sh [STEP:action|STEP:compensation]...
# A service that hangs keeps an HTTP step open for the kill, and a lock does that for a step in the database.
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
command -v python3 >/dev/null || skip "this test needs python3"
[ $# -gt 0 ] || set -- {trip,flight,hotel,payment,confirm,miles}:action {hotel,flight,trip}:compensation

await_line() { # FILE PATTERN [COUNT]
    local looks=0
    until [ "$(grep -cE "$2" "$work/$1")" -ge "${3:-1}" ]; do
        [ $((looks += 1)) -lt 1200 ] || fail "$1 has no line '$2': $(tail -n 30 "$work/$1")"
        sleep 0.05
    done
}

must_refuse() { # CHANGE LINE_PATTERN WORDS
    local line answer status=0
    sed "$1" "$work/travel.yaml" >"$work/bad.yaml"
    line=$(grep -n -m 1 -e "$2" "$work/bad.yaml" | cut -d: -f1)
    answer=$(on 1 saga run "$work/bad.yaml" --input traveller=x --input city=Rome --deadline 60 2>&1) || status=$?
    [[ $status -eq 1 && $answer == *"bad.yaml:$line: "*"$3"* ]] || fail "not refused in line $line: $answer"
    said "${answer/$work\//}"
}

# Two sessions at n1, which is never killed, hold the locks.
hold_locks() {
    holds=$((${holds:-0} + 1))
    printf '%s\n' 'BEGIN;' 'LOCK TABLE trips IN EXCLUSIVE MODE;' "SELECT 'held';" >&3
    printf '%s\n' 'table miles' "lock $saga" 'get held' >&4
    await_line sql.out '^held' "$holds"
    await_line txn.out '^held' "$holds"
}

release_sql_lock() { echo 'ROLLBACK;' >&3; }
release_key_lock() { echo rollback >&4; }

run_and_kill() { # STEP PHASE
    local step=$1 phase=$2 price=400 expected=0 status=0 event=started request=bookings client node
    saga=$step-$phase
    [ "$phase" = action ] || price=2000 expected=3 event='compensation started' request=cancellations
    echo "$saga $step $phase" >>"$work/rounds"
    [ "$saga" != trip-action ] || hold_locks
    victim=$((${victim:-3} == 2 ? 3 : 2))
    : >"$work/$saga.out"
    "$capstan" saga run "$work/travel.yaml" --id "$saga" --deadline 60 --direct off \
        --input "traveller=$saga" --input city=Lisbon --input "price=$price" \
        --server "127.0.0.1:${native[$victim]}" >"$work/$saga.out" 2>&1 &
    client=$!
    background+=" $client"
    disown
    case $saga in
        confirm-action | miles-action | trip-compensation)
            await_line "$saga.out" ' payment +started'
            hold_locks
            [ "$step" != miles ] || release_sql_lock
            ;;
        flight-* | hotel-* | payment-*) await_line services.out "^$step /$request \S*$saga\S* hangs" ;;
    esac
    await_line "$saga.out" " $step +$event"
    node=$(awk '$2 == "s" { node = substr($3, 2) } END { print node }' "$work/$saga.out")
    [ "$node" != 1 ] || fail "n1 runs $saga, and must hold the locks"
    kill -9 "$client"
    kill_node "$node"
    case $step in
        trip | confirm) release_sql_lock && release_key_lock ;;
        miles) release_key_lock ;;
    esac
    on 1 saga show "$saga" --wait --json --deadline 60 >"$work/$saga.json" || status=$?
    [ "$status" -eq "$expected" ] || fail "$saga ended with $status: $(cat "$work/$saga.json")"
    said "killed n$node and the client in the $phase of $step; the saga has ended"
    start_node "$node"
    await_readiness
}

touch "$work"/{services,sql,txn}.out
port=$(adjacent_ports=1 free_port)
"$root/docs/examples/travel-services.py" --port "$port" --faults >"$work/services.out" 2>&1 &
background+=" $!"
disown
await_line services.out '^ready'
sed "s/:7601/:$port/; s/:7602/:$((port + 1))/; s/:7603/:$((port + 2))/" "$root/docs/examples/travel.yaml" >"$work/travel.yaml"

begin_cluster --saga-hosts "127.0.0.1:$port,127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2))"
on 1 table create miles --shards 1 --deadline 60 >/dev/null
mkfifo "$work/sql.in" "$work/txn.in"
"$capstan" sql "$(sql_url 1)" --csv <"$work/sql.in" >"$work/sql.out" 2>&1 &
background+=" $!"
disown
"$capstan" kv txn --deadline 60 --server "127.0.0.1:${native[1]}" <"$work/txn.in" >"$work/txn.out" 2>&1 &
background+=" $!"
disown
exec 3>"$work/sql.in" 4>"$work/txn.in"
echo 'CREATE TABLE trips (id text PRIMARY KEY, traveller text, state text, flight text, hotel text);' >&3
echo "SELECT 'created';" >&3
await_line sql.out '^created'

# All mistakes come after the first step, which must not run.
must_refuse 's/expect_rows/expect_row/' expect_row "did you mean 'expect_rows'"
must_refuse 's/steps.hotel.number/steps.miles.number/' steps.miles 'names no step that is done before'
must_refuse "s/127.0.0.1:$((port + 2))/localhost:$((port + 2))/" 'name: payment' 'sagas may not call'
must_refuse 's/table: miles/table: smiles/' 'name: miles' smiles

for round in "$@"; do run_and_kill "${round%:*}" "${round#*:}"; done

sleep 3 # the last requests that hang take effect
for fault in fails hangs 'answers twice'; do
    count=$(grep -c " $fault$" "$work/services.out") || fail "no service $fault"
    said "a service $fault: $count times"
done
"$capstan" sql "$(sql_url 1)" --csv -c 'SELECT * FROM trips' >"$work/trips.csv"
on 1 kv scan --table miles --deadline 60 >"$work/miles.tsv"
python3 "$root/scripts/live/clients/travel-books.py" "$work" "$port" || fail "the books are wrong"

must_end() { # STATUS WORDS NODE ARGUMENT...
    local answer status=0
    answer=$(on "$3" saga "${@:4}" --deadline 60 2>&1) || status=$?
    [[ $status -eq $1 && $answer == *"$2"* ]] || fail "saga ${*:4} ended with $status: $answer"
    said "${answer##*$'\n'}"
}

# The last step is refused until its gate is open.
cat >"$work/pivot.yaml" <<'END'
name: gate
steps:
  - name: enter
    transaction: [put: {table: miles, key: "in/${saga.id}", value: here}]
    pivot: true
  - name: pass
    transaction: [require: {table: miles, key: "gate/${saga.id}", exists: true}]
END
must_end 4 paused 2 run "$work/pivot.yaml" --id resumed
must_end 4 paused 2 run "$work/pivot.yaml" --id skipped
must_end 1 pivot 3 compensate resumed
kill_node 2
on 1 kv put gate/resumed open --table miles --deadline 60 >/dev/null
must_end 0 resumed 3 resume resumed
must_end 0 done 1 show resumed --wait
must_end 0 skipped 3 resume --skip skipped
must_end 0 done 1 show skipped --wait

# A lock keeps the second step waiting.
cat >"$work/waiting.yaml" <<'END'
name: waiting
steps:
  - name: enter
    transaction: [put: {table: miles, key: in/waiting, value: here}]
    compensate: {transaction: [delete: {table: miles, key: in/waiting}]}
  - name: wait
    sql: DELETE FROM trips WHERE id = 'none'
END
saga=waiting
hold_locks
must_end 0 waiting 1 run "$work/waiting.yaml" --id waiting --no-wait
until on 1 kv get in/waiting --table miles >/dev/null 2>&1; do sleep 0.2; done
must_end 0 waiting 3 compensate waiting
release_sql_lock
must_end 3 cancelled 3 show waiting --wait
! on 1 kv get in/waiting --table miles >/dev/null 2>&1 || fail "the first step was not compensated"
