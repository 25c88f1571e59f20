#!/usr/bin/env bash
# Cassandra's Python driver on three nodes, of which one is cut off: writes at ONE succeed on both sides and merge cell by
# cell, while QUORUM and IF fail on the minority side. Then a backup is restored in place, with timestamps and TTLs.
# The last line is `N passed, N failed`.
. "$(dirname "${BASH_SOURCE[0]}")/cql/nodes.sh"
from_conda python=3.13 cassandra-driver

links=$work/links
: >"$links"
CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:-} -Dcapstan.links=$links" begin_cluster

step() {
    # shellcheck disable=SC2046
    "$installed/bin/python" "$sources/partition.py" "$1" $(cql_address 1 2 3) ||
        fail "step $1 failed"
    said "$2"
}

step create "the tables are filled"
echo "127.0.0.1:${native[3]} cut" >"$links"
step write "both sides have written at ONE; QUORUM and IF are unavailable at n3"
: >"$links"
step merged "every node has the merged rows"

on 1 backup create "$work/backups"
step change "the rows are changed after the backup"
on 1 backup restore "$work/backups" --replace --yes
step merged "the restore has brought back rows, timestamps and TTLs"
