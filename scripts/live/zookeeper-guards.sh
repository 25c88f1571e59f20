#!/usr/bin/env bash
# Clients that misbehave on ZooKeeper's port, or are very large, while another client is served. Then, on a secure node:
# TLS, logins, certificates, grants, rate limits, metrics and a restore. The client is Kazoo.
#   scripts/live/zookeeper-guards.sh [misbehaviour] [security]
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/redis/nodes.sh"
from_conda python=3.13 kazoo
[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
with_gateways=zookeeper founders=1

run() { # PROGRAM
    rm -rf "$work"/n1 "$work"/n1.log
    begin_cluster --set gateway.write_timeout=10s
    CAPSTAN_SERVER=$servers timeout 600 "$installed/bin/python" "$root/scripts/live/zookeeper/$1.py" "${native[1011]}" "$capstan" "$work"
    require_sound_nodes
}

misbehaviour() { run misbehaviour; }

security() {
    export CAPSTAN_NEW_PASSWORD=secret-$RANDOM-$RANDOM
    use_certificates
    run secure
    ! grep -qF "$CAPSTAN_NEW_PASSWORD" "$work"/n1.log "$work"/n1/audit.log || fail "a log has the password"
    curl -fs --cacert "$CAPSTAN_CERTS/ca.crt" --cert "$CAPSTAN_CERTS/client.root.crt" --key "$CAPSTAN_CERTS/client.root.key" \
        "https://127.0.0.1:$(admin_port "${native[1]}")/metrics" | grep zookeeper | grep -q set_data || fail "no metric counts the calls"
}

[ $# -gt 0 ] || set -- misbehaviour security
for name; do [[ $name =~ ^(misbehaviour|security)$ ]] || fail "there is no part '$name'"; done
run_parts "$@"
