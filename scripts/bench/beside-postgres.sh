#!/usr/bin/env bash
# SQL on PostgreSQL 15 and on Capstan, in alternating rounds on the same disk, with fsync. Prints a table for each cluster.
#   scripts/bench/beside-postgres.sh [OPTION...] [SCALE [SECONDS [ROUNDS [WARM_SECONDS]]]]     10, 10, 3 and 30 by default
#     --only WORK,...    of first-minute, select-only, text-select, tpcb-like, text-tpcb, connect, index-lookup, generated-key,
#                        sysbench, orders, large, analytic, plpgsql, trigger, schema and load (all); see sql/works.sh
#     --release COMMIT   that release of Capstan takes turns too; see ../released.sh
#     --tls on|off       all clients use TLS, and log in with a password (off)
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
. "$root/scripts/released.sh"

works=$all_works clusters='1 3' memory=2048 release='' tls=off
while [[ ${1:-} = -* ]]; do
    case "$1 ${2:-}" in
        "--only "?*) works=${2//,/ } ;;
        "--nodes "[13]) clusters=$2 ;;
        "--release "?*) release=$2 ;;
        "--tls on" | "--tls off") tls=$2 ;;
        "--memory default") memory=default ;;
        "--memory "*) number "$1" "${2:-}" 512 999999 && memory=$2 ;;
        *) usage "'$1 ${2:-}' is no option" ;;
    esac
    shift 2
done
for name in $works; do [[ " $all_works " = *" $name "* ]] || usage "'$name' is no work"; done
[[ $works != *" first-minute"* ]] || usage "first-minute must be the first work"
scale=${1:-10} seconds=${2:-10} rounds=${3:-3} warm=${4:-30}
for name in scale seconds rounds warm; do number "${name^^}" "${!name}" 1 9999; done
[[ $works != *sysbench* ]] || command -v sysbench >/dev/null || skip "sysbench is not installed (Debian: sysbench)"
declare -A url=() leader=() contacts=() program=([Capstan]=$capstan)
if [ -n "$release" ]; then
    program[Release]=$(CAPSTAN_STARTUP_CACHE=${CAPSTAN_STARTUP_CACHE:-now} released_capstan "$release") || fail "cannot build $release"
fi
if [ "$tls" = on ]; then
    use_certificates
    export PGSSLMODE=require PGPASSWORD=bench-$RANDOM
    postgres_certificates=$CAPSTAN_CERTS
fi

start_capstan() { # SYSTEM NODES
    local capstan=${program[$1]} servers='' first=$((${#pid[@]} + 1))
    first_founder=$first founders=$2 begin_cluster
    if [ "$tls" = on ]; then
        CAPSTAN_NEW_PASSWORD=$PGPASSWORD on $first user create capstan >/dev/null
        on $first grant administer --table '*' --to capstan >/dev/null
    fi
    query "$(sql_url $first)" '' # the first connection creates the database
    contacts[$1]=$servers
    leader[$1]=$(leader_of sql.capstan)
    url[$1]=$(sql_url "${leader[$1]}")
}

start_all() { # NODES
    local system postgres_buffers=128MB postgres_work_memory=4MB
    if [ "$memory" != default ]; then
        postgres_buffers=${memory}MB postgres_work_memory=64MB
        local -x CAPSTAN_JAVA_OPTS=${CAPSTAN_JAVA_OPTS:--Xms$((memory / 2))m -Xmx$((memory / 2))m}
        local -x CAPSTAN_STORAGE_BLOCK_CACHE=$((memory / 2))MiB
    fi
    start_postgres
    [ "$1" = 1 ] || add_replicas
    background='' pid=() url=([PostgreSQL]=$postgres_url)
    for system in "${!program[@]}"; do start_capstan "$system" "$1"; done
}

stop_all() {
    local n system
    for system in "${!program[@]}"; do
        [ "$(capstan=${program[$system]} servers=${contacts[$system]} leader_of sql.capstan)" = "${leader[$system]}" ] ||
            said "the leader of $system has changed meanwhile" >&2
    done
    for n in "${!pid[@]}"; do kill_node "$n" && rm -rf "$work/n$n"; done
    stop_postgres
}

compare() { # WORK
    local system round rounds=$rounds systems=(PostgreSQL "${!program[@]}")
    said "$1" >&2
    for system in "${systems[@]}"; do "prepare_$1" "${url[$system]}"; done
    if [ "$1" = first-minute ]; then
        rounds=1
    else
        "measure_$1" "${url[PostgreSQL]}" $((warm / 6 + 1)) >/dev/null # it has only caches to fill, and nothing to compile
        for system in "${!program[@]}"; do "measure_$1" "${url[$system]}" "$warm" >/dev/null; done
    fi
    for round in $(seq "$rounds"); do
        for system in "${systems[@]}"; do
            "measure_$1" "${url[$system]}" "$seconds" | sed "s/^/$system\t/" >>"$work/figures"
        done
        systems=("${systems[@]:1}" "${systems[0]}")
    done
    [ -z "${PROFILES:-}" ] || profile "$1"
    "check_$1" "${url[Capstan]}" >&2
}

profile() { # WORK
    local file
    require_jdk25
    mkdir -p "$PROFILES"
    file=$(cd "$PROFILES" && pwd)/$1-$nodes
    "$JDK25/bin/jcmd" "${pid[${leader[Capstan]}]}" JFR.start name=sql settings=profile >/dev/null
    "measure_$1" "${url[Capstan]}" "$seconds" >/dev/null
    "$JDK25/bin/jcmd" "${pid[${leader[Capstan]}]}" JFR.stop name=sql filename="$file.jfr" >/dev/null
    "$JDK25/bin/jfr" view --width 160 hot-methods "$file.jfr" >"$file.txt"
}

machine
for nodes in $clusters; do
    : >"$work/figures"
    start_all "$nodes"
    for name in $works; do compare "$name"; done
    stop_all
    awk -v nodes="$nodes" -v release="$release" -f "$here/statistics.awk" -f "$here/sql/shares.awk" "$work/figures"
done
stolen
