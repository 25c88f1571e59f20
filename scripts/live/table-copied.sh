#!/usr/bin/env bash
# A table changes from Raft to quorum replication and back while a client writes through one handle. Then a copy is
# paused and cancelled, and another one waits for a killed node. No acknowledged write may be lost. It prints the
# writers' longest pause in each phase. At last a table is saved across its switch, and dropped during a copy.
#   scripts/live/table-copied.sh
# The last line is `N passed, N failed`.
set -u
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/jdk25.sh"
. "$root/scripts/build.sh"
require_jdk25

report() { # PHASE
    touch "$work/report"
    while [ -e "$work/report" ] && kill -0 "$writers" 2>/dev/null; do sleep 0.05; done
    sleep 0.1
    kill -0 "$writers" 2>/dev/null || fail "$(<"$work/writers")"
    said "$1: $(tail -n 1 "$work/writers")"
}

alter() { # TABLE OPTION...
    on 1 table alter "$@" >"$work/alter" 2>&1 || fail "$1 was not altered: $(<"$work/alter")"
    said "$(grep '^altered' "$work/alter")"
}

must_refuse() { # WORDS COMMAND...
    local words=$1
    shift
    ! on 1 "$@" >"$work/refused" 2>&1 && grep -q "$words" "$work/refused" || fail "not refused: $*: $(<"$work/refused")"
    said "$(head -n 1 "$work/refused")"
}

# Starts the command, and sets `job` once it has named that.
begin_alter() { # TABLE OPTION...
    : >"$work/alter"
    on 1 table alter "$@" >"$work/alter" 2>&1 &
    altering=$!
    background+=" $altering"
    job=
    while [ -z "$job" ] && kill -0 "$altering" 2>/dev/null; do
        sleep 0.02
        job=$(sed -n 's/^job \([0-9]*\):.*/\1/p' "$work/alter" | head -n 1)
    done
    [ -n "$job" ] || fail "no job: $(<"$work/alter")"
}

user_shards() {
    on 1 shard list --json | grep -vc '"table":"\(system\|sql\.[a-z]*\)"'
}

begin_cluster
classpath=$(<"$(current_build)/classpath"):$work/classes
"$JDK25/bin/javac" -proc:none -cp "$classpath" -d "$work/classes" "$root/scripts/live/clients/CopiedTableClient.java" || fail "no client"
on 1 table create orders --shards 4 >/dev/null || fail "no table"
make_rows 10000 "$work/rows"
cut -f 1 "$work/rows" >"$work/acked"
on 1 kv import "$work/rows" --table orders >/dev/null || fail "no rows"
on 1 kv put expiring value --ttl 1h --table orders >/dev/null || fail "no row with an expiry"
expiry=$(on 1 kv get expiring --table orders --json | grep -o '"expir[a-z_A-Z]*":"[^"]*"') || fail "the row shows no expiry"
# shellcheck disable=SC2086
"$JDK25/bin/java" -XX:TieredStopAtLevel=1 -cp "$classpath" CopiedTableClient "$work" orders ${servers//,/ } >"$work/writers" 2>&1 &
writers=$!
background+=" $writers"
sleep 5
report "start"
on 1 table alter orders --replication quorum --conflict lww --dry-run || fail "no dry run"
report "no copy"

alter orders --replication quorum --conflict lww
report "raft to quorum"
alter orders --replication raft
report "quorum to raft"

# One row in each request makes this copy slow.
begin_alter orders --replication quorum --conflict lww --conditional on
on 1 job pause "$job" || fail "job $job was not paused"
[ "$(on 1 table list | grep -c orders)" = 1 ] || fail "the half-filled table is listed"
on 1 shard list >/dev/null && on 1 status >/dev/null || fail "the cluster cannot be shown during a copy"
must_refuse "is being copied" table alter orders --version-age 1h
on 1 backup create "$work/paused" >"$work/backup" 2>&1 || fail "no backup during a copy: $(<"$work/backup")"
on 1 job cancel "$job" || fail "job $job was not cancelled"
! wait "$altering" && grep 'was cancelled' "$work/alter" || fail "the command did not end: $(<"$work/alter")"
[ "$(user_shards)" = 4 ] || fail "the half-filled table is left"
report "cancelled"

begin_alter orders --replication multi_primary --conflict lww --partitioning range --consistency read_your_writes
kill_node 3
until grep -q n3 "$work/alter" || ! kill -0 "$altering" 2>/dev/null; do sleep 0.2; done
said "$(tail -n 1 "$work/alter")"
start_node 3 || fail "n3 does not start"
wait "$altering" || fail "the copy did not survive the crash: $(<"$work/alter")"
report "a node killed"
alter orders --replication raft --consistency linearizable
report "multi-primary to raft"

touch "$work/enough"
wait "$writers" || fail "$(<"$work/writers")"
said "$(tail -n 1 "$work/writers")"
compare orders "$work/rows" "$work/acked" || fail "orders has lost rows"
on 1 kv get expiring --table orders --json | grep -qF "$expiry" || fail "a row has lost its expiry"

on 1 backup create "$work/switched" --table orders --rate 500 >"$work/backup" 2>&1 &
saving=$!
background+=" $saving"
alter orders --partitioning hash --shards 2
wait "$saving" || fail "the backup did not survive the switch: $(<"$work/backup")"
said "$(grep replaced "$work/backup" || echo 'the backup did not meet the switch')"

begin_alter orders --replication quorum --conflict lww --conditional on
on 1 table drop orders >/dev/null || fail "the table was not dropped"
! wait "$altering" || fail "a dropped table was altered: $(<"$work/alter")"
said "$(tail -n 1 "$work/alter")"
[ "$(user_shards)" = 0 ] || fail "the copy of a dropped table is left"
for backup in paused switched; do
    on 1 backup restore "$work/$backup" --table orders >"$work/backup" 2>&1 || fail "$(<"$work/backup")"
    compare orders "$work/rows" "$work/acked" || fail "the backup $backup lacks rows"
    on 1 table drop orders >/dev/null
done

on 1 table create baskets --replication quorum --conflict siblings --shards 1 >/dev/null
must_refuse "drop its siblings" table alter baskets --replication raft
on 1 sql -c 'create table t as select generate_series(1, 5000) n' >/dev/null || fail "no SQL table"
must_refuse "drop SQL's transactions" table alter sql.capstan --replication quorum --conflict lww
alter sql.capstan --replication paxos
on 1 sql -c 'insert into t values (0)' -c 'select count(*) from t' | grep -q 5001 || fail "the SQL table has lost rows"
