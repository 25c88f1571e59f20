#!/usr/bin/env bash
# Two of three nodes are lost. The third is not shown as a leader, and answers SQL reads at `eventual`: on new
# connections, in transaction blocks, through the extended protocol, and after it has crashed itself. It refuses writes.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
command -v psql >/dev/null && command -v pgbench >/dev/null || skip "psql and pgbench are not installed"
adjacent_ports=1

must_print() { # EXPECTED COMMAND...
    local command commands=(-c "set capstan.consistency = 'eventual'") output
    for command in "${@:2}"; do commands+=(-c "$command"); done
    output=$(LC_ALL=C psql -XAtq -v VERBOSITY=sqlstate "${commands[@]}" "$url" 2>&1) || true
    [ "${output#ERROR:  }" = "$1" ] || fail "${*:2}: expected $1, got $output"
    said "${*:2}: $1"
}

reads_work() {
    must_print 3000 'select count(*) from orders'
    must_print 7 "select id from orders where note = 'note 7'"
    must_print 30 'select count(*) from orders join customers c on c.id = customer where c.id = 5'
    must_print 2 'copy (select id from orders where id = 2) to stdout'
    must_print 100 begin 'select count(*) from customers' commit
    must_print 100 'begin isolation level repeatable read' 'select count(*) from customers' commit
    must_print 2 "select count(*) from pg_tables where schemaname = 'public'"
    must_print 57P03 'delete from orders where id > 5000'
    must_print 57P03 'update orders set note = note where customer = 5'
    [ "$(PGOPTIONS='-c capstan.consistency=eventual' psql -XAtq -c '\copy orders to stdout' "$url" | wc -l)" = 3000 ] ||
        fail '\copy misses rows'
    printf '%s\n' '\set id 3' 'select note from orders where id = :id' >"$work/script"
    PGOPTIONS='-c capstan.consistency=eventual' pgbench -n -M prepared -t 20 -f "$work/script" "$url" >"$work/out" 2>&1 ||
        fail "prepared statements: $(tail -n 3 "$work/out")"
}

begin_cluster
query "$(sql_url 1)" "create table customers (id int primary key) with (partitioning = hash, shards = 3);
    create table orders (id int primary key, customer int, note text unique)" 2>"$work/out" || fail "$(cat "$work/out")"
query "$(sql_url 1)" "insert into customers select generate_series(0, 99);
    insert into orders select g, g % 100, 'note ' || g from generate_series(1, 3000) g"
survivor=$(leader_of sql.capstan)
url=$(sql_url "$survivor")
sleep 7 # the shards become idle
kill_node $((survivor % 3 + 1))
kill_node $(((survivor + 1) % 3 + 1))

for _ in $(seq 30); do
    on "$survivor" status --json >"$work/status" 2>/dev/null || true
    grep -q '"leader":"n[0-9]' "$work/status" || break
    sleep 0.5
done
grep -q '"leader":"none"' "$work/status" && ! grep -q '"leader":"n[0-9]' "$work/status" ||
    fail "a leader without a majority: $(cat "$work/status")"
reads_work
kill_node "$survivor"
start_node "$survivor"
said "n$survivor has restarted"
reads_work
