#!/usr/bin/env bash
# Restores a SQL database in place on a secure node: against the cleaner, with a killed restore, and under writers.
# Then it rebuilds the indexes under writers, and swaps in a copy.
#   scripts/live/restore-in-place.sh [ROWS]     100,000 by default
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
rows=${1:-100000}

sql() { # DATABASE STATEMENTS
    "$capstan" sql "postgresql://root@$address/$1" --csv -c "$2"
}

must_have() { # DATABASE ROWS
    local report
    [ "$(sql "$1" 'select count(*) from big' | tail -n 1)" = "$2" ] || fail "$1 does not have $2 rows"
    report=$("$capstan" sql check "postgresql://root@$address/$1") || fail "$report"
    said "$report"
}

# Inserts rows until a statement fails; the file lists those that were acknowledged.
start_writer() { # FIRST_ID
    seq "$1" $(($1 + 99999)) | sed 's/.*/insert into big values (&, &, 0) returning id;/' |
        "$capstan" sql "postgresql://root@$address/shop" --json >"$work/acked" 2>"$work/writer" &
    writer=$!
    background+=" $writer"
    until [ -s "$work/acked" ]; do kill -0 $writer && sleep 0.1 || fail "the writer ended: $(cat "$work/writer")"; done
}

use_certificates
founders=1 begin_cluster
address=$(sed -n 's/^ready .* sql=//p' "$work/n1.out")
sql postgres 'create database shop'
sql shop "begin; create table big (id int primary key, code int unique, tag int); create index on big (tag);
    insert into big select g, g, g from generate_series(1, $rows) g; commit"
on 1 backup create "$work/backups" --table sql.shop

sql shop 'drop table big'
sql shop vacuum &
on 1 backup restore "$work/backups" --replace --yes
wait $! || fail "the cleaner failed"
must_have shop "$rows"

sql shop 'delete from big where id <= 1000'
start_writer 1000000
"$capstan" backup restore "$work/backups" --replace --yes --rate 10 --server "$servers" >"$work/undo" &
restore=$!
background+=" $restore"
! wait $writer || fail "the writer was not stopped"
said "the writer got: $(head -n 1 "$work/writer")"
until [ -s "$work/undo" ]; do kill -0 $restore && sleep 0.1 || fail "the restore ended"; done
sleep 2
kill -9 $restore
! sql shop 'table big' 2>"$work/refusal" || fail "a half restored database answers"
grep -q 'being restored' "$work/refusal" || fail "$(cat "$work/refusal")"
on 1 backup restore "$work/backups" --replace --yes
must_have shop "$rows"
on 1 table restore sql.shop --yes --at "$(sed 's/.* --at //' "$work/undo")"
kept=$((rows - 1000 + $(wc -l <"$work/acked")))
must_have shop $kept

sql shop 'create role ann login; set capstan.grant_by_name = on; grant select on big to ann'
"$capstan" cert create-client ann >/dev/null
start_writer 2000000
sql shop 'reindex database'
kill $writer || fail "the writer failed: $(cat "$work/writer")"
"$capstan" sql check "postgresql://root@$address" || fail "REINDEX has left problems"

on 1 backup restore "$work/backups" --rename sql.shop=sql.copy
! "$capstan" sql "postgresql://ann@$address/postgres" -c 'alter database shop rename to mine' || fail "ann may rename"
sql postgres 'alter database shop rename to shop_old; alter database copy rename to shop'
kill_node 1
start_node 1
must_have shop "$rows"
"$capstan" sql check "postgresql://ann@$address/shop" || fail "the grant has not stayed with the name"
! "$capstan" sql check "postgresql://ann@$address/shop_old" || fail "ann reads the old database"
