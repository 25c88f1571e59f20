#!/usr/bin/env bash
# SQL on PostgreSQL 15 and on Capstan, in alternating rounds on the same disk, with fsync. Prints a table for each cluster.
#   scripts/bench/beside-postgres.sh [OPTION...] [SCALE [SECONDS [ROUNDS [WARM_SECONDS]]]]     10, 10, 3 and 30 by default
#     --only WORK,...    of select-only, tpcb-like, index-lookup, generated-key, sysbench, orders, large, analytic, plpgsql,
#                        trigger, schema and load (all); see sql/works.sh
#     --nodes 1|3        only one node, or only three (both)
#     --memory MIB       for each server (2048); with `default`, both systems keep their default settings
# Three nodes run beside PostgreSQL with two replicas, whose commits wait for one of them. Capstan's clients use the node that
# leads the data. PostgreSQL has all the memory for its buffers; a node has half for its heap, and half for its block cache.
# PROFILES=DIR adds a round of each work under the flight recorder, and leaves its hottest methods there.
# PG_BIN names the folder of initdb and pg_ctl.
set -euo pipefail
shopt -s inherit_errexit
here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/cells.sh"
. "$here/cluster.sh"
. "$here/sql/works.sh"
. "$root/scripts/jdk25.sh"

works=$all_works clusters='1 3' memory=2048
while [[ ${1:-} = -* ]]; do
    case "$1 ${2:-}" in
        "--only "?*) works=${2//,/ } ;;
        "--nodes "[13]) clusters=$2 ;;
        "--memory default") memory=default ;;
        "--memory "*) number "$1" "${2:-}" 512 999999 && memory=$2 ;;
        *) usage "'$1 ${2:-}' is no option" ;;
    esac
    shift 2
done
for name in $works; do [[ " $all_works " = *" $name "* ]] || usage "'$name' is no work"; done
scale=${1:-10} seconds=${2:-10} rounds=${3:-3} warm=${4:-30}
for name in scale seconds rounds warm; do number "${name^^}" "${!name}" 1 9999; done
[[ $works != *sysbench* ]] || command -v sysbench >/dev/null || skip "sysbench is not installed (Debian: sysbench)"
declare -A url=()

start_both() { # NODES
    local postgres_buffers=128MB postgres_work_memory=4MB
    if [ "$memory" != default ]; then
        postgres_buffers=${memory}MB postgres_work_memory=64MB
        local -x CAPSTAN_JAVA_OPTS=${CAPSTAN_JAVA_OPTS:--Xms$((memory / 2))m -Xmx$((memory / 2))m}
        local -x CAPSTAN_STORAGE_BLOCK_CACHE=$((memory / 2))MiB
    fi
    start_postgres
    [ "$1" = 1 ] || add_replicas
    servers='' background='' pid=()
    founders=$1 begin_cluster
    query "$(sql_url 1)" '' # the first connection creates the database
    leader=$(leader_of sql.capstan)
    url=([PostgreSQL]=$postgres_url [Capstan]=$(sql_url "$leader"))
}

stop_both() {
    local n
    [ "$(leader_of sql.capstan)" = "$leader" ] || said "the leader has changed meanwhile" >&2
    for n in "${!pid[@]}"; do kill_node "$n" && rm -rf "$work/n$n"; done
    stop_postgres
}

compare() { # WORK
    local system round systems=(PostgreSQL Capstan)
    said "$1" >&2
    for system in "${systems[@]}"; do "prepare_$1" "${url[$system]}"; done
    "measure_$1" "${url[PostgreSQL]}" $((warm / 6 + 1)) >/dev/null # it has only caches to fill, and nothing to compile
    "measure_$1" "${url[Capstan]}" "$warm" >/dev/null
    for round in $(seq "$rounds"); do
        for system in "${systems[@]}"; do
            "measure_$1" "${url[$system]}" "$seconds" | sed "s/^/$system\t/" >>"$work/figures"
        done
        systems=("${systems[1]}" "${systems[0]}")
    done
    [ -z "${PROFILES:-}" ] || profile "$1"
    "check_$1" "${url[Capstan]}" >&2
}

profile() { # WORK
    local file
    require_jdk25
    mkdir -p "$PROFILES"
    file=$(cd "$PROFILES" && pwd)/$1-${#pid[@]}
    "$JDK25/bin/jcmd" "${pid[$leader]}" JFR.start name=sql settings=profile >/dev/null
    "measure_$1" "${url[Capstan]}" "$seconds" >/dev/null
    "$JDK25/bin/jcmd" "${pid[$leader]}" JFR.stop name=sql filename="$file.jfr" >/dev/null
    "$JDK25/bin/jfr" view --width 160 hot-methods "$file.jfr" >"$file.txt"
}

machine
for nodes in $clusters; do
    : >"$work/figures"
    start_both "$nodes"
    for name in $works; do compare "$name"; done
    stop_both
    awk -v nodes="$nodes" -f "$here/statistics.awk" -f "$here/sql/shares.awk" "$work/figures"
done
stolen
