#!/usr/bin/env bash
# How a cluster scales with loops and with nodes. Each event loop is held to a few percent of a core, so that two cores are
# enough. Other threads are not slowed, and nothing here shows contention for locks or memory. Up to three replicas, fsync on.
#   scripts/bench/loops.sh [OPTION...]
#     --percent N          of a core for each loop (8)
#     --shards N           of the table (24)
#     --in-flight N        calls in flight (768)
#     --clients N          of pgbench (64)
#     --warm S, --count S  seconds of load at full speed, and seconds that count (40, 20)
# CASES lists the clusters as NODESxLOOPS ('3x1 3x4 6x1'). OPERATIONS lists what they do ('put get'); 'select' is pgbench's, at n1.
set -eu
declare -A option=([percent]=8 [shards]=24 [in-flight]=768 [clients]=64 [warm]=40 [count]=20)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
read_options "$@"
keys=10000
settle=3 # seconds in which the queues adapt to the slow loops

# Replaces its shell, and runs until it is ended.
load() { # OPERATION
    local seconds=$((option[warm] + option[count] + 600))
    [ "$1" != select ] || exec pgbench -n -S -M prepared -c "${option[clients]}" -T "$seconds" "$(sql_url 1)"
    exec "$capstan" bench kv --server "$servers" --op "$1" --table many --keys "$keys" \
        --connections $(((option[in-flight] + 255) / 256)) --in-flight "${option[in-flight]}" --warm 0s --count "${seconds}s"
}

# The nodes count, because a client cannot tell when their loops were slow. A select is one request.
answers() { # OUTCOMES
    local n
    for n in "${!pid[@]}"; do curl -sS -m 30 "http://127.0.0.1:$(admin_port "${native[n]}")/metrics"; done |
        awk -v wanted="^capstan_request_duration_seconds_count.*outcome=.($1)" '$1 ~ wanted { sum += $2 } END { printf "%d", sum }'
}

# A line for each thread of the nodes: its id, its nanoseconds of processor time, and its name.
thread_times() {
    local process task name nanos
    for process in "${pid[@]}"; do
        for task in /proc/"$process"/task/*; do
            { read -r name <"$task/comm" && read -r nanos _ <"$task/schedstat"; } 2>/dev/null || continue
            echo "${task##*/} $nanos $name"
        done
    done
}

begin_case() { # NODES LOOPS
    end_nodes
    rm -rf "$work"/n[0-9]*
    pid=() native=() servers='' background=''
    founders=$1 CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:--Xms1g -Xmx1g} -Dcapstan.test.loopPercent=${option[percent]}
        -Dcapstan.test.slowWhileExists=$work/slow" begin_cluster --loops "$2"
    # Admission would take slow loops for an overload.
    on 1 cluster set splitting=off overload=off balance.delay=3s --deadline 60 >/dev/null
    on 1 table create many --shards "${option[shards]}" --replicas $(($1 < 3 ? 1 : 3)) --deadline 60 >/dev/null
    [ "$1" = 1 ] || await_balance
    on 1 cluster set balancing=off --deadline 60 >/dev/null
}

# One client warms the nodes up, and goes on when their loops become slow.
measure() { # CASE OPERATION
    local client loaded failed served millis
    [ "$2" != select ] || pgbench -i -q "$(sql_url 1)" 2>"$work/client" || fail "$(<"$work/client")"
    loaded=$(($(answers done) + keys))
    load "$2" >"$work/client" 2>&1 &
    client=$!
    background+=" $client"
    while (($(answers done) < loaded)) && kill -0 "$client" 2>/dev/null; do sleep 2; done
    sleep "${option[warm]}"
    touch "$work/slow"
    sleep "$settle"
    failed=$(answers 'refused|unknown')
    served=$(answers done) millis=$(date +%s%3N)
    thread_times >"$work/before"
    sleep "${option[count]}"
    served=$(($(answers done) - served)) millis=$(($(date +%s%3N) - millis))
    thread_times >"$work/after"
    failed=$(($(answers 'refused|unknown') - failed))
    kill "$client" 2>/dev/null || fail "the client has ended: $(<"$work/client")"
    wait "$client" 2>/dev/null || true
    rm "$work/slow"
    ((failed == 0)) || said "$1 had $failed errors" >&2
    row "$1" "$2" $((1000 * served / millis)) "$served"
}

declare -A first=()
row() { # CASE OPERATION RATE ANSWERS
    awk -v cluster="${1/x/ | }" -v op="$2" -v rate="$3" -v first="${first[$2]:=$3}" -v served="$4" '
        NR == FNR { before[$1] = $2; next }
        {
            kind = $3 ~ /^capstan-n[0-9]/ ? 1 : $3 ~ /^capstan-net/ ? 2 : $3 ~ /^capstan-sync/ ? 3 : \
                $3 ~ /^(capstan-(store|flush)|rocksdb)/ ? 4 : $3 ~ /^(GC|G1|VM)/ ? 5 : $3 ~ /^C[12]/ ? 6 : 7
            nanos[kind] += $2 - before[$1]
        }
        END {
            printf "| %s | %s | %d | %.2f |", op, cluster, rate, rate / first
            for (kind = 1; kind <= 7; kind++) printf " %.1f |", nanos[kind] / 1000 / served
            print ""
        }' "$work/before" "$work/after"
}

machine
echo "| operation | nodes | loops | per second | ratio | hosts' loops | other loops | log | store | collector | compiler | rest |"
echo "| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |"
for case in ${CASES:-3x1 3x4 6x1}; do
    begin_case "${case%x*}" "${case#*x}"
    for operation in ${OPERATIONS:-put get}; do measure "$case" "$operation"; done
done
echo
echo "Threads: µs of processor time per operation, summed over all nodes. Each loop had ${option[percent]} % of a core."
stolen
