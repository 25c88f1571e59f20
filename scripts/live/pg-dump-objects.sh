#!/usr/bin/env bash
# A database with every kind of object goes from PostgreSQL to Capstan and back through pg_dump, and through Capstan's own
# backup. Schema and rows stay equal. The files in clients/every-object create it.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/bench/sql/postgres.sh"
. "$root/scripts/live/clients/dumps.sh"

founders=1 begin_cluster
postgres_buffers=32MB start_postgres
here=$(server_of "$(sql_url 1)") there=$(server_of "$postgres_url")
cat "$root"/scripts/live/clients/every-object/*.sql >"$work/source.sql"

load "$there/source" <"$work/source.sql"
pg_dumpall -d "$there/postgres" --roles-only | grep -v 'ROLE capstan' | run "$here/postgres"
# PostgreSQL itself spells some expressions in another way after a reload.
pg_dump "$there/source" | load "$there/reference"

pg_dump "$there/source" | load "$here/imported"
same_dumps "$there/reference" "$here/imported"
pg_dump "$here/imported" | load "$there/returned"
same_dumps "$there/reference" "$there/returned"
said "PostgreSQL to Capstan and back: $(pg_dump "$here/imported" | grep -c '^-- .*Name: ') entries are equal"

pg_dump -Fc "$here/imported" -f "$work/archive"
run "$here/postgres" <<<'CREATE DATABASE copied'
pg_restore --exit-on-error -1 -d "$here/copied" "$work/archive"
same_dumps "$there/reference" "$here/copied"
said "Capstan to Capstan, in one transaction"

# The rows of a table arrive before those that they refer to, and would fire its triggers.
pg_dump --schema-only "$here/imported" | load "$here/filled"
run "$here/filled" <<<'ALTER TABLE orders DROP CONSTRAINT small' # it is NOT VALID, and older rows break it
pg_restore --exit-on-error --data-only --disable-triggers -d "$here/filled" "$work/archive"
same_dumps "$here/imported" "$here/filled" --data-only
said "only the rows, with --disable-triggers"

grep -v "^CREATE ROLE" "$work/source.sql" | load "$here/native" # the roles are there already
same_dumps "$there/source" "$here/native" --schema-only
pg_dump "$here/native" | load "$there/exported"
same_dumps "$there/reference" "$there/exported" --schema-only
said "the same statements give the same dump in both"

on 1 backup create "$work/backups" >/dev/null
on 1 backup restore "$work/backups" --table sql.imported --rename sql.imported=sql.restored >/dev/null
same_dumps "$there/reference" "$here/restored"
said "a restored backup has all of it too"
