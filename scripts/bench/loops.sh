#!/usr/bin/env bash
# How a cluster scales with loops and with nodes. Each event loop is held to a few percent of a core, so that two cores are
# enough. Other threads are not slowed, and nothing here shows contention for locks or memory. Three replicas, fsync on.
#   scripts/bench/loops.sh [OPTION...]
#     --percent N          of a core for each loop (5)
#     --shards N           of the table (24)
#     --in-flight N        calls in flight (1536)
#     --keys N             so many keys (100000)
#     --warm S, --count S  seconds of load at full speed, and seconds that count (40, 20)
# CASES lists the clusters as NODESxLOOPS ('3x1 3x4 6x1'), and OPERATIONS what they do ('put get').
set -eu
declare -A option=([percent]=5 [shards]=24 [in-flight]=1536 [keys]=100000 [warm]=40 [count]=20)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
read_options "$@"
settle=8 # seconds in which the client starts, and admission finds the slow loops' rate

load() { # OPERATION WARM COUNT
    "$capstan" bench kv --server "$servers" --op "$1" --table many --json --keys "${option[keys]}" \
        --connections $(((option[in-flight] + 255) / 256)) --in-flight "${option[in-flight]}" --warm "$2s" --count "$3s"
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
    on 1 cluster set splitting=off balance.delay=3s >/dev/null
    on 1 table create many --shards "${option[shards]}" --deadline 60 >/dev/null
    await_balance
    on 1 cluster set balancing=off >/dev/null
}

# One client warms the nodes up, and goes on when their loops become slow.
measure() { # CASE OPERATION
    local client line
    load "$2" $((option[warm] + settle)) "${option[count]}" >"$work/line" &
    client=$!
    sleep "${option[warm]}"
    touch "$work/slow"
    sleep "$settle"
    thread_times >"$work/before"
    sleep "${option[count]}"
    thread_times >"$work/after"
    wait "$client"
    rm "$work/slow"
    line=$(<"$work/line")
    [ "$(errors "$line")" = 0 ] || said "$1 had errors: $(errors "$line")" >&2
    row "$1" "$2" "$(figure %.0f throughput "$line")"
}

declare -A first=()
row() { # CASE OPERATION RATE
    awk -v cluster="${1/x/ | }" -v op="$2" -v rate="$3" -v first="${first[$2]:=$3}" -v seconds="${option[count]}" '
        NR == FNR { before[$1] = $2; next }
        {
            kind = $3 ~ /^capstan-n[0-9]/ ? 1 : $3 ~ /^capstan-net/ ? 2 : $3 ~ /^capstan-sync/ ? 3 : \
                $3 ~ /^(capstan-(store|flush)|rocksdb)/ ? 4 : $3 ~ /^(GC|G1|VM)/ ? 5 : $3 ~ /^C[12]/ ? 6 : 7
            nanos[kind] += $2 - before[$1]
        }
        END {
            printf "| %s | %s | %d | %.2f |", op, cluster, rate, rate / first
            for (kind = 1; kind <= 7; kind++) printf " %.1f |", nanos[kind] / 1000 / rate / seconds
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
