#!/usr/bin/env bash
# A node has far too small a heap for an import, once of small rows and once of large ones. It must exit and say why.
# Started again with a larger heap, it has every acknowledged row.
#   scripts/live/full-heap.sh
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
most_seconds=120

fill_heap() { # TABLE ROWS VALUE-BYTES
    awk -v rows="$2" -v bytes="$3" 'BEGIN {
        for (value = "x"; length(value) < bytes;) value = value value
        for (i = 0; i < rows; i++) printf "key-%06d\t%s\n", i, value
    }' >"$work/$1"
    : >"$work/n1.log"
    on 1 table create "$1" --replicas 1 >/dev/null
    "$capstan" kv import "$work/$1" --format tab --table "$1" --in-flight 256 --acked "$work/$1.acked" --server "$servers" >/dev/null 2>&1 &
    local importer=$! begun=$SECONDS
    background+=" $importer"
    while kill -0 "${pid[1]}" 2>/dev/null; do
        [ $((SECONDS - begun)) -lt $most_seconds ] || fail "n1 still runs after $most_seconds s"
        sleep 0.5
    done
    grep -q 'out of memory with a heap of' "$work/n1.log" || fail "n1 says: $(tail -n 3 "$work/n1.log")"
    said "$(tail -n 1 "$work/n1.log")"
    wait "$importer" || true
    start_node 1
    await_readiness
    compare "$1" "$work/$1" "$work/$1.acked"
    kill_node 1
    rm -rf "$work/n1"
}

founders=1
CAPSTAN_JAVA_OPTS=-Xmx32m begin_cluster
fill_heap small 400000 128
CAPSTAN_JAVA_OPTS=-Xmx48m start_node 1
await_readiness
fill_heap large 2000 131072
