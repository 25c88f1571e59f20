#!/usr/bin/env bash
# What more machines give: the same SQL on a small and on a large cluster, whose nodes each get the same part of a core. Every
# cluster is new, and each node runs equally many transactions before it is measured. The nodes do without the optimizing compiler,
# whose work would take their quota. Three replicas, fsync on, prepared statements, and clients without pauses at every node.
# Requests are all that arrive at a node's replicas. It needs pgbench, and root for the quotas.
#
# Nodes on one machine share its caches, so each is slower beside many others. The small cluster is therefore measured twice:
# alone, and as one of so many that the machine has as many nodes as with the large one.
#   scripts/bench/growth.sh [OPTION...]
#     --small N, --large N   nodes (3, 12)
#     --percent N            of a core for each node (13)
#     --clients N            for each node (16)
#     --warm N               transactions of each client at full speed, before each measurement (150)
#     --count S              seconds of a measurement (20)
# WORK lists the kinds of transactions; the default is all that `script_of` has.
set -euo pipefail
declare -A option=([small]=3 [large]=12 [percent]=13 [clients]=16 [warm]=150 [count]=20)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
. "$here/quota.sh"
. "$root/scripts/live/pgbench.sh"
read_options "$@"
trap 'unthrottle; end_nodes; rm -rf "$work"' EXIT
kinds=${WORK:-select transfer repeatable-select repeatable-transfer sum hashed-select serial-insert}
tenants=96 rows=400 shards=48
# The balancer hurries while a cluster is set up and warmed. During a measurement it has its default.
hasty_delay=3s default_delay=1m

script_of() { # KIND
    local select='select balance from account where tenant = :tenant and id = :from;'
    local transfer='update account set balance = balance - 1 where tenant = :tenant and id = :from;
update account set balance = balance + 1 where tenant = :tenant and id = :to;'
    printf '\\set tenant random(1, %d)\n\\set from random(1, %d)\n\\set to :from + %d\n' "$tenants" $((rows / 2)) $((rows / 2))
    case $1 in
        select) echo "$select" ;;
        transfer) printf '%s\n' 'begin;' "$transfer" 'commit;' ;;
        repeatable-select) printf '%s\n' 'begin isolation level repeatable read;' "$select" 'commit;' ;;
        repeatable-transfer) printf '%s\n' 'begin isolation level repeatable read;' "$transfer" 'commit;' ;;
        sum) echo 'select sum(balance) from account where tenant = :tenant;' ;;
        hashed-select) printf '%s\n' "\\set id :tenant * $((rows / 2)) + :from" 'select body from document where id = :id;' ;;
        serial-insert) echo 'insert into event (tenant) values (:tenant);' ;;
        *) usage "'$1' is no kind of work" ;;
    esac
}

create_tables() { # NODE
    local statement
    for statement in \
        'create table account (tenant int, id int, balance bigint, primary key (tenant, id))' \
        "insert into account select tenant, id, 0 from generate_series(1, $tenants) tenant, generate_series(1, $rows) id" \
        "alter table account split at select generate_series(1, $tenants, $((tenants / shards)))" \
        "create table document (id int primary key, body text) with (partitioning = 'hash', shards = $shards)" \
        "insert into document select id, 'text' from generate_series(1, $(((tenants + 1) * rows / 2))) id"; do
        query "$(sql_url "$1")" "$statement"
    done
    [[ $kinds = *serial-insert* ]] || return 0
    query "$(sql_url "$1")" "create table event (id bigserial, tenant int, primary key (id) with (buckets = $shards))"
    query "$(sql_url "$1")" 'alter sequence event_id_seq per node cache 1000'
}

