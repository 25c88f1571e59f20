# Sourced after live/cluster.sh: the workloads `analytic`, `orders` and `large` of this folder. Gives all of postgres.sh, and
#   generate WORKLOAD SIZE          has PostgreSQL draw the rows, and keeps them in files
#   load WORKLOAD URL               creates the tables, and loads those files
#   query_names FILE                prints the first word of the comment before each query
#   named_query FILE NAME           prints that query
#   enter_orders URL SIZE OPTION... runs the five transactions with pgbench
#   check_orders URL                fails if the tables contradict each other

workloads=$root/scripts/bench/sql
. "$root/scripts/live/pgbench.sh"
. "$workloads/postgres.sh"

run_sql() { # URL PSQL-OPTION...
    psql -XAtq -v ON_ERROR_STOP=1 "${@:2}" "$1"
}

tables_of() { # WORKLOAD
    sed -n 's/^create table \([a-z_]*\) .*/\1/p' "$workloads/$1/schema.sql"
}

generate() {
    local table url=${postgres_url%/*}/drawn
    query "$postgres_url" 'create database drawn'
    run_sql "$url" -v size="$2" -f "$workloads/$1/schema.sql" -f "$workloads/$1/rows.sql"
    mkdir -p "$work/$1"
    for table in $(tables_of "$1"); do query "$url" "copy $table to stdout" >"$work/$1/$table"; done
    query "$postgres_url" 'drop database drawn'
}

load() {
    local table
    run_sql "$2" -f "$workloads/$1/schema.sql"
    for table in $(tables_of "$1"); do query "$2" "copy $table from stdin" <"$work/$1/$table"; done
    run_sql "$2" -f "$workloads/$1/indexes.sql" -c 'vacuum analyze'
}

query_names() {
    awk 'name && /^[^-]/ { print name } { name = /^-- / ? $2 : "" }' "$1"
}

named_query() {
    sed -n "/^-- $2 /,/;\$/p" "$1"
}

enter_orders() {
    local script scripts=()
    for script in new-order.pgbench@45 payment.pgbench@43 status.pgbench@4 delivery.pgbench@4 low-stock.pgbench@4; do
        scripts+=(-f "$workloads/orders/$script")
    done
    pgbench -n -M prepared --max-tries 100 -D size="$2" "${scripts[@]}" "${@:3}" "$1"
}

check_orders() {
    local found
    found=$(run_sql "$1" -f "$workloads/orders/contradictions.sql")
    [ -z "$found" ] || fail "$found"
}
