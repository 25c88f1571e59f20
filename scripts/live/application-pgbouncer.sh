#!/usr/bin/env bash
# pgbench runs through PgBouncer, whose three server connections serve eight clients by transaction.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_debian pgbouncer libevent-2.1-7 libc-ares2
begin_database
port=$(free_port)
mkdir bouncer && cp -r "$installed/usr" bouncer
printf '%s\n' '[databases]' "pooled = host=$sql_host port=$sql_port dbname=$database user=capstan" '[pgbouncer]' \
    listen_addr=127.0.0.1 "listen_port=$port" unix_socket_dir= auth_type=any pool_mode=transaction default_pool_size=3 >bouncer/ini
give_to_nobody bouncer
LD_LIBRARY_PATH=$(echo "$work"/bouncer/usr/lib/*-linux-gnu) serve "${unprivileged[@]}" bouncer/usr/sbin/pgbouncer bouncer/ini
for _ in $(seq 100); do listens "$port" || sleep 0.1; done
pooled=postgresql://capstan@127.0.0.1:$port/pooled
quietly pgbench -i "$pooled"
quietly pgbench -c 8 -t 20 --max-tries 100 "$pooled"
expect 'select count(*), sum(delta) = (select sum(bbalance) from pgbench_branches) from pgbench_history' '160|t'
