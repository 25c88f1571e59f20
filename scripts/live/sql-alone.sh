#!/usr/bin/env bash
# The leader loses both other nodes just before a commit. That commit is reported as unknown, statement_timeout ends
# the wait for a majority, and a quorum table goes on. Afterwards the transaction is there completely or not at all.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"

must_print() { # EXPECTED COMMAND...
    local command commands=() output
    for command in "${@:2}"; do commands+=(-c "$command"); done
    output=$(LC_ALL=C psql -XAtq -v VERBOSITY=sqlstate "${commands[@]}" "$url" 2>&1) || true
    [ "${output#ERROR:  }" = "$1" ] || fail "${*: -1}: expected $1, got $output"
    said "${*: -1}: $1"
}

begin_cluster
query "$(sql_url 1)" "create table ledger as select g as id, 0 as n from generate_series(1, 2) g;
    create table cart (id int primary key) with (replication = quorum, conflict = lww, read_quorum = 1, write_quorum = 1)" \
    2>"$work/notices" || fail "$(cat "$work/notices")"
leader=$(leader_of sql.capstan)
url=$(sql_url "$leader")
second=$((leader % 3 + 1)) third=$(((leader + 1) % 3 + 1))

must_print 08007 begin 'update ledger set n = 1' "\\! kill -STOP ${pid[$second]} ${pid[$third]}" commit
must_print 57014 'set statement_timeout = 200' 'select * from ledger'
must_print 57P03 'select * from ledger'
must_print 7 'insert into cart values (7)' 'select * from cart'
resume_node "$second"
resume_node "$third"
await_readiness
must_print 1 'select count(distinct n) from ledger'
