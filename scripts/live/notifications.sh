#!/usr/bin/env bash
# Sessions on three nodes send and listen while the database splits and its leader is killed. The listeners on the other
# nodes get one notification for each committed row, in the order of the commits, and no row of a notification remains.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
command -v python3 >/dev/null || skip "python3 is not installed"
command -v psql >/dev/null || skip "psql is not installed"

address() {
    sed -n 's/^ready .* sql=//p' "$work/n$1.out"
}

begin_cluster
psql -XAtq "$(sql_url 1)" -c 'select 1' >/dev/null
coproc CLIENTS { exec python3 "$root/scripts/live/clients/notifications.py" 20 "$(address 1)" "$(address 2)" "$(address 3)"; }
background+=" $CLIENTS_PID"
read -r _ <&"${CLIENTS[0]}" || fail "the clients did not start"

psql -XAtq "$(sql_url 1)" -c "alter table sent split at values ('s2'), ('s4')" >/dev/null
leader=$(leader_of sql.capstan)
survivor=$((leader % 3 + 1))
kill_node "$leader"
said "split the database, and killed n$leader, the leader of its first shard"

address "$survivor" >&"${CLIENTS[1]}"
read -r result <&"${CLIENTS[0]}" || fail "the clients have failed"
said "$result"

on "$survivor" kv export --table sql.capstan "$work/rows.jsonl" >/dev/null
[ "$(wc -l <"$work/rows.jsonl")" -lt $((${result%% *} + 30)) ] || fail "notifications have left rows"
! grep -q 'internal error' "$work"/n?.log || fail "$(grep -A 5 -m 1 'internal error' "$work"/n?.log)"
said "the database has no rows of notifications"
