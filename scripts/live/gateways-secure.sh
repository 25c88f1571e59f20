#!/usr/bin/env bash
# What the gateways share, on a secure node with boto3, Cassandra's Python driver and etcdctl: TLS, logins, access keys, grants,
# rate limits, metrics, bad input, backups restored in place and in a new cluster, and a stop that ends watches.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
command -v etcdctl >/dev/null || { from_debian etcd-client && PATH=$installed/usr/bin:$PATH; }
command -v pg_dumpall >/dev/null || skip "psql and pg_dumpall are not installed"
from_conda python=3.12 boto3 cassandra-driver
export CAPSTAN_NEW_PASSWORD=secret-$RANDOM-$RANDOM ETCDCTL_API=3 AWS_EC2_METADATA_DISABLED=true
use_certificates

begin() {
    native=() servers='' pid=()
    for n in 11 12 13; do native[n]=$(free_port); done # so that no node takes them
    founders=1 begin_cluster --dynamodb "127.0.0.1:${native[11]}" --cql "127.0.0.1:${native[12]}" --etcd "127.0.0.1:${native[13]}" \
        --set gateway.write_timeout=2s
    on 1 table list >/dev/null
}

clients() { # STEP
    CAPSTAN_COMMAND=$capstan "$installed/bin/python" "$root/scripts/live/gateways/secure.py" "$work" "$1" || fail "$1 has failed: $(tail -n 5 "$work/n1.log")"
    said "$1"
}

begin
for step in access user_created_again secrets older_tables limits bad_input restore_in_place; do clients "$step"; done
clients stop
! grep -m 3 'internal error' "$work/n1.log" || fail "the node has logged a defect"
! grep -rqF "$CAPSTAN_NEW_PASSWORD" "$work/n1.log" "$work/n1/audit.log" || fail "a log has the password"
kill_node 1 2>/dev/null || true
rm -rf "$work/n1"
begin
clients restore_elsewhere
