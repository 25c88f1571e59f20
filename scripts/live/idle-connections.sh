#!/usr/bin/env bash
# 5,000 idle SQL connections, a tenth of them in a transaction with a cursor, hold no thread and do not slow the others: point
# selects run with and without them, in alternating rounds, on a node with a heap of 1 GiB and default settings. Then more
# statements wait for one row than there are threads, and its holder commits. At the end the node stops and tells everybody.
#   scripts/live/idle-connections.sh [CONNECTIONS [SECONDS [ROUNDS [WARM_SECONDS]]]]     5000, 5, 5 and 20 by default
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
. "$root/scripts/jdk25.sh"
find_jdk25 || skip "no JDK 25 is installed"
count=${1:-5000} seconds=${2:-5} rounds=${3:-5} warm=${4:-20}
command -v python3 >/dev/null || skip "python3 is not installed"
[ "$(ulimit -Hn)" -ge $((2 * count + 100)) ] || skip "the limit of open files is too low"

gauge() { # PATTERN
    curl -s "http://127.0.0.1:$(admin_port "${native[1]}")/metrics" | awk "/^$1/ { sum += \$NF } END { printf \"%d\", sum }"
}

crowd() { # COMMAND...: its answer becomes $answer
    echo "$*" >&"${CROWD[1]}"
    read -r answer <&"${CROWD[0]}" || fail "'$*' has failed"
}

disconnect() {
    crowd close
    until [ "$(gauge 'capstan_network_connections{.*port="sql"')" = 0 ]; do sleep 0.1; done
}

ticks() {
    awk '{ print $14 + $15 }' "/proc/${pid[1]}/stat"
}

# Prints the selects per second, and the node's processor time for one in microseconds.
measure() { # SECONDS
    local before selects
    before=$(ticks)
    selects=$(pgbench -n -S -M prepared -c 16 -T "$1" "$url" | sed -n 's/.*actually processed: //p')
    awk "BEGIN { print int($selects / $1), ($(ticks) - $before) * 1e6 / $(getconf CLK_TCK) / $selects }"
}

median() { # FILE COLUMN
    cut -d ' ' -f "$2" "$work/$1" | sort -g | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'
}

live_heap() {
    "$JDK25/bin/jcmd" "${pid[1]}" GC.class_histogram | awk '/^Total/ { print $3 }'
}

export CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:-} -Xms1g -Xmx1g"
founders=1 begin_cluster
url=$(sql_url 1)
pgbench -i -q "$url" >/dev/null 2>&1
coproc CROWD { exec python3 "$root/scripts/live/clients/crowd.py" "$(sed -n 's/^ready .* sql=//p' "$work/n1.out")"; }
background+=" $CROWD_PID"

crowd open "$count" && disconnect # for the compiler
measure "$warm" >/dev/null
for _ in $(seq "$rounds"); do
    measure "$seconds" >>"$work/alone"
    crowd open "$count"
    measure "$seconds" >>"$work/crowded"
    [ "$(gauge capstan_sql_threads_busy)" -le 16 ] || fail "idle connections hold threads"
    disconnect
done
for kind in alone crowded; do
    said "$kind: $(median $kind 1) selects per second, $(median $kind 2) µs of the node each ($(cut -d ' ' -f 1 "$work/$kind" | xargs))"
done
awk "BEGIN { exit !($(median crowded 2) < 1.25 * $(median alone 2)) }" || fail "idle connections slow the others"

before=$(live_heap)
crowd open "$count"
threads=$(awk '/^Threads/ { print $2 }' "/proc/${pid[1]}/status")
said "$count connections: $((($(live_heap) - before) / count)) bytes of heap each; the process has $threads threads"
[ "$threads" -lt 200 ] || fail "too many threads"

waiters=$((count / 5))
crowd queue "$waiters"
[ "$(query "$url" 'select bbalance from pgbench_branches')" = $((waiters + 1)) ] || fail "an update is missing"
said "$waiters statements waited for a row, whose holder committed in $answer ms; at most $(gauge jvm_threads_peak) threads"
[ "$(gauge jvm_threads_peak)" -lt 700 ] || fail "the pool has no bound"

kill "${pid[1]}"
crowd farewells
[ "$answer" = "$count" ] || fail "only $answer of $count clients were told that the node stops"
! grep -q 'internal error' "$work/n1.log" || fail "$(grep -A 5 -m 1 'internal error' "$work/n1.log")"
said "all $count clients were told that the node stops"
