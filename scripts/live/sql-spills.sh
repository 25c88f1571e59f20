#!/usr/bin/env bash
# A node with a heap of 1 GiB sorts, groups and joins 2 GB of rows. It prints how much longer that takes than a tenth of them,
# which should be at most 15 times. A kill leaves no temporary file, and a full disk fails only the statement (that part needs root).
#   scripts/live/sql-spills.sh [ROWS]     2,000,000 by default, of 1,000 bytes each
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
rows=${1:-2000000}

# Each number from 1 to $1 once, out of order.
many() {
    echo "(select g::bigint * 7919 % $1 + 1 n, lpad((g::bigint * 7919 % $1 + 1)::text, 1000, '.') pad from generate_series(1, $1) g offset 0)"
}

# Each of them must give the number of rows.
sorts() { echo "select count(*) from (select n, pad, row_number() over (order by n) r from $(many "$1") t) s where r = n and length(pad) = 1000"; }
groups() { echo "select count(*) from (select pad, sum(n) s from $(many "$1") t group by pad) g where ltrim(right(pad, 9), '.') = s::text"; }
joins() { echo "select count(*) from $(many "$1") a join $(many "$1") b on a.n = b.n where a.pad >= b.pad"; }

millis() { # STATEMENT ROWS
    local started=${EPOCHREALTIME/./} counted
    counted=$(query "$url" "$("$1" "$2")")
    [ "$counted" = "$2" ] || fail "$1 of $2 rows gave $counted" >&2
    echo $(((${EPOCHREALTIME/./} - started) / 1000))
}

has_temporary_file() {
    ls -l "/proc/${pid[1]}/fd" | grep -c 'sql-.*\.tmp' >/dev/null
}

export CAPSTAN_JAVA_OPTS=-Xmx1g
founders=1 begin_cluster
url=$(sql_url 1)
for statement in sorts groups joins; do
    millis "$statement" $((rows / 10)) >/dev/null # for the compiler
    few=$(millis "$statement" $((rows / 10)))
    all=$(millis "$statement" "$rows")
    said "$statement: a tenth in $few ms, all in $all ms: $(awk "BEGIN { printf \"%.1f\", $all / $few }") times"
done
! has_temporary_file || fail "a temporary file is still open"

query "$url" "$(sorts "$rows")" >/dev/null 2>&1 &
until has_temporary_file; do kill -0 $! && sleep 0.05 || fail "the sort did not spill"; done
kill_node 1
[ -z "$(find "$work/n1" -name '*.tmp')" ] || fail "the killed node has left a temporary file"
said "a killed node leaves no temporary file"

rm -rf "$work/n1" && mkdir "$work/n1"
mount -t tmpfs -o size=600m tmpfs "$work/n1" 2>/dev/null || { said "not root: the full disk is left out"; exit; }
servers=''
founders=1 begin_cluster
url=$(sql_url 1)
psql -XAtq -v VERBOSITY=sqlstate -c 'create table t (n int)' -c "$(sorts 1000000)" -c 'insert into t values (7) returning n' \
    -c "$(sorts 100000)" "$url" >"$work/answers" 2>&1
[ "$(xargs <"$work/answers")" = 'ERROR: 53100 7 100000' ] || fail "on a full disk: $(<"$work/answers")"
said "a full disk fails only its statement"
