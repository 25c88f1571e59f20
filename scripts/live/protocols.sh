#!/usr/bin/env bash
# One secure cluster with a table of every replication protocol: cards, refusals, receipts, SQL, alterations, grants, a backup
# and its restore, a dead node that is replaced, and at last a recovery from a single survivor.
# The last line is `N passed, N failed[, N skipped]`.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
adjacent_ports=1 founders=4

declare -A policy=(
    [raft]=''
    [paxos]='--replication paxos'
    [sync]='--replication primary_backup --replicas 2 --min-in-sync 1'
    [async]='--replication primary_backup --ack async'
    [quorum]='--replication quorum --conflict lww'
    [multi]='--replication multi_primary --conflict lww'
    [pbft]='--replication pbft'
)
tables=(raft paxos sync async quorum multi pbft)

says() { # PATTERN TEXT
    printf '%s\n' "$2"
    grep -Eq -- "$1" <<<"$2" || fail "expected: $1"
}

expect() { # PATTERN COMMAND...
    local output
    output=$("${@:2}" 2>&1) || fail "failed: ${*:2}: $output"
    says "$1" "$output"
}

refused() { # PATTERN COMMAND...
    local output
    ! output=$("${@:2}" 2>&1) || fail "accepted: ${*:2}: $output"
    says "$1" "$output"
}

url() { # NODE
    local login="user=root&sslcert=$CAPSTAN_CERTS/client.root.crt&sslkey=$CAPSTAN_CERTS/client.root.key"
    echo "$(sql_url "$1")?sslmode=verify-full&sslrootcert=$CAPSTAN_CERTS/ca.crt&${as:-$login}"
}

sql() { # NODE STATEMENT...
    local statement arguments=()
    for statement in "${@:2}"; do arguments+=(-c "$statement"); done
    psql -XAtq -v ON_ERROR_STOP=1 "$(url "$1")" "${arguments[@]}"
}

# SQL reads key-value tables too, and costs less than a command for each.
await_rows() { # NODE COUNT TABLE...
    local table count
    for table in "${@:3}"; do
        for _ in $(seq 60); do
            count=$(sql "$1" "select count(*) from \"$table\"" 2>&1) || true
            [ "$count" != "$2" ] || continue 2
            sleep 0.5
        done
        fail "$table has $count rows at n$1, not $2"
    done
}

command -v psql >/dev/null || skip "psql is not installed"
use_certificates
begin_cluster
seq 200 | sed 's/.*/k&\tv&/' >"$work/rows"
for table in "${tables[@]}"; do
    # shellcheck disable=SC2086
    expect 'survives' on 1 table create "$table" --shards 2 ${policy[$table]}
    on 2 kv import "$work/rows" --table "$table"
    expect 'answered=n' on 3 kv put ann milk --table "$table" --ttl 1h --receipt
done
await_rows 4 201 "${tables[@]}"
for table in paxos sync async multi pbft; do
    expect 'level=.*answered=n' on 4 kv get ann --table "$table" --receipt
done
said "all tables take rows"

refused 'setting: replicas=4' on 1 table create t --replication pbft --replicas 3
refused 'setting: ack=sync' on 1 table alter sync --ack async
refused 'CAP-1303' on 1 shard split pbft --at m
refused 'possible: consistency=' sql 1 "create table t (a int primary key)
    with (replication = 'primary_backup', ack = 'async', consistency = 'linearizable')"

sql 1 "create table r (id int primary key, n int)" \
    "create table p (id int primary key, n int references r) with (replication = 'paxos')" \
    "create table s (id int primary key, n int unique) with (replication = 'primary_backup', replicas = 2, min_in_sync = 1)" \
    "create table d (tenant text, n int, primary key (tenant, n)) with (replication = 'paxos', partitioning = 'directory')" \
    "create table a (id int primary key, n int) with (replication = 'primary_backup', ack = 'async', shards = 1)" \
    "create table m (id int primary key, n int) with (replication = 'multi_primary', conflict = 'lww', shards = 1)" \
    "create table b (id int primary key, n int) with (replication = 'pbft', shards = 1)" \
    "create index on p (n)" 2>/dev/null || fail "SQL cannot create the tables"
sql 2 "begin; insert into r values (1, 1); insert into p values (1, 1); insert into s values (1, 1); insert into d values ('x', 1); commit" \
    "begin; delete from p; delete from s; rollback" "alter table p split at values (100)" \
    "insert into a values (1, 0)" "insert into m values (1, 0)" "insert into b values (1, 0)" \
    "update a set n = 1 where id = 1" "update m set n = 1 where id = 1" "update b set n = 1 where id = 1"
expect '^6$' sql 2 "select r.n + p.n + s.n + a.n + m.n + b.n from r, p, s, a, m, b where p.n = 1 and s.n = 1"
refused 'non-transactional' sql 2 "begin; update b set n = 2 where id = 1; update a set n = 2 where id = 1"
refused 'without transactions' sql 2 "create index on a (n)"
expect 'new a: .*semi_sync' sql 1 "alter table a set (ack = 'semi_sync')"
expect 'new s: .*N=3' sql 1 "alter table s set (replicas = 3)"
on 1 shard split sync --at m
for table in paxos async multi sql.capstan; do expect 'N=4' on 1 table alter "$table" --replicas 4; done
expect 'version_age' on 1 table alter pbft --version-age 1h
said "SQL, splits and alterations work"

export PGPASSWORD=secret-$RANDOM-$RANDOM
CAPSTAN_NEW_PASSWORD=$PGPASSWORD on 1 user create ann
sql 1 "grant select on paxos, sync, async, multi, pbft, p, s, a, m, b to ann"
as=user=ann await_rows 1 201 paxos sync async multi pbft
as=user=ann await_rows 1 1 p s a m b
as=user=ann refused 'permission denied' sql 1 "select count(*) from d"
for table in p s a m b; do as=user=ann refused 'permission denied' sql 1 "delete from $table where id = 1"; done
for table in async multi; do
    CAPSTAN_PASSWORD=$PGPASSWORD refused 'lacks the privilege write' on 1 kv put ann tea --table "$table" --user ann
done
said "grants hold"

on 1 backup create "$work/backups"
renames=(--rename sql.capstan=sql.copy)
for table in "${tables[@]}"; do renames+=(--rename "$table=${table}2"); done
on 2 backup restore "$work/backups" --table "sql.capstan$(printf ',%s' "${tables[@]}")" "${renames[@]}"
await_rows 3 201 "${tables[@]/%/2}"
expect '^7$' psql -XAt "$(url 3)&dbname=copy" -c "select r.n + p.n + s.n + d.n + a.n + m.n + b.n from r, p, s, d, a, m, b"
expect 'pbft2 .*replication=pbft' on 1 table list
expect 'may fail' on 1 status
said "the backup is restored"

add_node 5
kill_node 4
for table in "${tables[@]}"; do on 1 kv put bob bread --table "$table" --deadline 30s; done
on 1 status || true
expect 'may have lost rows: async, .*multi' on 1 node replace n4 --with n5
await_rows 5 202 "${tables[@]}"
await_readiness
expect 'may fail' on 5 status
said "n5 has replaced n4"

kill_node 1 2 3 5
expect 'pbft becomes a raft table' "$capstan" recover --data "$work/n5" --yes
start_node 5
for table in paxos async pbft; do
    expect '^202$' eval "on 5 kv scan --table $table --deadline 30s | wc -l"
done
expect '^2$' sql 5 "update b set n = 2 where id = 1" "select n from b"
said "n5 alone has the rows of the tables that it held"
