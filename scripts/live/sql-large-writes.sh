#!/usr/bin/env bash
# Nodes with a heap of 1 GiB run one COPY, INSERT ... SELECT, UPDATE and DELETE of five million rows in existing tables. A reader
# and a writer work beside the UPDATE. The session's node is killed once before a commit and once just after it.
#   scripts/live/sql-large-writes.sh [ROWS [NODES [HEAP]]]     5,000,000 rows, 1 node and 1g by default
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
rows=${1:-5000000}

sql() { psql -XAt -v ON_ERROR_STOP=1 "$(sql_url 1)" "$@"; }

ticks() { awk '{ print $14 + $15 }' "/proc/${pid[1]}/stat"; }

expect() { # WANTED COMMAND...
    local started=$SECONDS ticks=$(ticks) got
    got=$("${@:2}" 2>&1 | xargs) || true
    [ "$got" = "$1" ] || fail "${*:2} gave '$got' instead of '$1'"
    said "$got, in $((SECONDS - started)) s; n1 worked for $((($(ticks) - ticks) / $(getconf CLK_TCK))) s"
}

await_a_tenth() { # PROCESS
    while sql -c "select from big where id = $((rows / 10)) for share nowait" >/dev/null 2>&1; do
        kill -0 "$1" && sleep 0.5 || fail "the statement has ended too early"
    done
}

await_no_transaction() {
    local started=$SECONDS listed
    until listed=$("$capstan" txn list --json --server "$servers") && [[ $listed != *'"rows"'* ]]; do sleep 10; done
    said "no transaction is left after $((SECONDS - started)) s"
}

restart() {
    kill_node 1
    start_node 1
    await_readiness
    said "n1 was killed, and is back"
}

copy() { seq "$rows" | awk '{ print $1 "\t0\trow number " $1 }' | sql -c 'copy big from stdin'; }

# Both ends of the table must have the same number at all times.
read_both_ends() {
    while [ ! -e "$work/stop" ]; do
        echo "select count(distinct n % 1000) from big where id in (1, $rows);"
        sleep 0.2
    done | sql -q -c '\timing on' -f - >"$work/reads" 2>&1
}

export CAPSTAN_JAVA_OPTS="-Xmx${3:-1g}"
founders=${2:-1} begin_cluster
sql -q -c 'create table big (id bigint primary key, n int not null, note text)' \
    -c 'create table other (id bigint primary key, n int not null, note text)' -c "insert into other values (0, 0, 'first')"

expect "COPY $rows" copy
expect "INSERT 0 $rows" sql -c 'insert into other select * from big'

read_both_ends &
reader=$!
expect "UPDATE $rows" sql -c 'update big set n = n + 1' &
statement=$!
await_a_tenth $statement
expect "UPDATE 1" sql -c "update other set n = 7 where id = 0"
expect "1001 UPDATE 1" sql -c 'update big set n = n + 1000 where id = 1 returning n'
wait $statement
sleep $((rows / 500000))
touch "$work/stop"
wait $reader || fail "the reader failed: $(tail -n 1 "$work/reads")"
! grep -v '^Time\|^1$' "$work/reads" || fail "the reader saw a part of the UPDATE"
said "$(grep '^Time' "$work/reads" | sort -nk2 | awk '{ ms[NR] = $2 } END { print NR " reads beside it: median " ms[int(NR / 2)] " ms, longest " ms[NR] " ms" }')"
expect "$rows|$((rows + 1000))" sql -c 'select count(*), sum(n) from big'

sql -c 'delete from big' >/dev/null 2>&1 &
await_a_tenth $!
restart
expect 1001 sql -c 'select n from big where id = 1 for update'
expect "$rows|$((rows + 1000))" sql -c 'select count(*), sum(n) from big'

expect "DELETE $rows" sql -c 'delete from other where id > 0'
restart
expect "1|7" sql -c 'select count(*), sum(n) from other'
await_no_transaction

# Heartbeats keep the writes of an idle transaction, and a feed has all of them.
small=(-q -c 'set capstan.staging_threshold = 100')
follow() { "$capstan" feed big --database capstan --cursor-file "$work/cursor" --until now --server "$servers" | wc -l; }
follow >/dev/null
expect 1000 sql "${small[@]}" -c begin -c 'update big set n = 5 where id <= 1000' -c '\! sleep 12' -c commit \
    -c 'select count(*) from big where id <= 2000 and n = 5'
expect 1000 follow

# A cancelled statement leaves nothing, and three phases are refused.
small+=(-v ON_ERROR_STOP=0 -v VERBOSITY=sqlstate)
expect "ERROR: 57014 5" sql "${small[@]}" -c 'set statement_timeout = 1000' \
    -c 'update big set n = 6 where id <= 1000 and pg_sleep(0.002) is not null' -c 'select n from big where id = 1 for update'
expect "ERROR: 0A000 5" sql "${small[@]}" -c begin -c 'update big set n = 6 where id <= 1000' -c "set local capstan.commit = '3pc'" \
    -c commit -c 'select n from big where id = 1'

# Checks and actions of a foreign key go to temporary files. The children lie in hashed shards.
sql -q -c "set client_min_messages = warning" -c 'create table parents (id int primary key)' \
    -c 'create table children (id int primary key, parent int references parents on delete cascade deferrable) with (shards = 3)'
children=(-c "set capstan.statement_memory = '256kB'" -c begin -c 'set constraints all deferred'
    -c 'insert into children select n, n from generate_series(1, 3000) n')
expect "ERROR: 23503" sql "${small[@]}" "${children[@]}" -c 'insert into parents select id from children where id < 3000' -c commit
expect "3000 10" sql "${small[@]}" "${children[@]}" -c 'insert into parents select id from children' -c commit \
    -c 'select count(*) from parents' -c 'delete from parents where id > 10' -c 'select count(*) from children'
await_no_transaction
! grep -l OutOfMemoryError "$work"/n*.log || fail "a node ran out of memory"
