# Sourced by the live tests: three real processes on ports that are free, killed for real.
# Gives: work (a folder that goes at the end), servers (addresses), capstan (the command), and
#   begin_cluster [OPTION...]    starts n1, n2, n3 with these options and waits until they serve
#                                (founders=1: n1 alone; first_founder=4: n4, n5, n6; adjacent_ports=1: admin and SQL on the next two ports;
#                                with_gateways='cql etcd': these ports too; with_regions=yes: n1 is in r1, and so on)
#   start_node N | kill_node N... | pause_node N | resume_node N
#   add_node N                   starts one more that joins
#   use_certificates             makes all later nodes and commands secure; commands run as root
#   end_nodes                    ends all that was started; done at the end anyway
#   leader_of TABLE              the number of the node that leads the table's first shard
#   make_rows COUNT FILE         see rows.sh
#   said TEXT...                 one line of the log, with the seconds since it began
#   fail TEXT...                 the last line of a failed test
#   sql_url N...                 the postgresql:// URL of these nodes
#   skip TEXT...                 ends a test that cannot run here; in CI, as a failure
#   on N COMMAND...              a command put to node N alone

root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/scripts/rows.sh"
. "$root/scripts/temporary.sh"
capstan=${CAPSTAN:-$root/capstan}
if [ -n "${KEEP:-}" ]; then work=$(mktemp -d "${TMPDIR:-/tmp}/capstan-live.XXXXXX"); else work=$(temporary_folder); fi
export -n CAPSTAN_FIRST_PORT CAPSTAN_PORTS # nodes refuse settings that they do not know
declare -A pid=()
options=() native=() servers='' background=''

end_nodes() {
    local process
    for process in "${pid[@]}" $background; do
        kill -CONT "$process" 2>/dev/null || true
        kill -9 "$process" 2>/dev/null || true
    done
}

