#!/usr/bin/env bash
# Cassandra's Python driver and its object mapper on three nodes; then on a secure node, with logins and grants.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/cql/nodes.sh"
from_conda python=3.13 cassandra-driver

begin_cluster
"$installed/bin/python" "$sources/python_driver.py" $(cql_address 1 2 3)
said "the driver and its mapper work"
"$installed/bin/python" "$sources/bad_frames.py" $(cql_address 1)
said "malformed and oversized requests are refused, and a client that never reads harms nobody"

end_nodes
rm -rf "$work"/n?
pid=() servers='' cql_port=()
use_certificates
founders=1 begin_cluster
for user in owner reader; do CAPSTAN_NEW_PASSWORD=tide-and-time-$user quietly on 1 user create "$user"; done
quietly on 1 grant administer --table 'cql.harbour.*' --to owner
quietly on 1 grant read --table cql.harbour.ships --to reader
"$installed/bin/python" "$sources/python_logins.py" $(cql_address 1) "$CAPSTAN_CERTS/ca.crt"
said "logins and grants hold"
