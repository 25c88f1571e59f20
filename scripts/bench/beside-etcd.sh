#!/usr/bin/env bash
# Capstan's port for etcd's clients beside etcd, with the same clients: three processes each, fsync on, asked by turns.
# h2load puts and gets one key of 256 bytes at the leader. jetcd holds 10,000 watchers on all nodes under a load of puts, and
# times each event from the start of its put. Prints a table of medians.
#   scripts/bench/beside-etcd.sh [OPTION...]
#     --rounds N            each cell is measured so often (3)
#     --ops put,get,watch   what is measured
#     --in-flight 256,64,1  calls of h2load in flight
#     --warm S, --count S   seconds of load that do not count, and that do (5, 10)
#     --watched-keys N      the watchers share so many keys (1000)
#     --puts N              puts a second beside the watchers (500)
#     --profile DIR         a recording (JFR) of Capstan's leader there, of the last round
# On Debian it needs `apt-get install etcd-server etcd-client nghttp2-client`.
here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
nodes=3 rounds=3 ops=put,get,watch in_flight=256,64,1 warm=5 count=10 watched_keys=1000 puts=500 profile='' value_bytes=256 watchers=10000
. "$here/cells.sh"

while [ $# -gt 0 ]; do
    [ $# -ge 2 ] || usage "'$1' is no option, or has no value"
    case $1 in
        --rounds) number "$1" "$2" 1 99 && rounds=$2 ;;
        --ops) ops=$2 ;;
        --in-flight) in_flight=$2 ;;
        --warm) number "$1" "$2" 1 600 && warm=$2 ;;
        --count) number "$1" "$2" 1 600 && count=$2 ;;
        --watched-keys) number "$1" "$2" 1 "$watchers" && watched_keys=$2 ;;
        --puts) number "$1" "$2" 1 100000 && puts=$2 ;;
        --profile) mkdir -p "$2" && profile=$(cd "$2" && pwd) ;;
        *) usage "there is no option '$1'" ;;
    esac
    shift 2
done

. "$here/../live/etcd/nodes.sh"
. "$here/etcd.sh"
trap 'end_etcd; end_nodes; [ -n "${KEEP:-}" ] || rm -rf "$work"' EXIT
from_maven io.etcd:jetcd-core:0.8.5
describe_machine
CAPSTAN_JAVA_OPTS=${CAPSTAN_JAVA_OPTS:--Xms1g -Xmx1g} begin_etcd_nodes
begin_etcd
[ -n "$etcd_pids" ] || exit 1
peer_ports=$(etcdctl --endpoints "127.0.0.1:$etcd_leader" member list | awk -F', ' '{ sub(/.*:/, "", $5); print $5 }' | xargs)
quietly ctl put key000000000001 "$(printf '%*s' "$value_bytes" '')"
[[ $ops != *watch* ]] || quietly "$JAVA_HOME/bin/javac" -cp "$installed/*" -d "$work" "$sources/WatchLoad.java"
rows=$work/rows

# etcd.sh calls every system etcd.
eval "named_$(declare -f row)"
row() { named_row "$1" "$2" "$system" "${@:4}"; }

cells() { # OP PIDS PORTS
    local etcd_pids=$2 before figures
    # shellcheck disable=SC2086
    find_etcd_leader $3
    [ "$1" = watch ] || { etcd_cells "$1" && return; }
    # shellcheck disable=SC2086
    before=$(processor_seconds $2)
    figures=$("$JAVA_HOME/bin/java" -XX:+UseParallelGC -Xms1g -cp "$installed/*:$work" WatchLoad "$3" "$watchers" "$watched_keys" "$puts" "$warm" "$count" 2>"$work/client.log")
    # shellcheck disable=SC2086
    row watch "$watchers" - ${figures% *} "$(per_thousand "$(awk "BEGIN { print $(processor_seconds $2) - $before }")" \
        $((puts * (warm + count) * watchers / watched_keys)))" - "${figures##* }"
}

for round in $(seq "$rounds"); do
    echo "round $round of $rounds, load $(cut -d' ' -f1-3 /proc/loadavg)"
    for op in ${ops//,/ }; do
        recorded=''
        [ -z "$profile" ] || [ "$round" -lt "$rounds" ] || recorded=${pid[$(leader_of etcd.keys)]}
        [ -z "$recorded" ] || quietly "$JAVA_HOME/bin/jcmd" "$recorded" JFR.start name=bench settings=profile
        system=capstan cells "$op" "${pid[*]}" "${etcd_port[*]}"
        [ -z "$recorded" ] || quietly "$JAVA_HOME/bin/jcmd" "$recorded" JFR.stop name=bench filename="$profile/$op.jfr"
        system=etcd cells "$op" "$etcd_pids" "$peer_ports"
    done
done
echo
awk -f "$here/statistics.awk" -f "$here/medians.awk" -v ops="$ops" -v calls="$watchers,$in_flight" "$rows"
echo
echo "Medians of $rounds round(s); $warm s of warming, $count s counted; watch: events, of $puts puts a second on $watched_keys keys."
