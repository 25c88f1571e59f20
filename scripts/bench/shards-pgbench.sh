#!/usr/bin/env bash
# pgbench's tpcb-like on a database that is split at every branch beside one that is not split, in alternating rounds: three
# processes, fsync on, prepared statements. A branch's accounts, its tellers and its own row each begin a shard, so a transaction
# commits in several. The clients use the node that leads the database's first shard at the start. The balancer runs until the warm-up ends.
#   scripts/bench/shards-pgbench.sh [OPTION...]
#     --scale N            branches, of 100,000 accounts each (10)
#     --clients N          (16)
#     --rounds N           each database is measured so often (7)
#     --warm S             seconds of load on each database before the first round (30)
#     --count S            seconds of a measurement (8)
set -euo pipefail
declare -A option=([scale]=10 [clients]=16 [rounds]=7 [warm]=30 [count]=8)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
. "$root/scripts/live/pgbench.sh"
read_options "$@"

declare -A contact=()

url() { # DATABASE
    sql_url "${contact[$1]:-$(leader_of "sql.$1")}" | sed "s|/capstan\$|/$1|"
}

measure() { # DATABASE [SECONDS]
    pgbench -n -c "${option[clients]}" -M prepared --max-tries 100 -T "${2:-${option[count]}}" "$(url "$1")" |
        awk '/^tps/ { printf "%.1f\n", $3 }'
}

split_at_branches() { # TABLE ROWS-PER-BRANCH
    query "$(url split)" "alter table $1 split at select generate_series(1, ${option[scale]} * $2, $2)"
}

begin_measured
on 1 cluster set splitting=off balance.delay=3s >/dev/null
for database in whole split; do
    query "$(sql_url 1)" "create database $database"
    pgbench -i -q -s "${option[scale]}" "$(url "$database")" 2>&1 | tail -n 1 >&2
done
split_at_branches pgbench_accounts 100000
split_at_branches pgbench_tellers 10
split_at_branches pgbench_branches 1
await_balance
contact[split]=$(leader_of sql.split)
for database in whole split; do measure "$database" "${option[warm]}" >/dev/null; done
on 1 cluster set balancing=off >/dev/null

machine
alternate whole split
for database in whole split; do check_balances "$(url "$database")" >&2; done
report transactions/s
echo "${option[scale]} branches, ${option[clients]} clients; the shards of 'split' are led by $(leaders sql.split)."
stolen
