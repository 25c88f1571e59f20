#!/usr/bin/env bash
# Transactions beside single puts and beside etcd's txn, in one run: three processes each, fsync on, 64 in flight,
# 256-byte values. Prints medians. The operations on one table take turns in one client, because the speed of a shared
# machine drifts; a ratio is the median of the ratios of the rounds.
#   scripts/bench/transactions.sh [OPTION...]
#     --rounds N           each cell is measured so often (15)
#     --warm S, --count S  seconds of load that do not count, and that do (1, 2)
#     --profile DIR        a recording (JFR) of the coordinator there for each cell, of a round of its own
#
# `capstan` is a table of one shard, as etcd has one Raft group; `capstan/three` has three shards. The client contacts
# the leader of the table's first shard. `capstan bench kv --help` explains the operations. etcd's txn puts the same
# two keys each time; beside-peers.sh says what etcd needs. A wrong final value of the counter ends the run.
set -eu

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
rounds=15 warm=1 count=2 profile=''
nodes=3 shards=1 in_flight=64 connections=1 contact=leader value_bytes=256 keys=100000
. "$here/cells.sh"

while [ $# -gt 0 ]; do
    [ $# -ge 2 ] || usage "'$1' is no option, or has no value"
    case $1 in
        --rounds) number "$1" "$2" 1 99 && rounds=$2 ;;
        --warm) number "$1" "$2" 1 600 && warm=$2 ;;
        --count) number "$1" "$2" 1 600 && count=$2 ;;
        --profile) profile=$2 && mkdir -p "$2" ;;
        *) usage "there is no option '$1'" ;;
    esac
    shift 2
done

. "$here/../live/cluster.sh"
. "$here/../jdk25.sh"
. "$here/etcd.sh"
require_jdk25 || exit 1
trap 'end_etcd; end_nodes; [ -n "${KEEP:-}" ] || rm -rf "$work"' EXIT
rows=$work/rows limit=$((330 + 3 * rounds * (warm + count)))

describe_machine
begin_capstan
"$capstan" table create three --shards 3 --deadline 60 --server "$servers" >/dev/null
begin_etcd

repeats=$rounds capstan_cells put,txn-one-shard
repeats=$rounds capstan_cells put,txn-two-shards,txn-two-shards-3pc,txn-read three
repeats=$rounds capstan_cells txn-counter
[ -z "$etcd_pids" ] || for _ in $(seq "$rounds"); do etcd_cells txn; done
if [ -n "$profile" ]; then
    for op in put txn-one-shard txn-counter; do profile_capstan "$op"; done
    for op in put txn-two-shards txn-read; do profile_capstan "$op" three; done
fi

echo
awk -f "$here/statistics.awk" -f "$here/transactions.awk" "$rows"
echo
echo "Medians of $rounds round(s); $in_flight in flight; $warm s of warming, $count s counted."
printf '%s' "$left_out"
