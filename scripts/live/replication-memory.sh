#!/usr/bin/env bash
# Nodes with heaps of 512 MiB stream a transaction of a million rows, and one that changes a unique column in a fifth of them, to
# readers that stop reading. One is disconnected by wal_sender_timeout. The other has no timeout, and later gets every row.
#   [founders=1] scripts/live/replication-memory.sh [ROWS]
export CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:-} -Xmx512m"
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
rows=${1:-1000000}

pg_recvlogical --version >/dev/null 2>&1 || skip "pg_recvlogical is not installed (Debian: postgresql)"
begin_cluster
url=$(sql_url 1)
cd "$work"
run_sql -c 'CREATE TABLE parcels (id int PRIMARY KEY, code int UNIQUE, place text)' -c "INSERT INTO parcels VALUES (0, 0, 'quay')" \
    -c 'CREATE PUBLICATION harbour FOR ALL TABLES'

metric() { curl -fs "127.0.0.1:$(admin_port "${native[1]}")/metrics" | awk -v name="$1" '$1 == name { printf "%d\n", $2 / 1048576 }'; }
answers() { [ "$(run_sql -c "$1")" = "$2" ]; }
is_active() { answers "SELECT active FROM pg_replication_slots WHERE slot_name = '$1'" "$2"; }
has_rows() { [ "$(grep -ac "$2" "$1")" -ge "$3" ]; }

start_reader() { # SLOT TIMEOUT
    quietly run_sql -c "SELECT pg_create_logical_replication_slot('$1', 'pgoutput')"
    serve env PGOPTIONS="-c wal_sender_timeout=$2" pg_recvlogical -d "$url" -S "$1" --start -n -s 1 -F 0 -f "$1" \
        -o proto_version=1 -o publication_names=harbour
    within 60 "the reader of $1 streams" is_active "$1" t
}

start_reader patient 0
patient=$server
start_reader brief 20s
brief=$server
while sleep 1; do metric capstan_memory_budget_used_bytes >>used || true; done &
background+=" $!"
disown

kill -STOP "$patient"
run_sql -c "INSERT INTO parcels SELECT n, n, 'hold ' || repeat('x', 100) FROM generate_series(1, $rows) n"
said "$rows rows are inserted"
within 900 "the reader of brief gets rows" has_rows brief hold 1
kill -STOP "$brief"
! has_rows brief hold "$rows" || fail "it was stopped only after the transaction"
within 50 "it has stopped reading, and is disconnected" is_active brief f
run_sql -c "UPDATE parcels SET code = -code, place = 'deck' WHERE id BETWEEN 1 AND $((rows / 5))"
is_active patient t || fail "the reader without a timeout was disconnected"
said "the reader of patient still stands; SQL holds $(metric capstan_sql_memory_bytes) MiB"

kill -CONT "$patient"
within 900 "it has got the updates" has_rows patient deck $((rows / 5))
[ "$(grep -ac hold patient) $(grep -ac deck patient)" = "$rows $((rows / 5))" ] || fail "it has other numbers of rows"
for n in "${!pid[@]}"; do kill -0 "${pid[$n]}" && ! grep OutOfMemory "n$n.log" || fail "n$n has run out of memory"; done
most=$(sort -n used | tail -n 1) limit=$(metric capstan_memory_budget_limit_bytes)
((most <= limit)) || fail "n1 has used $most MiB of a budget of $limit"
said "n1 has used at most $most MiB of its budget of $limit"
