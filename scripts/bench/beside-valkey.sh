#!/usr/bin/env bash
# Capstan's port for Redis's clients beside Valkey, both asked by valkey-benchmark, by turns, with values of 256 bytes. Prints a table
# of medians.
#   set   Three processes each, asked at the leader. Valkey's primary and its two replicas have `appendfsync always`, and each SET is
#         sent together with `WAIT 1 0`. The pair counts as one write. It has no latency in the table, because valkey-benchmark
#         stops its clock at the first reply. Capstan needs no WAIT.
#   get   One node beside a Valkey with its default settings. All keys exist.
#   scripts/bench/beside-valkey.sh [OPTION...]
#     --rounds N            each cell is measured so often (3)
#     --ops set,get         what is measured
#     --in-flight 64        connections, with one operation in flight on each; several numbers between commas
#     --first-warm S        seconds of load on Capstan before the first round, for its compiler (60)
#     --warm S, --count S   seconds of load that do not count, and that do (5, 10)
#     --keys N              the keys are drawn from so many (100000)
#     --profile DIR         a recording (JFR) of Capstan's leader there, of the last round
# It installs Valkey from conda-forge, with micromamba.
here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
rounds=3 ops=set,get in_flight=64 first_warm=60 warm=5 count=10 keys=100000 profile='' value_bytes=256
. "$here/cells.sh"

while [ $# -gt 0 ]; do
    [ $# -ge 2 ] || usage "'$1' is no option, or has no value"
    case $1 in
        --rounds) number "$1" "$2" 1 99 && rounds=$2 ;;
        --ops) ops=$2 ;;
        --in-flight) in_flight=$2 ;;
        --first-warm) number "$1" "$2" 1 600 && first_warm=$2 ;;
        --warm) number "$1" "$2" 1 600 && warm=$2 ;;
        --count) number "$1" "$2" 1 600 && count=$2 ;;
        --keys) number "$1" "$2" 1 999999 && keys=$2 ;;
        --profile) mkdir -p "$2" && profile=$(cd "$2" && pwd) ;;
        *) usage "there is no option '$1'" ;;
    esac
    shift 2
done
for op in ${ops//,/ }; do
    case $op in set | get) ;; *) usage "--ops takes set and get, not '$op'" ;; esac
done
for calls in ${in_flight//,/ }; do number --in-flight "$calls" 1 1000; done

. "$here/../live/redis/nodes.sh"
. "$here/../jdk25.sh"
require_jdk25
use_valkey
trap 'end_nodes; [ -n "${KEEP:-}" ] || rm -rf "$work"' EXIT
rows=$work/rows
declare -A port=() pids=()
set_command=(SET key:__rand_int__ __data__)

ask() { timeout 60 "$valkey/valkey-cli" -e -h 127.0.0.1 -p "${port[$1]}" "${@:2}"; }
load() { timeout 900 "$valkey/valkey-benchmark" -h 127.0.0.1 -p "${port[$1]}" -r "$keys" -d "$value_bytes" --csv "${@:2}"; }

start_valkey() { # N OPTION...
    native[100 + $1]=$(free_port)
    mkdir "$work/data/valkey$1"
    serve "$valkey/valkey-server" --bind 127.0.0.1 --port "${native[100 + $1]}" --dir "$work/data/valkey$1" "${@:2}"
    pids[valkey]+=" $server" port[valkey]=${native[101]}
}

has_replicas() { [ "$(ask valkey info replication | grep -c state=online)" = 2 ]; }

begin_systems() { # OP
    local durable=(--appendonly yes --appendfsync always --save '' --repl-diskless-sync-delay 0) nodes=1 system n
    [ "$1" = get ] || nodes=3
    native=() pid=() pids=() servers='' background=''
    rm -rf "$work"/n[123] "$work/data" && mkdir "$work/data"
    CAPSTAN_JAVA_OPTS=${CAPSTAN_JAVA_OPTS:--Xms1g -Xmx1g} founders=$nodes begin_redis_nodes
    quietly on 1 balance pause
    within 60 "Capstan runs on $nodes node(s)" cli 1 set created yes
    pids[capstan]=${pid[*]} port[capstan]=${redis_port[1]}
    if [ "$1" = set ]; then
        start_valkey 1 "${durable[@]}"
        for n in 2 3; do start_valkey "$n" "${durable[@]}" --replicaof 127.0.0.1 "${port[valkey]}"; done
        within 60 "Valkey has two replicas" has_replicas
    else
        start_valkey 1
        within 60 "Valkey runs" ask valkey ping
    fi
    for system in capstan valkey; do
        quietly load "$system" -c 8 -P 16 -n "$keys" --sequential -- "${set_command[@]}"
        [ "$(ask "$system" dbsize)" -ge "$keys" ] || fail "$system lacks keys"
    done
}

# Prints operations a second, and the median and the 99th percentile of the latency. valkey-benchmark counts each command of a
# sequence. It ends at the first error.
run() { # SYSTEM OP CALLS SECONDS
    local command=(GET key:__rand_int__) commands=1
    [ "$2" = get ] || command=("${set_command[@]}")
    [ "$1 $2" != 'valkey set' ] || command+=(';' WAIT 1 0) commands=2
    quietly load "$1" -c "$3" --duration "$4" -- "${command[@]}"
    tail -n 1 "$work/output" | tr -d '"' | awk -F, -v commands="$commands" '{ print $2 / commands, (commands == 1 ? $5 " " $7 : "- -") }'
}

cell() { # SYSTEM OP CALLS
    local before figures used
    run "$@" "$warm" >/dev/null
    # shellcheck disable=SC2086
    before=$(processor_seconds ${pids[$1]})
    figures=$(run "$@" "$count") || exit 1
    # shellcheck disable=SC2086
    used=$(awk "BEGIN { print ($(processor_seconds ${pids[$1]}) - $before) / $count }")
    echo "$2 $3 $1 $figures $(per_thousand "$used" "${figures%% *}") - 0" | tr ' ' '\t' >>"$rows"
    said "$2, $3 in flight, $1: ${figures%% *}/s"
}

describe_machine
for op in ${ops//,/ }; do
    begin_systems "$op"
    run capstan "$op" "${in_flight%%,*}" "$first_warm" >/dev/null
    for round in $(seq "$rounds"); do
        echo "round $round of $rounds, load $(cut -d' ' -f1-3 /proc/loadavg)"
        leader=$(leader_of redis.0) recorded=''
        port[capstan]=${redis_port[leader]}
        [ -z "$profile" ] || [ "$round" -lt "$rounds" ] || recorded=${pid[$leader]}
        [ -z "$recorded" ] || quietly "$JDK25/bin/jcmd" "$recorded" JFR.start name=bench settings=profile
        for calls in ${in_flight//,/ }; do cell capstan "$op" "$calls"; done
        [ -z "$recorded" ] || quietly "$JDK25/bin/jcmd" "$recorded" JFR.stop name=bench filename="$profile/$op.jfr"
        for calls in ${in_flight//,/ }; do cell valkey "$op" "$calls"; done
    done
    kill_node "${!pid[@]}"
    end_nodes
done
echo
awk -f "$here/statistics.awk" -f "$here/medians.awk" -v ops="$ops" -v calls="$in_flight" "$rows"
echo
echo "Medians of $rounds round(s); $value_bytes-byte values on $keys keys; $warm s of warming, $count s counted."
