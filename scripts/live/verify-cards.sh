#!/usr/bin/env bash
# `capstan verify --through` each protocol. True cards must be valid, and false ones must be reported.
#   scripts/live/verify-cards.sh [RUN... | --list]     all runs by default; each takes about two minutes
# The last line is `N passed, N failed`.
set -u

# The name of a run, what its card breaks, and its options.
runs='sql - sql
sql-bounded - sql --consistency bounded(1h)
sql-session - sql --consistency read_your_writes
sql-quorum - sql --replication quorum
sql-multi-primary - sql --replication multi_primary
sql-placed - sql --nodes 5 --regions 2 --placement region=us --replicas 2
sql-lists - sql --workload list-append --faults pause,partition
sql-bank - sql --workload bank --isolation serializable --faults pause --clients 4
cql - cql
dynamodb - dynamodb
dynamodb-quorum - dynamodb --replication quorum
etcd - etcd
redis - redis
false-level linearizability cql --claim linearizable --faults partition
false-availability availability etcd --claim available --faults partition
false-readonly linearizability redis --claim linearizable --faults partition
false-isolation serializable sql --workload list-append --claim serializable --faults none'

[ "${1:-}" != --list ] || exec cut -d' ' -f1 <<<"$runs"
word=''
. "$(dirname "${BASH_SOURCE[0]}")/verdicts.sh"
while read -r name broken options; do
    [ $# -eq 0 ] || [[ " $* " == *" $name "* ]] || continue
    if [ "$broken" = - ]; then wanted=(0 '^valid: '); else wanted=(1 "^violated: $broken"); fi
    # shellcheck disable=SC2086
    expect "${wanted[@]}" verify --through $options --duration 30s --work "$work/$name" </dev/null
done <<<"$runs"
summarize
