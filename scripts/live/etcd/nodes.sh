# Sourced by the scripts etcd-*.sh. Gives what ../applications/application.sh gives, with a port for etcd's clients on every node, and:
#   begin_etcd_nodes     begins the cluster, and sets endpoints and etcd_port[N]
#   begin_reference      starts one real etcd, and sets reference_port
#   ctl ARGUMENT...      etcdctl on all nodes
#   kill_leader          kills the node that leads the keyspace, and starts it again
. "$(dirname "${BASH_SOURCE[0]}")/../applications/application.sh"
sources=$root/scripts/live/etcd
etcd_port=() endpoints='' scheme=http
export ETCDCTL_API=3

if ! command -v etcd >/dev/null || ! command -v etcdctl >/dev/null; then
    from_debian etcd-server etcd-client
    PATH=$installed/usr/bin:$PATH
fi

# Ports that are chosen but not open yet count as taken.
reserve_port() { # VARIABLE
    native[100 + ${#native[@]}]=$(free_port)
    printf -v "$1" %s "${native[-1]}"
}

launch_node() {
    [ -n "${etcd_port[$1]:-}" ] || reserve_port "etcd_port[$1]"
    local options=(${options[@]+"${options[@]}"} --etcd "127.0.0.1:${etcd_port[$1]}")
    launch_node_at "$1" "127.0.0.1:${native[$1]}" "$servers"
}

begin_etcd_nodes() {
    local port
    begin_cluster "$@"
    for port in "${etcd_port[@]}"; do endpoints+=${endpoints:+,}$scheme://127.0.0.1:$port; done
    eventually ctl endpoint health
}

begin_reference() {
    local client peer
    reserve_port reference_port && reserve_port peer
    client=http://127.0.0.1:$reference_port peer=http://127.0.0.1:$peer
    serve etcd --data-dir "$work/reference-$reference_port" --listen-client-urls "$client" --advertise-client-urls "$client" \
        --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer"
    await_page "$client/health"
}

ctl() { etcdctl --endpoints "$endpoints" --command-timeout 15s "$@"; }

eventually() {
    local until=$((SECONDS + 90))
    until "$@" >"$work/output" 2>&1; do
        [ "$SECONDS" -lt "$until" ] || { tail -n 20 "$work/output" && fail "never succeeded: $*"; }
        sleep 0.5
    done
}

kill_leader() {
    local leader
    leader=$(leader_of etcd.keys)
    kill_node "$leader"
    said "killed the leader n$leader"
    start_node "$leader"
}

revision() { ctl get - -w fields | sed -n 's/^"Revision" : //p'; }
