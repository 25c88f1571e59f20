#!/usr/bin/env bash
# pgbench-kills.sh on Paxos tables and on synchronous primary-backup tables.
#   scripts/live/pgbench-protocols.sh [KILLS]
# The last line is `N passed, N failed[, N skipped]`.
set -u
passed=0 failed=0 skipped=0
for policy in "replication = 'paxos'" "replication = 'primary_backup', ack = 'sync'"; do
    echo "WITH ($policy)"
    output=$("$(dirname "${BASH_SOURCE[0]}")/pgbench-kills.sh" "${1:-3}" "$policy" 2>&1)
    sed '$d' <<<"$output"
    case ${output##*$'\n'} in
        '1 passed, 0 failed') passed=$((passed + 1)) ;;
        *'1 skipped') skipped=$((skipped + 1)) ;;
        *) failed=$((failed + 1)) ;;
    esac
done
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ]
