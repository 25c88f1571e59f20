#!/usr/bin/env bash
# `capstan verify --through` each protocol. True cards must be valid, and false ones must be reported.
#   scripts/live/verify-cards.sh [DURATION [WORD]]     30s by default; only the runs whose command contains WORD
# The last line is `N passed, N failed`.
set -u
duration=${1:-30s} word=${2:-}
. "$(dirname "${BASH_SOURCE[0]}")/verdicts.sh"

through() { # EXIT-CODE PATTERN PROTOCOL OPTION...
    expect "$1" "$2" verify --through "${@:3}" --duration "$duration" --work "$work/$((passed + failed))"
}

true_card() { # PROTOCOL OPTION...
    through 0 '^valid: .* promised requests were served' "$@"
}

true_card sql
true_card sql --consistency 'bounded(1h)'
true_card sql --consistency read_your_writes
true_card sql --replication quorum
true_card sql --replication multi_primary
true_card sql --nodes 5 --regions 2 --placement region=us --replicas 2
true_card cql
true_card dynamodb
true_card dynamodb --replication quorum
true_card etcd
through 0 '^valid: ' sql --workload list-append --faults pause,partition
through 0 '^valid: ' sql --workload bank --isolation serializable --faults pause,partition
through 1 '^violated: linearizability' cql --claim linearizable --faults partition
through 1 '^violated: availability' etcd --claim available --faults partition
through 1 '^violated: serializable' sql --workload list-append --claim serializable --faults none
summarize
