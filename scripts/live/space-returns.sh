#!/usr/bin/env bash
# An idle node frees the space of a truncated table, and of a dropped one although it was killed before its cleaner ran.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
command -v psql >/dev/null || skip "psql is not installed"
adjacent_ports=1
founders=1
most_seconds=90

sql() {
    psql -Xq -v ON_ERROR_STOP=1 "postgresql://capstan@127.0.0.1:$(sql_port "${native[1]}")/capstan" "$@" || fail "psql $*"
}

store_mebibytes() {
    du -sm "$work/n1/store" 2>/dev/null | cut -f1
}

await_store_below() { # MEBIBYTES
    local begun=$SECONDS
    until [ "$(store_mebibytes)" -lt "$1" ]; do
        [ $((SECONDS - begun)) -lt $most_seconds ] || fail "the store still has $(store_mebibytes) MiB"
        sleep 1
    done
    said "the store has $(store_mebibytes) MiB"
}

begin_cluster
head -c 15000000 /dev/urandom | base64 -w 100000 >"$work/rows"
for table in truncated dropped; do
    sql -c "create table $table (body text)" -c "\\copy $table from $work/rows"
done
on 1 table alter sql.capstan --version-age 1s >/dev/null
on 1 table create flushes_the_store --replicas 1 >/dev/null
sleep 5
[ "$(store_mebibytes)" -ge 38 ] || fail "the rows are not in the store's files"

sql -c 'truncate truncated'
await_store_below 30
sql -c 'drop table dropped'
kill_node 1
start_node 1
await_store_below 10