end_cluster() {
    local status=$?
    end_nodes
    [ -n "${KEEP:-}" ] || { umount -l "$work"/* 2>/dev/null || true; rm -rf "$work"; }
    if [ "$status" -eq 0 ]; then echo "1 passed, 0 failed"; else echo "0 passed, 1 failed"; fi
}
trap end_cluster EXIT
trap "exit 1" TERM INT HUP

said() {
    printf '%6d s  %s\n' "$SECONDS" "$*"
}

fail() {
    said "$*"
    exit 1
}

on() {
    local node=$1
    shift
    CAPSTAN_DIRECT=off "$capstan" "$@" --server "127.0.0.1:${native[$node]}"
}

skip() {
    [ -z "${CI:-}" ] || fail "$*"
    trap 'rm -rf "$work"' EXIT
    printf '%s\n0 passed, 0 failed, 1 skipped\n' "$*"
    exit 0
}

sql_url() {
    local n hosts=
    for n in "$@"; do hosts+=${hosts:+,}$(sed -n 's/^ready .* sql=//p' "$work/n$n.out"); done
    echo "postgresql://capstan@$hosts/capstan"
}

listens() {
    (: </dev/tcp/127.0.0.1/"$1") 2>/dev/null
}

# A port nobody listens on, nor on those that a node's admin and SQL addresses then have by default; below the
# range that the system hands out by itself. CAPSTAN_FIRST_PORT and CAPSTAN_PORTS name another range.
free_port() {
    local port=
    while [ -z "$port" ] || [[ " ${native[*]-} " = *" $port "* ]] ||
        listens "$port" || listens "$(admin_port "$port")" || listens "$(sql_port "$port")"; do
        port=$((${CAPSTAN_FIRST_PORT:-10400} + RANDOM % ${CAPSTAN_PORTS:-20000}))
        [ -z "${adjacent_ports:-}" ] || port=$((port - (port - ${CAPSTAN_FIRST_PORT:-10400}) % 3))
    done
    echo "$port"
}

admin_port() {
    if [ -n "${adjacent_ports:-}" ]; then echo $(($1 + 1)); else echo $(($1 - 320)); fi
}

sql_port() {
    if [ -n "${adjacent_ports:-}" ]; then echo $(($1 + 2)); else echo $(($1 + 32)); fi
}

begin_cluster() {
    local n all first=${first_founder:-1}
    "$capstan" --version >/dev/null # builds where that is due
    all=$(seq "$first" $((first + ${founders:-3} - 1)))
    for n in $all; do
        native[n]=$(free_port)
        servers+=${servers:+,}127.0.0.1:${native[n]}
    done
    options=("$@")
    for n in $all; do launch_node "$n"; done
    for n in $all; do await_node "$n"; done
    await_readiness
}

use_certificates() {
    export CAPSTAN_CERTS=$work/certs
    { "$capstan" cert create-ca && "$capstan" cert create-node 127.0.0.1 && "$capstan" cert create-client root; } >/dev/null
}

add_node() {
    native[$1]=$(free_port)
    start_node "$1"
}

# A node that is started again has the same ports for its gateways, where drivers look for them.
launch_node() {
    local options=(${options[@]+"${options[@]}"}) gateway slot=$((1000 + 10 * $1))
    for gateway in ${with_gateways:-}; do
        slot=$((slot + 1))
        [ -n "${native[slot]:-}" ] || native[slot]=$(free_port)
        options+=("--$gateway" "127.0.0.1:${native[slot]}")
    done
    [ -z "${with_regions:-}" ] || options+=(--locality "region=r$1")
    launch_node_at "$1" "127.0.0.1:${native[$1]}" "$servers"
}

launch_node_at() { # N ADDRESS JOIN
    : >"$work/n$1.out"
    "$capstan" start --name "n$1" --data "$work/n$1" --listen "$2" \
        ${adjacent_ports:+--admin "127.0.0.1:$(admin_port "${2##*:}")" --sql "127.0.0.1:$(sql_port "${2##*:}")"} \
        --join "$3" ${options[@]+"${options[@]}"} \
        >"$work/n$1.out" 2>>"$work/n$1.log" &
    background+=" $!"
    disown
}

# Waits for the line `ready` of a node just launched; sets its pid.
await_node() {
    for _ in $(seq 600); do
        pid[$1]=$(sed -n 's/^ready .*pid=\([0-9]*\).*/\1/p' "$work/n$1.out")
        [ -z "${pid[$1]}" ] || return 0
        sleep 0.1
    done
    said "n$1 did not get ready:"
    tail -n 20 "$work/n$1.log"
    return 1
}

# Waits until every node that runs says that its groups have leaders.
await_readiness() {
    local n
    for n in "${!pid[@]}"; do
        for _ in $(seq 300); do
            [ "$(http "$n" readyz)" != 200 ] || break
            sleep 0.1
        done
    done
}

# The HTTP status that node N gives for this page.
http() {
    curl -s -o /dev/null -m 5 -w '%{http_code}' ${CAPSTAN_CERTS:+--cacert "$CAPSTAN_CERTS/ca.crt"} \
        "http${CAPSTAN_CERTS:+s}://127.0.0.1:$(admin_port "${native[$1]}")/$2" || true
}

start_node() {
    launch_node "$1"
    await_node "$1"
}

# Kills these nodes at once, and waits until they have released their folders and ports.
kill_node() { # N...
    local n
    for n in "$@"; do kill -9 "${pid[$n]}"; done
    for n in "$@"; do while kill -0 "${pid[$n]}" 2>/dev/null; do sleep 0.02; done; done
}

pause_node() {
    kill -STOP "${pid[$1]}"
}

resume_node() {
    kill -CONT "${pid[$1]}"
}

leader_of() {
    local name
    for _ in $(seq 100); do
        name=$("$capstan" shard list "$1" --server "$servers" --json 2>/dev/null |
            sed -n 's/.*"leader":"n\([0-9]*\)".*/\1/p' | head -n 1)
        [ -z "$name" ] || break
        sleep 0.1
    done
    echo "$name"
}
