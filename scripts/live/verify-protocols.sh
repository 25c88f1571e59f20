#!/usr/bin/env bash
# `capstan verify` with all faults on Paxos, primary-backup, multi-primary and PBFT tables. Each run must be valid at the
# table's level. Where there is a stronger level, the same history must violate it. Then the tour of all protocols.
#   scripts/live/verify-protocols.sh [DURATION [WORD]]     60s by default; only the runs whose command contains WORD
# The last line is `N passed, N failed`.
set -u
capstan=${CAPSTAN:-$(dirname "${BASH_SOURCE[0]}")/../../capstan}
duration=${1:-60s} word=${2:-} passed=0 failed=0
work=$(mktemp -d "${TMPDIR:-/tmp}/capstan-live.XXXXXX")

# The output of the command must match each line of PATTERNS.
expect() { # EXIT-CODE PATTERNS ARGUMENT...
    [[ ${*:3} == *"$word"* ]] || return 0
    local output status=0 pattern
    echo "./capstan ${*:3}"
    output=$("$capstan" "${@:3}" 2>&1) || status=$?
    while read -r pattern; do grep -q "$pattern" <<<"$output" || status=-1; done <<<"$2"
    if [ "$status" -eq "$1" ]; then
        passed=$((passed + 1))
        grep -vE '^ *[0-9.]+ s  ' <<<"$output"
    else
        failed=$((failed + 1))
        printf '%s\nFAILED: expected the exit code %s and\n%s\n' "$output" "$1" "$2"
    fi
}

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
[ "$failed" -gt 0 ] || rm -rf "$work"
echo "$passed passed, $failed failed"
[ "$passed" -gt 0 ] && [ "$failed" -eq 0 ]
