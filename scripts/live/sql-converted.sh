#!/usr/bin/env bash
# Converts a SQL table of ROWS rows (100,000) to multi-primary and back while pgbench counts in it through two nodes, and
# prints the longest wait of a writer. Then it kills the node of a conversion. No increment is lost or counted twice.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
command -v pgbench >/dev/null || skip "pgbench is not installed"
rows=${ROWS:-100000}

sql() { psql -X -q -A -t -v ON_ERROR_STOP=1 "$(sql_url "$1")" -c "$2"; }

count_through() { # NODE
    until [ -e "$work/stop" ]; do
        pgbench -n -T 3 -R 40 -f "$work/like.sql" -l --log-prefix="$work/likes" "$(sql_url "$1")" >>"$work/pgbench" 2>&1
    done
}

convert() { # OPTIONS
    sql 1 "alter table posts set ($1)" 2>"$work/notices" || fail "$(cat "$work/notices")"
    grep converting "$work/notices" || true
    said "converted to $1"
}

begin_cluster
sql 1 "create table posts (id int primary key, author int, likes bigint, body text); create index on posts (author);
    insert into posts select n, n % 1000, 0, repeat('x', 100) from generate_series(1, $rows) n"
said "loaded $rows rows"
printf '%s\n' "\\set id random(1, $rows)" 'update posts set likes = likes + 1 where id = :id' >"$work/like.sql"
writers=
for n in 2 3; do
    count_through $n &
    writers+=" $!" background+=" $!"
done
convert "replication = 'multi_primary', counters = 'likes'"
convert "replication = 'raft'"
touch "$work/stop"
for writer in $writers; do wait "$writer" || fail "$(grep error "$work/pgbench")"; done
! grep -q failed "$work"/likes.* || fail "a writer has got a conflict"
likes=$(cat "$work"/likes.* | wc -l)
said "$likes increments; the slowest took $(awk '$3 - $7 > most { most = $3 - $7 } END { print int(most / 1000) }' "$work"/likes.*) ms"

sql 1 "alter table posts set (replication = 'quorum')" 2>/dev/null &
converter=$!
until [ "$(sql 2 'select blocks_done > 0 from pg_stat_progress_create_index')" = t ] || ! kill -0 $converter; do sleep 0.1; done
kill_node 1
found=$(sql 2 "select count(*), sum(likes) from posts")
[ "$found" = "$rows|$likes" ] || fail "$found instead of $rows|$likes"
[ -z "$(sql 3 'check table posts')" ] || fail "the table is damaged"
