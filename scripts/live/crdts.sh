#!/usr/bin/env bash
# Counters, sets and maps on a quorum and a multi-primary table: updates and refusals, a repeated id, a node that misses a
# removal, an increment that two separated nodes accept, grants, export and import, and a backup that is restored in place.
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

must_show() { # NODE TABLE KEY JSON
    local found
    found=$(on "$1" crdt get "$3" --table "$2" --replies all) || true
    [ "$found" = "$4" ] || fail "$3 of $2 is '$found', not $4"
}

must_refuse() { # CODE COMMAND...
    ! on 1 "${@:2}" 2>"$work/why" || fail "${*:2} was accepted"
    grep -q "$1" "$work/why" || fail "${*:2}: $(<"$work/why")"
    said "$(<"$work/why")"
}

use_certificates
begin_cluster
on 1 table create q --replication quorum --conflict crdt --shards 1
on 1 table create m --replication multi_primary --conflict crdt --shards 1
for table in q m; do on 1 crdt add ann java sql --field tags --table $table --replies all; done
on 1 crdt increment ann -2 --field n --id once --table q
on 2 crdt increment ann -2 --field n --id once --table q
must_refuse CAP-1409 crdt increment ann --table q
must_refuse CAP-1405 kv put other hello --table m

kill_node 3
on 1 crdt remove ann sql --field tags --table q
on 1 crdt remove ann sql --field tags --table m
kill_node 2
on 1 crdt increment likes 5 --id both --table m
kill_node 1
launch_node 2
start_node 3
await_node 2
on 3 crdt increment likes 5 --id both --table m
on 3 crdt increment likes 2 --table m
start_node 1
await_readiness
ann='{"n":-2,"tags":["java"]}'
must_show 3 q ann "$ann"
must_show 3 m likes 7
said "the removals and increments have merged"

on 1 kv export "$work/rows.jsonl" --table q
on 1 kv put bob "$ann" --table q
on 1 kv import "$work/rows.jsonl" --table q
on 1 backup create "$work/backups" --table q,m
on 1 crdt increment ann 7 --field n --table q
on 1 crdt delete ann --table m
on 1 backup restore "$work/backups" --replace --yes
must_show 2 q ann "$ann"
must_show 2 m ann '{"tags":["java"]}'

on 1 user create eve --no-password
"$capstan" cert create-client eve >/dev/null
must_refuse CAP-1903 crdt increment likes --table q --user eve
