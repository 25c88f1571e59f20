#!/usr/bin/env bash
# pgbench on PostgreSQL and on Capstan with one and three nodes, one after another on the same disk: fsync on,
# 16 clients, prepared statements. PostgreSQL has no replica. Capstan's clients use the node that leads the data.
#   scripts/bench/beside-postgres.sh [SCALE] [SECONDS] [RUNS] [WARM_SECONDS]     10, 10, 3 and 30 by default
# PROFILES=DIR adds a run of each script under the flight recorder, and leaves its hottest methods there.
# PG_BIN names the folder of initdb and pg_ctl.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
. "$root/scripts/jdk25.sh"
scale=${1:-10} seconds=${2:-10} runs=${3:-3} warm=${4:-30}
pg_bin=${PG_BIN:-/usr/lib/postgresql/15/bin}
scripts='select-only tpcb-like'
declare -A postgres_rate=()
trap 'stop_postgres; end_nodes; [ -n "${KEEP:-}" ] || rm -rf "$work"' EXIT

# PostgreSQL refuses to run as root.
postgres_tool() (
    cd /
    if [ "$(id -u)" -eq 0 ]; then runuser -u postgres -- "$pg_bin/$1" "${@:2}"; else "$pg_bin/$1" "${@:2}"; fi
) >/dev/null

stop_postgres() {
    [ ! -e "$work/postgres/postmaster.pid" ] || postgres_tool pg_ctl -D "$work/postgres" -m immediate stop
}

# Prints transactions per second.
rate() { # URL SCRIPT SECONDS
    pgbench -n -c 16 -M prepared --max-tries 100 -b "$2" -T "$3" "$1" | awk '/^tps/ { printf "%.0f\n", $3 }'
}

measure() { # NAME URL WARM_SECONDS
    local script rates median
    pgbench -i -q -s "$scale" "$2" 2>&1 | tail -n 1 | sed "s/^/$1, load: /" >&2
    for script in $scripts; do
        rate "$2" "$script" "$3" >/dev/null
        rates=$(for _ in $(seq "$runs"); do rate "$2" "$script" "$seconds" || exit; done | sort -n)
        median=$(sed -n "$(((runs + 1) / 2))p" <<<"$rates")
        : "${postgres_rate[$script]:=$median}"
        printf '| %s | %s | %s | %s | %s |\n' "$1" "$script" "$median" "${rates//$'\n'/, }" \
            "$(awk "BEGIN { printf \"%.2f\", $median / ${postgres_rate[$script]} }")"
    done
    check_balances "$2" >&2
}

profile() { # NODES LEADER
    local script file
    require_jdk25
    mkdir -p "$PROFILES"
    for script in $scripts; do
        file=$(cd "$PROFILES" && pwd)/$script-$1
        "$JDK25/bin/jcmd" "${pid[$2]}" JFR.start name=sql settings=profile >/dev/null
        rate "$(sql_url "$2")" "$script" "$seconds" >/dev/null
        "$JDK25/bin/jcmd" "${pid[$2]}" JFR.stop name=sql filename="$file.jfr" >/dev/null
        "$JDK25/bin/jfr" view --width 160 hot-methods "$file.jfr" >"$file.txt"
    done
}

measure_postgres() {
    local port data=$work/postgres
    port=$(free_port)
    mkdir "$data"
    if [ "$(id -u)" -eq 0 ]; then chmod o+x "$work" && chown postgres "$data"; fi
    postgres_tool initdb -A trust -U capstan -E UTF8 --locale=C "$data"
    postgres_tool pg_ctl -D "$data" -l "$data/log" -o "-h 127.0.0.1 -p $port -k $data -c shared_buffers=1GB" start
    measure "PostgreSQL $("$pg_bin/postgres" -V | cut -d' ' -f3)" "postgresql://capstan@127.0.0.1:$port/postgres" \
        $((warm / 6 + 1)) # it has only caches to fill, and nothing to compile
    stop_postgres
}

measure_capstan() { # NODES
    local n leader
    servers='' background='' pid=()
    founders=$1 CAPSTAN_JAVA_OPTS=${CAPSTAN_JAVA_OPTS:--Xms1g -Xmx1g} begin_cluster
    query "$(sql_url 1)" '' # the first connection creates the database
    leader=$(leader_of sql.capstan)
    measure "Capstan on $1" "$(sql_url "$leader")" "$warm"
    [ "$(leader_of sql.capstan)" = "$leader" ] || said "the leader has changed meanwhile" >&2
    [ -z "${PROFILES:-}" ] || profile "$1" "$leader"
    for n in $(seq "$1"); do kill_node "$n" && rm -rf "$work/n$n"; done
}

machine
echo "| system | script | transactions/s, median | all runs | ratio to PostgreSQL |"
echo "| --- | --- | ---: | ---: | ---: |"
measure_postgres
measure_capstan 1
measure_capstan 3
stolen