begin_nodes() { # CLUSTERS NODES-OF-EACH
    local first n
    CAPSTAN_JAVA_OPTS='-Xms256m -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
    export CAPSTAN_JAVA_OPTS
    adjacent_ports=1 pid=() native=() firsts=$(seq 1 "$2" $(($1 * $2)))
    for first in $firsts; do
        servers=''
        first_founder=$first begin_cluster --set storage.block_cache=16MiB --set loops=1
        for n in $(seq $((first + 3)) $((first + $2 - 1))); do add_node "$n"; done
        await_readiness
        on "$first" cluster set splitting=off "balance.delay=$hasty_delay" >/dev/null
        create_tables "$first" 2>"$work/notices" || fail "$(cat "$work/notices")"
    done
    await_balances
}

await_balances() {
    local first
    for first in $firsts; do await_balance "$first"; done
}

set_balance_delay() { # DELAY
    local first
    for first in $firsts; do on "$first" cluster set "balance.delay=$1" >/dev/null; done
}

# Runs pgbench at every node, and prints how many transactions have committed.
run_clients() { # KIND PGBENCH-OPTION...
    local n clients=()
    script_of "$1" >"$work/script"
    for n in "${!pid[@]}"; do
        pgbench -n -M prepared --max-tries 10 -f "$work/script" -c "${option[clients]}" "${@:2}" "$(sql_url "$n")" >"$work/clients$n" 2>&1 &
        clients+=($!)
    done
    for n in "${clients[@]}"; do wait "$n" || fail "pgbench has failed: $(grep -h -m 1 error "$work"/clients*)" >&2; done
    for n in "${!pid[@]}"; do cat "$work/clients$n"; done | awk '/actually processed/ { sum += $NF } END { print sum }'
}

# A line for each node.
requests() {
    local n
    for n in "${!pid[@]}"; do
        curl -sS -m 60 "http://127.0.0.1:$(admin_port "${native[n]}")/metrics" |
            awk '/^capstan_replica_requests_total/ { sum += $NF } END { printf "%d\n", sum }'
    done
}

# Notes a cluster's transactions a second, and the requests for each of them at the busiest node and at all.
measure() { # KIND CLUSTERS NODES-OF-EACH
    local committed
    set_balance_delay "$hasty_delay"
    run_clients "$1" -t "${option[warm]}" >/dev/null
    await_balances
    set_balance_delay "$default_delay"
    requests >"$work/before"
    throttle "${option[percent]}"
    committed=$(($(run_clients "$1" -T "${option[count]}") / $2))
    unthrottle
    requests | paste "$work/before" - | awk -v kind="$1" -v clusters="$2" -v nodes="$3" -v committed="$committed" -v seconds="${option[count]}" '
        { each = ($2 - $1) / committed; all += each / clusters; if (each > busiest) busiest = each }
        END { printf "%s %dx%d %.0f %.3f %.2f\n", kind, clusters, nodes, committed / seconds, busiest, all }' | tee -a "$work/figures" >&2
}

measure_all() { # CLUSTERS NODES-OF-EACH
    begin_nodes "$@"
    for kind in $kinds; do measure "$kind" "$@"; done
    kill_node "${!pid[@]}"
    rm -rf "$work"/n[0-9]*
}

for kind in $kinds; do script_of "$kind" >/dev/null; done
small=${option[small]} large=${option[large]}
((small >= 3 && large >= small)) || usage "--small must be at least 3, and --large at least as much"
machine
measure_all 1 "$small"
measure_all $((large / small)) "$small"
measure_all 1 "$large"
echo "| work | a second on $small nodes, alone | beside others | on $large | gain, alone | beside others | requests at the busiest of $small | of $large |"
echo '| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |'
awk '!($1 in alone) { alone[$1] = $3; busiest[$1] = $4; next }
    !($1 in beside) { beside[$1] = $3; next }
    { printf "| %s | %d | %d | %d | %.1f | %.1f | %.2f | %.2f |\n", $1, alone[$1], beside[$1], $3, $3 / alone[$1], $3 / beside[$1], busiest[$1], $4 }' "$work/figures"
echo
stolen
