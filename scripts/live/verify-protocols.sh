#!/usr/bin/env bash
# `capstan verify` with all faults on Paxos, primary-backup, multi-primary and PBFT tables. Each run must be valid at the
# table's level. Where there is a stronger level, a history must violate it. Then the tour of all protocols.
#   scripts/live/verify-protocols.sh [DURATION [WORD]]     60s by default; only the runs whose command contains WORD
# The last line is `N passed, N failed`.
set -u
duration=${1:-60s} word=${2:-}
. "$(dirname "${BASH_SOURCE[0]}")/verdicts.sh"

valid() { # POLICY
    expect 0 '^valid: ' verify --table-policy "$1" --faults all --duration "$duration" --work "$work/$1"
}

only_causal() { # POLICY FAULT-OPTION...
    expect 1 $'^violated: linearizability\nown level, causal, the run is valid' \
        verify --table-policy "$@" --duration "$duration" --work "$work/$1,claimed" --claim linearizable
}

valid replication=paxos
valid replication=primary_backup,ack=sync
valid replication=primary_backup,ack=async
# It loses writes only if a primary that has just acknowledged them is replaced, and random faults may never do that.
only_causal replication=primary_backup,ack=async --faults partition --leader-for 4s
only_causal replication=multi_primary,conflict=lww,consistency=causal --faults all
valid replication=pbft
expect 0 'is back' tour --all
summarize
