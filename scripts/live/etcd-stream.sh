#!/usr/bin/env bash
# A seeded stream of operations gives the same answers, revisions, events and errors as Debian's etcd.
#   scripts/live/etcd-stream.sh [SEED [OPERATIONS]]
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/etcd/nodes.sh"

founders=1 begin_etcd_nodes
begin_reference
python3 "$sources/stream.py" "${etcd_port[1]}" "$reference_port" "${1:-1}" "${2:-20000}"
