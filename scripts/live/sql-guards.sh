#!/usr/bin/env bash
# Row-level security holds through views, COPY, functions and the scans that run at the shards. A function that recurses or loops
# without end fails or is cancelled, and the node keeps working.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
command -v psql >/dev/null || skip "psql is not installed"

founders=1 begin_cluster
owner=$(sql_url 1)
clerk=${owner/capstan@/clerk@}

answer() { # URL STATEMENTS: the rows, or the SQLSTATE
    psql -XAtq -v VERBOSITY=sqlstate "$1" -c "$2" 2>&1 | sed 's/^ERROR: *//' | paste -sd' ' || true
}

expect() { # URL STATEMENTS ANSWER
    local found
    found=$(answer "$1" "$2")
    [ "$found" = "$3" ] || fail "$2: '$found' instead of '$3'"
}

psql -Xq -v ON_ERROR_STOP=1 "$owner" >/dev/null <<'SQL'
CREATE ROLE clerk LOGIN;
GRANT CREATE ON SCHEMA public TO clerk;
CREATE TABLE mail (id int PRIMARY KEY, reader text, size int);
INSERT INTO mail SELECT n, CASE WHEN n % 1000 = 0 THEN 'clerk' ELSE 'other' END, CASE WHEN n % 1000 = 0 THEN 1 ELSE 0 END FROM generate_series(1, 3000) n;
ALTER TABLE mail SPLIT AT VALUES (1500);
ALTER TABLE mail ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON mail USING (reader = current_user);
CREATE VIEW as_caller WITH (security_invoker) AS TABLE mail;
CREATE FUNCTION counted() RETURNS bigint LANGUAGE plpgsql AS 'DECLARE n bigint; BEGIN EXECUTE ''SELECT count(*) FROM mail'' INTO n; RETURN n; END';
CREATE FUNCTION all_mail() RETURNS SETOF mail BEGIN ATOMIC TABLE mail; END;
GRANT ALL ON mail, as_caller TO clerk;
SQL

expect "$clerk" "SELECT id FROM as_caller ORDER BY 1" "1000 2000 3000"
expect "$clerk" "CREATE VIEW mine AS TABLE mail; SELECT count(*) FROM mine" 3
expect "$owner" "SELECT count(*) FROM mine" 0 # the policy applies, because the view is the clerk's
expect "$clerk" "COPY mail (id) TO STDOUT" "1000 2000 3000"
expect "$clerk" "COPY (SELECT count(*) FROM mail) TO STDOUT" 3
expect "$clerk" "COPY mail FROM STDIN" 0A000 <<<$'0\tother\t0'
expect "$clerk" "SELECT counted(), count(*) FROM all_mail()" "3|3"
expect "$clerk" "INSERT INTO as_caller VALUES (0, 'other', 0)" 42501
expect "$clerk" "SET row_security = off; TABLE mail" 42501
said "row-level security holds through views, COPY and functions"

pushed="SET capstan.pushdown = always;"
[[ $(answer "$clerk" "$pushed EXPLAIN ANALYZE SELECT count(*) FROM mail") = *"At Shards"* ]] ||
    fail "the scan does not run at the shards: $(answer "$clerk" "$pushed EXPLAIN ANALYZE SELECT count(*) FROM mail")"
expect "$clerk" "$pushed SELECT count(*), min(id) FROM mail" "3|1000"
expect "$clerk" "$pushed SELECT DISTINCT reader FROM mail" clerk
expect "$clerk" "$pushed SELECT id FROM mail ORDER BY size, id LIMIT 1" 1000
expect "$clerk" "$pushed SELECT count(*) FROM mail WHERE 1 / size = 1" 3 # a hidden row would divide by zero
said "and at the shards"

expect "$owner" "CREATE FUNCTION deep(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN deep(n + 1); END'; SELECT deep(0)" 54001
expect "$owner" "CREATE FUNCTION deep(n int) RETURNS int LANGUAGE sql AS 'SELECT deep(n + 1) FROM mail LIMIT 1'; SELECT deep(0)" 54001
expect "$owner" "CREATE TABLE echo (n int); CREATE FUNCTION again() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO echo VALUES (1); RETURN NULL; END';
    CREATE TRIGGER again AFTER INSERT ON echo FOR EACH ROW EXECUTE FUNCTION again(); INSERT INTO echo VALUES (1)" 54001
endless="DO 'BEGIN LOOP BEGIN LOOP END LOOP; EXCEPTION WHEN query_canceled THEN NULL; END; END LOOP; END'"
PGOPTIONS='-c statement_timeout=500' expect "$owner" "$endless" 57014
answer "$owner" "DO 'BEGIN LOOP END LOOP; END'" >"$work/loop.out" &
loop=$!
for _ in $(seq 100); do
    [ "$(answer "$owner" "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE state = 'active' AND query LIKE 'DO %'")" != t ] || break
    sleep 0.1
done
wait "$loop"
[ "$(cat "$work/loop.out")" = 57014 ] || fail "the cancelled loop gave $(cat "$work/loop.out")"
expect "$owner" "SELECT count(*) FROM mail" 3000
! grep -q 'internal error' "$work/n1.log" || fail "$(grep -A 5 -m 1 'internal error' "$work/n1.log")"
said "endless recursion fails, endless loops are cancelled, and the node keeps working"
