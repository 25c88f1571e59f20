#!/usr/bin/env bash
# pg_dump reads one snapshot of several shards while clients transfer money, in every format and with parallel workers on
# different nodes. Table policies come back into Capstan, also by way of PostgreSQL. pg_dumpall takes all databases.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/bench/sql/postgres.sh"
. "$root/scripts/live/clients/dumps.sh"

value() { # URL QUERY
    psql -XAtq -v ON_ERROR_STOP=1 "$1" -c "$2"
}

policies() {
    value "$1" "SELECT relname, reloptions FROM pg_class WHERE reloptions IS NOT NULL ORDER BY 1"
}

require_one_moment() { # URL WHAT
    [ "$(value "$1" "SELECT (SELECT sum(balance) FROM checking) = -sum(amount) AND (SELECT sum(balance) FROM savings) = sum(amount)
        FROM bank.transfers")" = t ] || fail "$2 has a part of a transaction"
    said "$2: $(value "$1" 'SELECT count(*) FROM bank.transfers') whole transfers"
}

begin_cluster
postgres_buffers=32MB start_postgres
here=$(server_of "$(sql_url 1)") second=$(server_of "$(sql_url 2)") there=$(server_of "$postgres_url")

load "$here/bank" <<'SQL'
CREATE SCHEMA bank;
CREATE TABLE checking (id int PRIMARY KEY, balance bigint NOT NULL);
CREATE TABLE savings (id int PRIMARY KEY, balance bigint NOT NULL) WITH (replication = 'paxos', fillfactor = 50);
CREATE TABLE bank.transfers (id bigserial PRIMARY KEY, amount int NOT NULL) WITH (shards = 2);
CREATE TABLE visits (page text PRIMARY KEY, count int) WITH (replication = 'quorum', conflict = 'lww', shards = 2);
CREATE TABLE tenants (tenant int, name text, PRIMARY KEY (tenant, name)) WITH (partitioning = 'directory');
COMMENT ON TABLE savings IS 'Kept for later';
INSERT INTO checking SELECT n, 0 FROM generate_series(1, 1000) n;
INSERT INTO savings TABLE checking;
INSERT INTO bank.transfers (amount) VALUES (0);
INSERT INTO visits VALUES ('/', 1);
INSERT INTO visits VALUES ('/about', 2);
INSERT INTO tenants VALUES (1, 'a'), (2, 'b');
ALTER TABLE checking SPLIT AT VALUES (500);
SQL
on 1 table create unrelated >/dev/null
cat >"$work/transfer.sql" <<'SQL'
\set account random(1, 1000)
BEGIN;
UPDATE checking SET balance = balance - 7 WHERE id = :account;
UPDATE savings SET balance = balance + 7 WHERE id = :account;
INSERT INTO bank.transfers (amount) VALUES (7);
COMMIT;
SQL
pgbench -n -c 3 -R 40 -T 300 --max-tries 10 -f "$work/transfer.sql" "$second/bank" >"$work/pgbench.out" 2>&1 &
transfers=$!
background+=" $transfers"

pg_dump "$here/bank" | load "$there/plain"
require_one_moment "$there/plain" "plain"
pg_dump --inserts --rows-per-insert 100 "$here/bank" | load "$there/inserts"
require_one_moment "$there/inserts" "--inserts"
for format in "custom" "tar" "directory -j 3"; do
    name=${format%% *}
    pg_dump -F $format -f "$work/$name" "$here/bank"
    load "$there/$name" </dev/null
    pg_restore --exit-on-error -d "$there/$name" "$work/$name"
    require_one_moment "$there/$name" "$format"
done

coproc EXPORTER { psql -XAtq "$here/bank"; }
echo "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_export_snapshot() || ' ' || count(*) FROM bank.transfers;" >&"${EXPORTER[1]}"
read -r snapshot count <&"${EXPORTER[0]}"
sleep 1
pg_dump --snapshot "$snapshot" "$second/bank" | load "$there/shared"
echo '\q' >&"${EXPORTER[1]}"
require_one_moment "$there/shared" "a snapshot from another node"
[ "$(value "$there/shared" 'SELECT count(*) FROM bank.transfers')" = "$count" ] || fail "that is not the snapshot with $count transfers"
kill "$transfers" || fail "the transfers have ended: $(cat "$work/pgbench.out")"
wait "$transfers" || true

[ "$(value "$there/plain" "SELECT obj_description('savings'::regclass), to_regclass('unrelated')")" = 'Kept for later|' ] ||
    fail "PostgreSQL has another comment, or a key-value table"
load "$here/direct" </dev/null
pg_restore --exit-on-error -j 2 -d "$here/direct" "$work/directory"
load "$here/detour" </dev/null
pg_dump "$there/directory" | psql -Xq1 -v ON_ERROR_STOP=1 -f - "$here/detour" >/dev/null
for name in direct detour; do
    [ "$(policies "$here/$name")" = "$(policies "$here/bank")" ] || fail "$name has other policies: $(policies "$here/$name")"
    same_dumps "$there/directory" "$here/$name"
    [[ $(value "$here/$name" "BEGIN; TABLE visits FOR UPDATE" 2>&1) = *non-transactional* ]] || fail "visits has transactions in $name"
done
said "policies came back, directly and by way of PostgreSQL: $(policies "$here/detour" | tr '\n' ' ')"

[ "$(pg_dump -t 'bank.*' -t checking "$here/bank" | grep -c '^CREATE TABLE')" = 2 ] || fail "-t takes other tables"
[ "$(pg_dump -n bank "$here/bank" | grep -c '^CREATE TABLE')" = 1 ] || fail "-n takes other tables"
run "$here/postgres" <<<"DROP DATABASE direct; DROP DATABASE detour; ALTER DATABASE bank SET search_path = bank, public"
pg_dump --create --clean --if-exists "$here/bank" >"$work/create.sql"
run "$there/postgres" <"$work/create.sql"
run "$here/postgres" <"$work/create.sql"
same_dumps "$there/bank" "$here/bank" --create
said "-t, -n, and --create with --clean"

pg_dumpall -d "$here/postgres" | grep -vx 'CREATE ROLE capstan;' >"$work/all.sql"
run "$there/postgres" <<<'DROP DATABASE bank'
run "$there/postgres" <"$work/all.sql"
same_dumps "$here/bank" "$there/bank" --create
run "$here/postgres" <<<'DROP DATABASE bank'
grep -v '^CREATE DATABASE capstan ' "$work/all.sql" | run "$here/postgres"
same_dumps "$there/bank" "$here/bank" --create
said "pg_dumpall loads into both"
! grep -q 'internal error' "$work"/n?.log || fail "$(grep -A 5 -m 1 'internal error' "$work"/n?.log)"
