#!/usr/bin/env bash
# Types the README's SQL into psql. Then pg_dump, a backup and the way back to Raft must each keep a bounded counter,
# a foreign key and a unique key of an available table.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
begin_cluster --faults-allowed
url=$(sql_url 1)
export CAPSTAN_SERVER=$servers

awk '/^```$/ && inside { exit } inside; /^```sql/ { inside = 1 }' "$root/README.md" |
    sed "s|\./capstan\(.*\)|$capstan\1 >/dev/null 2>\&1|; s|7433|$(sql_port "${native[2]}")|" >"$work/readme.sql"
results=$(psql -XqAt -v VERBOSITY=sqlstate "$url" <"$work/readme.sql" 2>&1 | grep -v '^NOTICE\|^WARNING' | sed 's/^ERROR: *//' | xargs)
promised=$(sed -n 's/.* -- \(error \)\?\([^ ]*\): .*/\2/p' "$work/readme.sql" | xargs)
[ -n "$promised" ] && [ "$results" = "$promised" ] || fail "the README gives '$results' instead of '$promised'"
said "the README gives $results"

refuses() { # STATE SQL
    [ "$(run_sql -v VERBOSITY=sqlstate -c "$2" 2>&1)" = "ERROR:  $1" ] || fail "no $1 in ${url##*/}: $2: $(run_sql -c "$2" 2>&1)"
}

keeps_constraints() {
    refuses 23505 "insert into stock values ('sail', 1, 'A')"
    refuses 23503 "insert into stock values ('mast', 1, 'B')"
    refuses 23503 "delete from items"
    refuses 23514 "update stock set pieces = pieces - 2"
    expect "update stock set pieces = pieces - 1 returning pieces" 0
    said "$1 keeps the constraints"
}

quietly run_sql -c "alter table stock add code text unique" -c "update stock set code = 'A'" -c "insert into items values ('sail')"
pg_dump "$url" -f "$work/dump.sql"
quietly "$capstan" backup create "$work/backup"
quietly run_sql -c "alter table stock set (replication = 'raft')" -c "create database loaded"
keeps_constraints "the way back to Raft"

url=${url%/*}/loaded
quietly run_sql -f "$work/dump.sql"
expect "select sum(amount) from capstan_shares('stock') where state = 'free'" 1
keeps_constraints "pg_dump"

url=${url%/*}/restored
quietly "$capstan" backup restore "$work/backup" --table sql.capstan --rename sql.capstan=sql.restored
refuses 57P03 "update stock set pieces = pieces - 1"
within 120 "the cleaner has checked the keys" run_sql -c "insert into stock values ('anchor', 1, 'A') on conflict do nothing"
expect "select capstan_recount('stock')" 1
keeps_constraints "a backup"
