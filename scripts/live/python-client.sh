#!/usr/bin/env bash
# Uses three nodes through psycopg2, and goes on with the same URL after the first node was killed.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

for python in python3 /usr/bin/python3 ''; do
    [ -n "$python" ] || skip "psycopg2 is not installed (Debian: python3-psycopg2)"
    if "$python" -c 'import psycopg2' 2>/dev/null; then break; fi
done
begin_cluster
url=$(sql_url 1 2 3)
"$python" "$root/scripts/live/clients/orders.py" "$url"
kill_node 1
said "killed n1"
"$python" "$root/scripts/live/clients/orders.py" "$url"
