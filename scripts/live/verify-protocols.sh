#!/usr/bin/env bash
# `capstan verify` with all faults on Paxos, primary-backup, multi-primary and PBFT tables. Each run must be valid at the
# table's level. Where there is a stronger level, the same history must violate it. Then the tour of all protocols.
#   scripts/live/verify-protocols.sh [DURATION [WORD]]     60s by default; only the runs whose command contains WORD
# The last line is `N passed, N failed`.
set -u
duration=${1:-60s} word=${2:-}
. "$(dirname "${BASH_SOURCE[0]}")/verdicts.sh"

linearizable() { # POLICY
    expect 0 '^valid: ' verify --table-policy "$1" --faults all --duration "$duration" --work "$work/$1"
}

only_causal() { # POLICY
    expect 1 $'^violated: linearizability\nown level, causal, the run is valid' \
        verify --table-policy "$1" --faults all --duration "$duration" --work "$work/$1" --claim linearizable
}

linearizable replication=paxos
linearizable replication=primary_backup,ack=sync
only_causal replication=primary_backup,ack=async
only_causal replication=multi_primary,conflict=lww,consistency=causal
linearizable replication=pbft
expect 0 'is back' tour --all
summarize
