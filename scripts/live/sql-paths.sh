#!/usr/bin/env bash
# Grants and rate limits hold for SQL statements on the event loop as for those in the pool. The node has one thread for
# statements; while that sleeps, only the loop can answer.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
export PGPASSWORD=secret-$RANDOM-$RANDOM LC_ALL=C CAPSTAN_SQL_MAX_THREADS=1
limit=10 seconds=3
short='select n from t where id = 1' long='select count(*) from t'

url() { # USER
    local login="user=$1"
    [ "$1" != root ] || login+="&sslcert=$CAPSTAN_CERTS/client.root.crt&sslkey=$CAPSTAN_CERTS/client.root.key"
    echo "$(sql_url 1)?sslmode=verify-full&sslrootcert=$CAPSTAN_CERTS/ca.crt&$login"
}

as_root() { query "$(url root)" "$1"; }

rate() { # USER MODE STATEMENT
    timeout 60 pgbench -n -M "$2" -T "$seconds" -f <(echo "$3") "$(url "$1")" | sed -n 's/^tps = \([0-9]*\).*/\1/p'
}

check_limit() { # MODE STATEMENT
    local limited free
    limited=$(rate ann "$@") && free=$(rate bob "$@") || fail "$2 has failed"
    # A second's worth of requests may come at once.
    [ "$limited" -le $((limit * 3 / 2)) ] && [ "$free" -gt $((limit * 2)) ] || fail "$2: ann $limited, bob $free per second"
    said "$2 ($1): $limited per second with a limit of $limit, $free without"
}

occupy_pool() {
    as_root 'select pg_sleep(600)' >/dev/null 2>&1 &
    background+=" $!"
    until [ -n "$(as_root "select pid from pg_stat_activity where wait_event = 'PgSleep'")" ]; do sleep 0.1; done
}

free_pool() {
    as_root "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'PgSleep'" >/dev/null
}

# Repeats a prepared statement, and has its grant revoked meanwhile.
check_revoke() { # STATEMENT [occupy_pool]
    local client
    as_root 'grant all on t to bob'
    ${2:-:}
    : >"$work/revoked"
    timeout 60 pgbench -n -M prepared -R 50 -P 1 -T 50 -f <(echo "$1") "$(url bob)" >"$work/revoked" 2>&1 &
    client=$!
    background+=" $client"
    until grep -q '^progress: .* s, [1-9]' "$work/revoked"; do kill -0 "$client" && sleep 0.1 || fail "$(<"$work/revoked")"; done
    [ -z "${2:-}" ] || free_pool
    as_root 'revoke all on t from bob'
    wait "$client" || true
    grep -q 'permission denied' "$work/revoked" || fail "$1 went on after the revoke: $(tail -n 3 "$work/revoked")"
    said "$1: refused after the revoke"
}

use_certificates
founders=1 begin_cluster
as_root 'create table t (id int primary key, n int); insert into t values (1, 0)'
for user in ann bob; do as_root "create user $user password '$PGPASSWORD'; grant all on t to $user"; done
as_root "$short" >/dev/null
on 1 limit set --for-user ann "$limit" >/dev/null

check_limit prepared "$long"
occupy_pool
! PGOPTIONS='-c statement_timeout=300' query "$(url bob)" "$long" >/dev/null 2>&1 || fail "the pool is not full"
for mode in simple prepared; do check_limit "$mode" "$short"; done
free_pool

check_revoke "$long"
check_revoke "$short" occupy_pool
check_revoke 'update t set n = n + 1 where id = 1' occupy_pool
