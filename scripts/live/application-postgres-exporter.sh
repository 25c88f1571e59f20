#!/usr/bin/env bash
# Prometheus's PostgreSQL exporter scrapes without an error, and its figures follow what sessions do.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_debian prometheus-postgres-exporter
begin_database
run_sql -c 'create table tides (id int primary key, height int)' -c 'insert into tides select generate_series(1, 6)' \
    -c 'insert into tides values (7)' -c 'update tides set height = 3 where id = 1' -c 'delete from tides where id > 5' \
    -c 'begin' -c 'rollback'
port=$(free_port)
DATA_SOURCE_NAME="$url?sslmode=disable" serve "$installed/usr/bin/prometheus-postgres-exporter" --web.listen-address="127.0.0.1:$port"
await_page "http://127.0.0.1:$port/"
curl -fs -m 120 -o metrics "http://127.0.0.1:$port/metrics"
! grep -i 'level=error' "$work/server.log" || fail "the exporter has logged errors"
own="\{.*datname=\"$database\".*\}"
for line in 'pg_up 1' 'pg_exporter_last_scrape_error 0' 'pg_settings_max_connections.* [1-9][0-9]+' \
    "pg_stat_database_"{"tup_inserted$own 7","tup_updated$own 1","tup_deleted$own 2","xact_rollback$own 1"} \
    {pg_stat_database_xact_commit,pg_stat_database_numbackends,pg_stat_activity_count}"$own [1-9][0-9]*" \
    {pg_locks_count,pg_database_size_bytes}"$own [0-9].*"; do
    grep -qEx "$line" metrics || fail "no metric $line: $(grep "^${line%%[ .\\]*}" metrics)"
done
expect 'select sum(size) > 0, max(modification) >= pg_postmaster_start_time() from pg_ls_waldir()' 't|t'
