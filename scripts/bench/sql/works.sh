# Sourced by ../beside-postgres.sh: what it compares. Each WORK has three functions, which read the caller's `scale`:
#   prepare_WORK URL            loads its tables
#   measure_WORK URL SECONDS    prints lines of a name, a unit and a figure, between tabs
#   check_WORK URL              fails if the work has left wrong rows
# Transactions come from 16 clients with prepared statements, unless a work says otherwise.
# A query comes from one, and must give PostgreSQL's rows.

. "$root/scripts/bench/sql/workloads.sh"
# `load` comes last, because a node is busy with the rows that it drops for minutes afterwards.
all_works='first-minute select-only text-select tpcb-like text-tpcb connect index-lookup generated-key'
all_works+=' sysbench orders large analytic plpgsql trigger schema load'

rate_of() { # NAME, with pgbench's report as input
    awk -v name="$1" '/^tps/ { printf "%s\tper second\t%.0f\n", name, $3; found = 1 } END { exit !found }' ||
        fail "$1 has ended no transaction" >&2
}

# Runs the named statements of a file in turn, and again until a third of the seconds has passed. The first system to answer
# a statement, which is PostgreSQL, sets the rows that it must give.
time_queries() { # WORK URL SECONDS FILE
    local name expected until=$((SECONDS + $3 / 3))
    while :; do
        for name in $(query_names "$4"); do
            named_query "$4" "$name" | run_sql "$2" -c '\timing on' -o "$work/rows" -f - |
                awk -v name="$1 $name" '/^Time:/ { printf "%s\tms\t%s\n", name, $2 }'
            expected=$work/expected-$1-$name
            [ -e "$expected" ] || cp "$work/rows" "$expected"
            cmp -s "$work/rows" "$expected" || fail "$1 $name: the rows differ from PostgreSQL's" >&2
        done >"$work/times"
        ((SECONDS < until)) || break
    done
    cat "$work/times"
}

# load: `pgbench -i`, with 100,000 accounts for each unit of the scale.
prepare_load() { :; }

measure_load() {
    pgbench -i -q -s "$scale" "$1" 2>&1 | awk '/^done in/ { printf "pgbench -i\tms\t%.0f\n", $3 * 1000; found = 1 } END { exit !found }'
}

check_load() {
    [ "$(query "$1" 'select count(*) from pgbench_accounts')" = $((scale * 100000)) ] || fail "accounts are missing"
}

# select-only and tpcb-like: pgbench's own scripts.
prepare_accounts() {
    query "$1" 'select from pgbench_branches' >/dev/null 2>&1 || measure_load "$1" >/dev/null
}

run_builtin() { # SCRIPT URL SECONDS [OPTION...]
    pgbench -n -c 16 -M prepared --max-tries 100 -b "$1" -T "$3" "${@:4}" "$2"
}

prepare_select-only() { prepare_accounts "$1"; }
measure_select-only() { run_builtin select-only "$@" | rate_of select-only; }
check_select-only() { check_load "$1"; }

prepare_tpcb-like() { prepare_accounts "$1"; }
measure_tpcb-like() { run_builtin tpcb-like "$@" | rate_of tpcb-like; }
check_tpcb-like() { check_balances "$1"; }

# text-select and text-tpcb: the same unprepared, with the constants in the text.
prepare_text-select() { prepare_accounts "$1"; }
measure_text-select() { run_builtin select-only "$@" -M simple | rate_of 'unprepared select-only'; }
check_text-select() { check_load "$1"; }

prepare_text-tpcb() { prepare_accounts "$1"; }
measure_text-tpcb() { run_builtin tpcb-like "$@" -M simple | rate_of 'unprepared tpcb-like'; }
check_text-tpcb() { check_balances "$1"; }

# connect: a new connection for each unprepared select.
prepare_connect() { prepare_accounts "$1"; }
measure_connect() { run_builtin select-only "$@" -M simple --connect | rate_of 'connect and select'; }
check_connect() { check_load "$1"; }

# first-minute: a new server loads the accounts, and runs tpcb-like for twelve times SECONDS, a minute at most. It has one round.
prepare_first-minute() { :; }

measure_first-minute() {
    local third=$(($2 < 5 ? 4 * $2 : 20)) n
    measure_load "$1" | sed 's/^/new server: /'
    for n in 1 2 3; do run_builtin tpcb-like "$1" $third | rate_of "new server: tpcb-like until second $((n * third))"; done
}

check_first-minute() { check_balances "$1"; }

# index-lookup: five rows by an ordinary index. generated-key: one row with a `bigserial`, which the client gets back.
prepare_application() {
    query "$1" 'select from visits limit 1' >/dev/null 2>&1 || run_sql "$1" -v scale="$scale" -f "$workloads/application/schema.sql"
}

run_application() { # SCRIPT URL SECONDS
    pgbench -n -c 16 -M prepared -s "$scale" -f "$workloads/application/$1.pgbench" -T "$3" "$2"
}

prepare_index-lookup() { prepare_application "$1"; }
measure_index-lookup() { run_application lookup "$@" | rate_of 'lookup by index'; }

