# Sourced after cluster.sh by the scripts that run pgbench. Gives
#   query URL SQL         prints the rows
#   check_balances URL    fails unless accounts, tellers, branches and history have the same sum

pgbench --version >/dev/null 2>&1 || skip "pgbench is not installed (Debian: postgresql)"

query() {
    psql -XAtq -v ON_ERROR_STOP=1 -c "$2" "$1"
}

check_balances() {
    local sums
    sums=$(query "$1" 'select sum(abalance) from pgbench_accounts union select sum(tbalance) from pgbench_tellers
        union select sum(bbalance) from pgbench_branches union select sum(delta) from pgbench_history')
    [[ $sums =~ ^-?[0-9]+$ ]] || fail "the balances differ: ${sums//$'\n'/, }"
    said "accounts, tellers, branches and history each add up to $sums"
}
