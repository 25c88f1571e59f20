#!/usr/bin/env bash
# In a secure cluster, sessions on one node are found and ended from another, and only by those who may. Killed clients
# lose their locks. Stored settings survive a backup and a rename, vanish with their role, and need no majority.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
command -v psql >/dev/null || skip "psql is not installed"
export PGPASSWORD=secret-$RANDOM-$RANDOM LC_ALL=C

url() { # NODE USER
    local login="user=$2"
    [ "$2" != root ] || login+="&sslcert=$CAPSTAN_CERTS/client.root.crt&sslkey=$CAPSTAN_CERTS/client.root.key"
    echo "$(sql_url "$1")?sslmode=verify-full&sslrootcert=$CAPSTAN_CERTS/ca.crt&dbname=${database:-capstan}&$login"
}

sql() { # NODE USER STATEMENT
    psql -XAtq -v VERBOSITY=terse "$(url "$1" "$2")" -c "$3" 2>&1
}

becomes() { # PATTERN COMMAND...
    local output until=$((SECONDS + 60))
    # shellcheck disable=SC2053
    until output=$("${@:2}") || true; [[ $output == $1 ]]; do
        [ "$SECONDS" -lt "$until" ] ||
            fail "${*:2}: expected $1, got $output; the clients were told: $(grep -s . "$work"/*.told)"
        sleep 0.2
    done
    said "${*: -1}: ${output//$'\n'/ }"
}

# Starts a client named NAME that sends the lines and stays connected. Its process is $client.
open() { # NAME NODE USER LINE...
    mkfifo "$work/$1.in"
    PGAPPNAME=$1 psql -XAtq -v VERBOSITY=verbose "$(url "$2" "$3")" <>"$work/$1.in" >"$work/$1.told" 2>&1 &
    client=$!
    background+=" $client"
    disown
    printf '%s\n' "${@:4}" >"$work/$1.in"
}

about() { # NAME COLUMNS [USER]
    sql 1 "${3:-root}" "select $2 from pg_stat_activity where application_name = '$1'"
}

use_certificates
begin_cluster
sql 1 root "create table stock (id int primary key, note text); insert into stock values (1), (2)"
for user in ann bob; do
    sql 1 root "create user $user password '$PGPASSWORD'; grant all on stock to $user"
    for n in 1 2 3; do becomes off sql "$n" "$user" 'show is_superuser' >/dev/null; done
done

open lunch 2 ann "begin; update stock set note = 'mine' where id = 1;"
becomes 'n2|idle in transaction|update*' about lunch 'node, state, query'
open waiter 3 bob 'delete from stock where id = 1;'
becomes "n3|Lock|{$(about lunch pid)}" about waiter 'node, wait_event_type, pg_blocking_pids(pid)'
becomes 'stock|ExclusiveLock' sql 1 root 'select relation::regclass, mode from pg_locks where not granted'
becomes 'ann||<insufficient privilege>' about lunch 'usename, state, query' bob
becomes '*belongs to another user*' about lunch 'pg_terminate_backend(pid)' bob
becomes t about waiter 'pg_cancel_backend(pid)' bob
becomes '*57014*' cat "$work/waiter.told"
becomes t about lunch 'pg_terminate_backend(pid, 30000)'
echo 'commit;' >"$work/lunch.in"
becomes '*57P01*' cat "$work/lunch.told"
for n in 1 2; do becomes '*"root"*' grep 'done: terminate session' "$work/n$n/audit.log"; done

open holder 1 root 'begin; delete from stock where id = 2;'
holder=$client
becomes 'idle in transaction|delete*' about holder 'state, query'
seq 2 2000000 | sed 's/$/,text/' >"$work/rows.csv"
count=0
for statement in 'select pg_sleep(600);' 'select count(*) from generate_series(1, 1e12::int8);' \
    'delete from stock where id = 2;' "\\copy stock from '$work/rows.csv' csv"; do
    name=killed$((count += 1))
    open "$name" 2 ann "begin; update stock set note = 'mine' where id = 1;" "$statement"
    becomes 'active|t' about "$name" "state, now() - query_start > '1s' and query !~ '^(begin|update)'"
    kill -9 "$client"
    becomes 1 sql 3 bob "set lock_timeout = '5s'; select id from stock where id = 1 for update"
done
kill -9 "$holder"

open migration 2 root 'begin; lock stock;'
becomes AccessExclusiveLock sql 1 bob "select mode from pg_locks where relation = 'stock'::regclass"
open writer 3 bob 'insert into stock values (3);'
becomes "relation|{$(about migration pid)}" about writer 'wait_event, pg_blocking_pids(pid)'
becomes t about migration 'pg_terminate_backend(pid)'
becomes 3 sql 1 bob 'select max(id) from stock'

sql 1 root 'create database shop'
sql 1 root "alter database shop set lock_timeout = '1s'; alter role ann in database shop set work_mem = '2MB'"
sql 2 ann "alter role ann set statement_timeout = '3min'"
becomes '*permission denied*' sql 2 ann 'alter role bob set jit = on'
becomes '*must be owner*' sql 2 ann 'alter database shop set jit = on'
settings() {
    database=${2:-shop} sql "$1" ann "select current_setting('lock_timeout'), current_setting('work_mem'), current_setting('statement_timeout')"
}
becomes '1s|2MB|3min' settings 3
on 1 backup create "$work/backups" >/dev/null
on 1 user drop ann
becomes 1 sql 1 root 'select count(*) from pg_db_role_setting'
sql 1 root 'drop database shop'
on 1 backup restore "$work/backups" --users >/dev/null
becomes '0|4MB|0' settings 3 capstan
on 1 backup restore "$work/backups" --replace >/dev/null
becomes '1s|2MB|3min' settings 3
sql 1 root "alter database shop set lock_timeout = '2s'"
becomes '2s|2MB|3min' settings 3
on 1 backup restore "$work/backups" --table sql.shop --rename sql.shop=sql.copy >/dev/null
sql 1 root 'alter database shop rename to old'
sql 1 root 'alter database copy rename to shop'
becomes '1s|2MB|3min' settings 3
becomes '2s|2MB|3min' settings 3 old

pause_node 3
becomes 'WARNING:  node n3 does not answer*' sql 1 root 'select count(*) from pg_stat_activity'
kill_node 2
database=shop becomes 1s sql 1 ann 'show lock_timeout'
database=shop becomes 3min sql 1 ann 'show statement_timeout'
