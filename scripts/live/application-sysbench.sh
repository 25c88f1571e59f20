#!/usr/bin/env bash
# sysbench loads its table and runs its read-write mix.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

command -v sysbench >/dev/null || skip "sysbench is not installed (Debian: sysbench)"
begin_database
for step in prepare run; do
    quietly sysbench oltp_read_write --db-driver=pgsql --pgsql-{"host=$sql_host","port=$sql_port",user=capstan,"db=$database"} \
        --table-size=5000 --threads=4 --events=100 --time=0 "$step"
done
expect 'select count(*) from sbtest1' 5000
