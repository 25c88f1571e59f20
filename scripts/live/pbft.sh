#!/usr/bin/env bash
# A PBFT table on four nodes, first without certificates and then with them: keys, rows, scans and SQL work, also after the
# primary is killed. No honest node is accused, and only its owner can read a node's secret.
set -euo pipefail
. "$(dirname "$0")/cluster.sh"
unset CAPSTAN_CERTS
adjacent_ports=1

expect() { # TEXT COMMAND...
    local wanted=$1 got
    shift
    got=$("$@" 2>&1) || fail "failed: $*: $got"
    grep -q "$wanted" <<<"$got" || fail "$*: expected $wanted, got $got"
}

# With several addresses, the client itself checks the replicas' answers and keys.
on_all() {
    "$capstan" "$@" --server "$servers,127.0.0.1:${native[4]}"
}

survives_its_primary() { # VALUE
    local primary status
    primary=$(leader_of ledger)
    kill_node "$primary"
    on_all kv put bob "$1" --table ledger --deadline 60
    expect "$1" on_all kv get bob --table ledger
    status=$(on_all status 2>&1) || true
    grep -q ledger <<<"$status" || fail "status does not list the table: $status"
    ! grep -E 'caught lying|may be the liar' <<<"$status" || fail "an honest node is accused"
    said "the table works without its primary n$primary"
}

begin_cluster
add_node 4
on 1 table create ledger --replication pbft --replicas 4 --shards 2
on_all kv put ann 10 --table ledger
on 2 kv put bob 20 --table ledger
expect 10 on_all kv get ann --table ledger
expect 20 on 4 kv get bob --table ledger --consistency eventual
expect bob on_all kv scan --table ledger
expect pears "$capstan" sql "$(sql_url 1)" -c "create table notes (id int primary key, body text) with (replication = 'pbft', shards = 1)" \
    -c "insert into notes values (1, 'apples')" -c "update notes set body = 'pears' where id = 1" -c "select body from notes where id = 1"
[ "$(stat -c %a "$work"/n?/log/node-key.* | sort -u)" = 600 ] || fail "others can read a node's secret"
said "rows, scans and SQL work"
survives_its_primary 30

end_nodes
use_certificates
for n in 1 2 3 4; do launch_node "$n"; done
for n in 1 2 3 4; do await_node "$n"; done
await_readiness
expect pears "$capstan" sql "$(sql_url 2 | sed s/capstan@/root@/)" -c "select body from notes where id = 1"
export CAPSTAN_PASSWORD=secret-$RANDOM-$RANDOM
CAPSTAN_NEW_PASSWORD=$CAPSTAN_PASSWORD on 1 user create ann
on 1 grant read --table ledger --to ann
expect 30 on_all kv get bob --table ledger --user ann
! on_all kv put bob 0 --table ledger --user ann 2>"$work/refused" || fail "a reader could write"
expect 'lacks the privilege write' cat "$work/refused"
expect bob on_all kv scan --table ledger
unset CAPSTAN_PASSWORD
said "with certificates, grants hold"
survives_its_primary 40
! grep -l capstan.lie.seen "$work"/n?.log || fail "an honest node is accused"
