#!/usr/bin/env bash
# Debezium's embedded engine takes a snapshot, and is then killed twice inside one large transaction. It loses no row.
#   [VERSION=3.6.4.Final] scripts/live/replication-debezium.sh [ROWS]
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
rows=${1:-150000} version=${VERSION:-3.7.1.Final}

from_maven "io.debezium:debezium-"{api,embedded,connector-postgres}":$version" org.slf4j:slf4j-{api,simple}:2.0.20
begin_database
run_sql -c 'CREATE TABLE parcels (id int PRIMARY KEY, place text, weight numeric(8, 2), seen timestamptz DEFAULT now())' \
    -c "INSERT INTO parcels VALUES (0, 'quay', 1.5)"
touch keys

start_debezium() {
    serve "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$installed/*" "$sources/DebeziumRows.java" "$sql_host" "$sql_port" "$database" "$work"
}

is_streaming() { [ -n "$(run_sql -c 'SELECT pid FROM pg_stat_replication')" ]; }

await_rows() { # COUNT
    local end=$((SECONDS + 300))
    until [ "$(sort -u keys | wc -l)" -ge "$1" ]; do
        { kill -0 "$server" 2>/dev/null && ((SECONDS < end)); } || fail "Debezium has $(sort -u keys | wc -l) of $1 rows: $(tail -n 30 server.log)"
        sleep 0.2
    done
}

start_debezium
await_rows 1
within 120 "it has taken its snapshot, and streams" is_streaming
run_sql -c "INSERT INTO parcels SELECT n, 'hold', n / 100.0 FROM generate_series(1, $rows) n"
for part in 1 2; do
    await_rows $((part * rows / 4))
    kill -9 "$server"
    (($(sort -u keys | wc -l) <= rows)) || fail "it was killed only after the transaction"
    said "killed after $(sort -u keys | wc -l) rows"
    start_debezium
done
await_rows $((rows + 1))
[ "$(sort -u keys | grep -c '^{"id":[0-9]*}$')" = $((rows + 1)) ] || fail "some keys are not whole"
said "all $((rows + 1)) rows have arrived, in $(wc -l <keys) changes"
