#!/usr/bin/env bash
# Three nodes beside three Kafka brokers, both used by Kafka's own load tools, by turns: one idempotent producer with acks=all and records of
# 1,000 bytes, on six partitions with three replicas. In `produce-synced`, Kafka's topic has flush.messages=1; Capstan always syncs.
# `consume` reads what `produce` has written. Prints a table of medians.
#   scripts/bench/beside-kafka.sh [OPTION...]
#     --rounds N       each cell is measured so often (3), after one round for the compiler
#     --records N      of one cell (200000)
#     --profile DIR    a recording (JFR) of Capstan's first node there, of all rounds
here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
rounds=3 records=200000 profile=''
. "$here/cells.sh"

while [ $# -gt 0 ]; do
    [ $# -ge 2 ] || usage "'$1' is no option, or has no value"
    case $1 in
        --rounds) number "$1" "$2" 1 99 && rounds=$2 ;;
        --records) number "$1" "$2" 1000 999999 && records=$2 ;;
        --profile) mkdir -p "$2" && profile=$(cd "$2" && pwd) ;;
        *) usage "there is no option '$1'" ;;
    esac
    shift 2
done

. "$here/../live/kafka/nodes.sh"
from_maven org.apache.kafka:{kafka_2.13,kafka-tools}:4.4.0
trap 'end_nodes; [ -n "${KEEP:-}" ] || rm -rf "$work"' EXIT
classes="$installed/*"
declare -A addresses=() pids=()
tool() { "${java[@]}" -cp "$classes" "org.apache.kafka.tools.$1" "${@:2}" 2>>"$work/load.log" || fail "$(tail "$work/load.log")" >&2; }

CAPSTAN_JAVA_OPTS=${CAPSTAN_JAVA_OPTS:--Xms1g -Xmx1g} begin_kafka_nodes --set kafka.rebalance_delay=0s
addresses[capstan]=$bootstrap pids[capstan]=${pid[*]} voters=''
for slot in {1,2}0{1,2,3}; do native[slot]=$(free_port); done
for n in 1 2 3; do voters+=${voters:+,}$n@127.0.0.1:${native[200 + n]}; done
for n in 1 2 3; do
    printf '%s\n' process.roles=broker,controller "node.id=$n" "controller.quorum.voters=$voters" controller.listener.names=CONTROLLER \
        "listeners=PLAINTEXT://127.0.0.1:${native[100 + n]},CONTROLLER://127.0.0.1:${native[200 + n]}" "log.dirs=$work/k$n" \
        min.insync.replicas=2 group.initial.rebalance.delay.ms=0 >"k$n.properties"
    quietly "${java[@]}" -cp "$classes" kafka.tools.StorageTool format -t Y2Fwc3Rhbi1iZW5jaC0wMQ -c "k$n.properties"
    serve "$JDK25/bin/java" -Xms1g -Xmx1g -cp "$classes" kafka.Kafka "k$n.properties"
    pids[kafka]+=" $server" addresses[kafka]+=${addresses[kafka]:+,}127.0.0.1:${native[100 + n]}
done
for n in 1 2 3; do within 180 "broker $n listens" listens "${native[100 + n]}"; done
for system in capstan kafka; do
    create=(TopicCommand --bootstrap-server "${addresses[$system]}" --create --partitions 6 --replication-factor 3)
    tool "${create[@]}" --topic produce >/dev/null
    tool "${create[@]}" --topic produce-synced --config flush.messages=1 >/dev/null
done

# Prints the rate, and the median and 99th percentile of the latency.
load() { # SYSTEM OP
    if [ "$2" = consume ]; then
        tool ConsumerPerformance --bootstrap-server "${addresses[$1]}" --topic produce --num-records "$records" --timeout 60000 |
            awk -F', ' 'END { print $NF, "-", "-" }'
    else
        tool ProducerPerformance --bootstrap-server "${addresses[$1]}" --topic "$2" --num-records "$records" --record-size 1000 --throughput -1 \
            --command-property acks=all | sed -nE 's/.* sent, ([0-9.]+) records.* ([0-9]+) ms 50th.* ([0-9]+) ms 99th.*/\1 \2 \3/p'
    fi
}

# shellcheck disable=SC2086
cell() { # SYSTEM OP
    local before rate p50 p99 used
    before=$(processor_seconds ${pids[$1]})
    read -r rate p50 p99 < <(load "$1" "$2") || fail "$(tail "$work/load.log")"
    used=$(awk "BEGIN { print $(processor_seconds ${pids[$1]}) - $before }")
    printf '%s\t' "$2" 5 "$1" "$rate" "$p50" "$p99" "$(per_thousand "$used" "$records")" - | sed 's/$/0\n/' | tee -a "$rows"
}

round() { for op in produce produce-synced consume; do cell capstan "$op" && cell kafka "$op"; done; }

describe_machine
rows=/dev/null round
[ -z "$profile" ] || quietly "$JDK25/bin/jcmd" "${pid[1]}" JFR.start name=bench settings=profile
for _ in $(seq "$rounds"); do rows=$work/rows round; done
[ -z "$profile" ] || quietly "$JDK25/bin/jcmd" "${pid[1]}" JFR.stop name=bench filename="$profile/node.jfr"
awk -f "$here/statistics.awk" -f "$here/medians.awk" -v ops=produce,produce-synced,consume -v calls=5 "$work/rows"