check_index-lookup() {
    [ "$(query "$1" 'select count(note) from purchases where customer = 7')" = 5 ] || fail "purchases are missing"
}

prepare_generated-key() { prepare_application "$1"; }
measure_generated-key() { run_application insert "$@" | rate_of 'insert with a generated key'; }

check_generated-key() {
    [ "$(query "$1" 'select max(id) = (select last_value from visits_id_seq) from visits')" = t ] || fail "the last visit is missing"
}

# sysbench: its read-write mix, on one table with 10,000 rows for each unit of the scale.
run_sysbench() { # URL ARGUMENT...
    local address=${1#*@}
    address=${address%/*}
    sysbench oltp_read_write --db-driver=pgsql --pgsql-host="${address%:*}" --pgsql-port="${address#*:}" --pgsql-user=capstan \
        --pgsql-db="${1##*/}" --table-size=$((scale * 10000)) "${@:2}"
}

prepare_sysbench() { run_sysbench "$1" prepare >/dev/null; }

measure_sysbench() {
    run_sysbench "$1" --threads=16 --time="$2" run | sed -n 's/^ *transactions:.*(\([0-9.]*\) per.*/tps = \1/p' | rate_of sysbench
}

check_sysbench() {
    [ "$(query "$1" 'select count(*) from sbtest1')" = $((scale * 10000)) ] || fail "sysbench's table has lost or gained rows"
}

# orders: order entry in the shape of TPC-C, with a depot for each unit of the scale.
prepare_orders() {
    [ -d "$work/orders" ] || generate orders "$scale"
    load orders "$1"
}

measure_orders() { enter_orders "$1" "$scale" -c 16 -T "$2" | rate_of 'order entry'; }
# Its check is that of workloads.sh.

# large: a filter with a sum, a join, and DISTINCT, over 100,000 rows for each unit of the scale.
prepare_large() {
    [ -d "$work/large" ] || generate large $((scale * 100000))
    load large "$1"
}

measure_large() { time_queries large "$1" "$2" "$workloads/large/queries.sql"; }
check_large() { :; }

# analytic: 22 queries in the shape of TPC-H's, at a hundredth of the scale.
prepare_analytic() {
    [ -d "$work/analytic" ] || generate analytic $((scale * 10))
    load analytic "$1"
}

measure_analytic() { time_queries analytic "$1" "$2" "$workloads/analytic/queries.sql"; }
check_analytic() { :; }

# plpgsql: a loop of arithmetic, a recursion, and a loop of queries.
prepare_plpgsql() {
    query "$1" 'select from revisions limit 1' >/dev/null 2>&1 || run_sql "$1" -f "$workloads/routines/schema.sql"
}

measure_plpgsql() { time_queries plpgsql "$1" "$2" "$workloads/routines/plpgsql.sql"; }
check_plpgsql() { :; }

# trigger: updates of single rows, whose row trigger changes the row and keeps the old one in another table.
prepare_trigger() {
    prepare_plpgsql "$1"
    query "$1" 'create trigger keeps_revision before update on documents for each row execute function keep_revision()'
}

measure_trigger() {
    pgbench -n -c 16 -M prepared --max-tries 100 -f "$workloads/routines/trigger.sql" -T "$2" "$1" | rate_of 'row trigger'
}

check_trigger() {
    [ "$(query "$1" 'select sum(revision) = (select count(*) from revisions) from documents')" = t ] || fail "revisions are missing"
}

# schema: 100 tables for each unit of the scale, each with a sequence, three indexes and a foreign key, in a new database.
prepare_schema() {
    local n
    for n in $(seq $((scale * 100))); do
        echo "create table t$n (id bigserial primary key, parent bigint references t$(((n + 1) / 2)), code varchar(40) not null unique,
                amount numeric(12, 2) check (amount >= 0), note text, created timestamptz not null default now());
            create index on t$n (parent, created);"
    done >"$work/tables.sql"
    seq -f '\d t%g' 100 >"$work/describe.sql"
}

time_command() { # NAME COMMAND...
    local start=${EPOCHREALTIME/[.,]/}
    "${@:2}" >/dev/null
    printf '%s\tms\t%d\n' "$1" $(((${EPOCHREALTIME/[.,]/} - start) / 1000))
}

measure_schema() {
    local database=${1%/*}/many_tables
    local renew=(run_sql "$1" -c 'set client_min_messages = warning' -c 'drop database if exists many_tables' -c 'create database many_tables')
    "${renew[@]}"
    time_command 'create tables in one transaction' run_sql "$database" -1 -f "$work/tables.sql"
    "${renew[@]}"
    time_command 'create tables' run_sql "$database" -f "$work/tables.sql"
    time_command 'pg_dump --schema-only' pg_dump --schema-only "$database"
    time_command 'describe 100 tables' run_sql "$database" -f "$work/describe.sql"
}

check_schema() {
    [ "$(pg_dump --schema-only "${1%/*}/many_tables" | grep -cE '^CREATE (TABLE|INDEX)|FOREIGN KEY')" = $((scale * 300)) ] ||
        fail "the dump lacks tables, indexes or foreign keys"
}
