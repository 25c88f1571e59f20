#!/usr/bin/env bash
# Runs three nodes for a long time on more data than their caches hold, and plots the run. Needs Linux, psql, curl and about 30 GB.
#   scripts/bench/soak.sh [MINUTES [ROWS [PACE [FOLDER]]]]     (60, 20000000, 50%, .capstan/soak)
#
# Each node has a heap of 2 GiB, and caches of a fifth of the rows' size together. 21 clients of SQL, the native port, CQL, DynamoDB
# and etcd check every write that was acknowledged. After a tenth of the time a table with a tenth as many rows is dropped, after a
# fifth a backup begins, and after a third a node is killed for half a minute.
#
# PACE is a share of the rate that the cluster sustains. A trial without pauses finds that rate first, and takes a quarter of MINUTES
# more. A plain number instead is each client's pause after a step, in milliseconds.
#
# It fails if a write is lost, a node ends by itself, a leader is lost without a fault, or heap, open files or space still grow.
# FOLDER gets the plot soak.svg, the samples and the nodes' logs.
set -eu
here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
seconds=$((${1:-60} * 60)) rows=${2:-20000000} pace=${3:-50%} with_gateways='cql dynamodb etcd'
. "$here/cluster.sh"
. "$root/scripts/jdk25.sh"
require_jdk25
results=${4:-$root/.capstan/soak}
mkdir -p "$results"
samples=$results/samples
: >"$samples"
trap 'end_nodes; cp "$work"/*.log "$results" || true; [ -n "${KEEP:-}" ] || rm -rf "$work"' EXIT

event() {
    said "$*"
    echo "$EPOCHSECONDS event $*" >>"$samples"
}

sql() { psql -Xq -v ON_ERROR_STOP=1 "$(sql_url 1 2 3)" "$@"; }

# Rows of 120 bytes, which hardly compress.
load() { # TABLE ROWS
    base64 -w 104 /dev/urandom | awk -v rows="$2" -v table="$1" '
        { print NR "\t0\t" $0 }
        NR % 1000000 == 0 { print table ": " NR " rows" >"/dev/stderr" }
        NR >= rows { exit }' |
        sql -1 -c "CREATE TABLE $1 (id int PRIMARY KEY, balance bigint, note text)" -c "COPY $1 FROM STDIN"
    said "loaded $2 rows into $1"
}

addresses() { # PORT
    sed -n "s/^ready .* $1=\([^ ]*\).*/\1/p" "$work"/n?.out | paste -sd,
}

sample() { # NODE
    kill -0 "${pid[$1]}" 2>/dev/null || fail "n$1 has ended by itself: $(tail -n 5 "$work/n$1.log")"
    local files=("/proc/${pid[$1]}/fd"/*)
    {
        echo "files n$1 ${#files[@]}"
        du -sm "$work/n$1/log" "$work/n$1" 2>/dev/null | awk -v node="n$1" '{ print NR == 1 ? "log" : "space", node, $1 }'
        awk -v node="n$1" '/^VmRSS/ { print "resident", node, $2 / 1024 }' "/proc/${pid[$1]}/status"
        metric "$1" capstan_replication_failovers_total | sed "s/^/failovers n$1 /"
    } | sed "s/^/$EPOCHSECONDS /" >>"$samples"
}

metric() { # NODE NAME
    curl -s -m 5 "http://127.0.0.1:$(admin_port "${native[$1]}")/metrics" | awk -v name="$2" 'index($0, name) == 1 { print $NF }'
}

# What a concurrent collection finds alive, without the row cache, which fills slowly up to its limit. The JVM's metrics would
# count garbage too, which stays in the old generation for as long as there is room. A full collection would stop the node.
sample_heap() { # NODE
    "$JDK25/bin/jcmd" "${pid[$1]}" GC.run >/dev/null
    tail -n 10000 "$work/regions-${pid[$1]}" |
        awk -v sample="$EPOCHSECONDS heap n$1" -v cached="$(metric "$1" capstan_storage_row_cache_bytes)" '
            / PHASE / { live = 0 }
            $4 ~ /^0x/ && $3 != "EDEN" { live += $6 }
            / SUMMARY / { complete = live }
            END { if (complete && cached != "") print sample, (complete - cached) / 1048576 }' >>"$samples"
}

require_clients() {
    kill -0 "$clients" 2>/dev/null || wait "$clients" || fail "the clients have ended: $(head -n 5 "$work/clients.log")"
}

# Samples these nodes until so many seconds of the run are over.
run_until() { # SECONDS NODE...
    local n
    while ((EPOCHSECONDS - began < $1)); do
        require_clients
        for n in "${@:2}"; do sample "$n"; done
        if ((++rounds % 6 == 0)); then
            for n in "${@:2}"; do sample_heap "$n"; done
            said "steps per second:$(grep ' rate ' "$samples" | tail -n 5 | awk '{ printf " %s %d", $3, $4 }')"
        fi
        sleep 10
    done
}

cache=$((rows * 12 / 1048576 + 1))MiB
node_options="${CAPSTAN_JAVA_OPTS:-} -Xms2g -Xmx2g -XX:+ExplicitGCInvokesConcurrent"
node_options+=" -Xlog:gc+liveness=trace:file=$work/regions-%p:none:filecount=0"
CAPSTAN_JAVA_OPTS=$node_options begin_cluster --set "storage.row_cache=$cache" --set "storage.block_cache=$cache" \
    --set etcd.auto_compaction_revisions=10000
machine
load accounts "$rows"
load obsolete "$((rows / 10))"

nice "$JDK25/bin/java" -Xmx256m -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -cp "$(cat "$root/.capstan/$(cat "$root/.capstan/current")/classpath")" io.capstan.verify.live.soak.SoakLoad \
    "$seconds" "$rows" "$pace" "$servers" "$(addresses sql)" "$(addresses cql)" "$(addresses dynamodb)" "$(addresses etcd)" \
    >>"$samples" 2>"$work/clients.log" &
clients=$! background+=" $!"
[[ $pace != *% ]] || said "finding the rate that the cluster sustains, for $((seconds / 4)) s"
until grep -q ' begin$' "$samples"; do require_clients && sleep 1; done
began=$EPOCHSECONDS rounds=0

run_until $((seconds / 10)) 1 2 3
event drop
sql -c 'DROP TABLE obsolete'
run_until $((seconds / 5)) 1 2 3
event backup
"$capstan" backup create "$work/backup" --server "$servers" >"$work/backup.log" 2>&1 &
backup=$! background+=" $!"
run_until $((seconds / 3)) 1 2 3
event kill
kill_node 3
run_until $((EPOCHSECONDS - began + 30)) 1 2
CAPSTAN_JAVA_OPTS=$node_options start_node 3
echo "$EPOCHSECONDS restarted" >>"$samples"
run_until "$seconds" 1 2 3

said "reading back all writes"
awk -f "$here/soak-plot.awk" "$samples" >"$results/soak.svg"
wait "$clients" || fail "$(head -n 5 "$work/clients.log")"
wait "$backup" || fail "the backup has failed: $(tail -n 3 "$work/backup.log")"
"$capstan" backup verify "$work/backup"
said "every acknowledged write is there; the plot is $results/soak.svg"
awk -v seconds="$seconds" -f "$here/statistics.awk" -f "$here/soak-verdict.awk" "$samples"
