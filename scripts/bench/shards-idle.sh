#!/usr/bin/env bash
# The processor time of three idle nodes before and after they get a table of many shards, with statistics, splitting and the
# balancer on. A round should last a minute or more, because the nodes estimate all sizes again once a minute.
#   scripts/bench/shards-idle.sh [OPTION...]
#     --shards N           (1000)
#     --rounds N           measurements without the table, and as many with it (3)
#     --warm S             seconds of rest before the first measurement of each kind (60)
#     --count S            seconds of a measurement (60)
set -eu
declare -A option=([shards]=1000 [rounds]=3 [warm]=60 [count]=60)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
read_options "$@"

used() {
    local n
    for n in 1 2 3; do echo "$(processor_seconds "${pid[$n]}")"; done
}

# The busiest node counts: one of them runs the balancer.
measure_rounds() { # CASE
    sleep "${option[warm]}"
    for _ in $(seq "${option[rounds]}"); do
        used >"$work/before"
        sleep "${option[count]}"
        record "$1" "$(used | paste "$work/before" - | awk -v seconds="${option[count]}" '
            $2 - $1 > most { most = $2 - $1 }
            END { printf "%.2f", 100 * most / seconds }')"
    done
}

begin_measured
machine
measure_rounds 'no table'
on 1 table create many --shards "${option[shards]}" --deadline 60 >/dev/null
await_readiness
await_balance
measure_rounds "${option[shards]} shards"
report "% of a core, the busiest node"
echo "The shards are led by $(leaders many)."
stolen
