# Sourced by the scripts cql-*.sh. Gives what ../applications/application.sh gives, with a port for CQL on every node, and:
#   cql_address N...     the addresses of these nodes, separated by spaces
#   reserve_port NAME    sets the variable to a free port
. "$(dirname "${BASH_SOURCE[0]}")/../applications/application.sh"
sources=$root/scripts/live/cql
cql_port=()
export PYTHONDONTWRITEBYTECODE=1

reserve_port() {
    native[100 + ${#native[@]}]=$(free_port)
    printf -v "$1" %s "${native[-1]}"
}

# A node that is started again has the same port, where drivers look for it.
launch_node() {
    [ -n "${cql_port[$1]:-}" ] || reserve_port "cql_port[$1]"
    local options=(${options[@]+"${options[@]}"} --cql "127.0.0.1:${cql_port[$1]}")
    launch_node_at "$1" "127.0.0.1:${native[$1]}" "$servers"
}

cql_address() {
    local n
    for n in "$@"; do printf '127.0.0.1:%s ' "${cql_port[$n]}"; done
}
