# Sourced by the benchmarks that need three processes and ways between them that are late or cut. Gives all of
# ../live/cluster.sh, and
#   links                    a file that says how the ways between nodes are: a line is a node's address, or *,
#                            and `cut` or a time such as 20ms; the nodes heed a change at once
#   begin_measured           starts n1, n2, n3
#   warm_up NODE TABLE...    asks each table by puts and by gets, so that no cell pays for compiling what all need
#   machine                  a line that says what was measured, when, on what
#   stolen                   a line that says how much of the machine others had since `machine`: a virtual one shares
#                            its cores, and figures taken then are the neighbours'
#   figure FORMAT NAME LINE  the first number of that name in a JSON line, - where there is none
#   errors LINE              the errors of a line of `bench kv --json`, 0 where there are none

. "$(dirname "${BASH_SOURCE[0]}")/../live/cluster.sh"
trap 'end_nodes; [ -n "${KEEP:-}" ] || rm -rf "$work"' EXIT
# As installing a package does. Otherwise the start-up cache would be made beside the measurement.
CAPSTAN_STARTUP_CACHE=${CAPSTAN_STARTUP_CACHE:-now} "$capstan" --version >/dev/null
links=$work/links
: >"$links"

begin_measured() {
    CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:--Xms1g -Xmx1g} -Dcapstan.links=$links" begin_cluster
}

warm_up() {
    local node=$1 table op
    shift
    for table in "$@"; do
        for op in put get; do
            timeout 60 "$capstan" bench kv --table "$table" --op "$op" --server "127.0.0.1:${native[$node]}" \
                --warm 0s --count 5s --keys 10000 >/dev/null
        done
    done
}

# Processor time so far: what others took, and all.
processor_time() {
    awk '/^cpu / { for (i = 2; i <= 9; i++) all += $i; print $9, all; exit }' /proc/stat
}

stolen() {
    processor_time | awk -v before="$measured_from" '{
        split(before, then, " ")
        printf "Others had %.0f %% of the machine meanwhile.\n", 100 * ($1 - then[1]) / ($2 - then[2] + 0.01)
    }'
}

machine() {
    measured_from=$(processor_time)
    printf 'Commit %s, %s, %s cores (%s), load %s.\n\n' "$(git -C "$root" rev-parse --short HEAD 2>/dev/null || echo '?')" \
        "$(date -u +%F)" "$(nproc)" "$(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1)" \
        "$(cut -d' ' -f1-3 /proc/loadavg)"
}

figure() {
    local value
    value=$(grep -oE "\"$2\":[0-9.]+" <<<"$3" | head -n 1 | cut -d: -f2)
    # shellcheck disable=SC2059
    [ -z "$value" ] && printf - || printf "$1" "$value"
}

errors() {
    sed -nE 's/.*"errors":\{([^}]*)\}.*/\1/p' <<<"$1" | sed -e 's/"//g' -e 's/^$/0/'
}
