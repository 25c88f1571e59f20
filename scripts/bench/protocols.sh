#!/usr/bin/env bash
# What each replication protocol costs: one table of each, with one shard, on one cluster of four processes. Prints a table.
#   scripts/bench/protocols.sh [OPTION...]
#     --rounds N           rounds of puts without a delay; every second one takes the protocols in reverse order (8)
#     --delay MS           the second distance between nodes, one way; the first is 0 (20)
#     --in-flight N        calls in flight (64)
#     --warm MS            load before each measurement (200)
#     --count MS           the length of a measurement (1500)
#     --watch S            how long to watch one client's puts after the leader is killed (5)
#     --keys N             so many keys (1000)
#
# Values have 256 bytes, fsync is on. Gets use each table's own level. With the defaults it takes some six minutes.
set -eu
declare -A option=([rounds]=8 [delay]=20 [in-flight]=64 [warm]=200 [count]=1500 [watch]=5 [keys]=1000)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
read_options "$@"

protocols=(raft paxos primary_backup multi_primary quorum pbft)
declare -A policy=([primary_backup]='--ack sync' [multi_primary]='--conflict lww' [quorum]='--conflict lww')

create_tables() {
    local name
    for name in "${protocols[@]}"; do
        # shellcheck disable=SC2086
        "$capstan" table create "$name" --replication "$name" ${policy[$name]:-} --shards 1 --server "$servers" >/dev/null
    done
}

# Requests to tables without a leader go to the client's contact, and take a further hop unless that node has a replica.
node_with_leaderless_replicas() {
    local table
    for table in multi_primary quorum; do on 1 shard list "$table" | grep -ow 'n[1-4]' | sort -u; done |
        sort | uniq -d | sed -n '1s/n//p'
}

bench() { # TABLE OPTION...
    timeout 900 "$capstan" bench kv --table "$1" --json --keys "${option[keys]}" "${@:2}"
}

# All tables take turns in one client, whose compiler is then as warm for each. Prints a line of JSON for each turn.
in_turns() { # OPTION...
    local others=${protocols[*]:1}
    bench "${protocols[0]}" --beside "${others// /,}" --server "127.0.0.1:${native[$contact]}" --in-flight "${option[in-flight]}" "$@"
}

# Appends the throughput and the median latency of each turn to $work/TABLE.DELAY.OP. The first round only warms up.
measure() { # DELAY OP ROUNDS
    local line table
    in_turns --op "$2" --rounds "$(($3 + 1))" --warm "${option[warm]}ms" --count "${option[count]}ms" >"$work/cell" ||
        fail "a table has no figure" >&2
    while read -r line; do
        table=$(sed -E 's/^\{"table":"([a-z_]+)".*/\1/' <<<"$line")
        echo "$(figure %.0f throughput "$line") $(figure %.2f p50_millis "$line")" >>"$work/$table.$1.$2"
        said "$table, $1 ms, $2: $(tail -n 1 "$work/$table.$1.$2"), errors $(errors "$line")" >&2
    done < <(tail -n "+$((${#protocols[@]} + 1))" "$work/cell")
}

median() {
    sort -g | awk '{ all[NR] = $1 } END { print (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'
}

# Prints puts per second, their share of the first protocol's in the same round, their latency, and gets per second.
figures() { # TABLE DELAY
    local puts=$work/$1.$2.put
    printf ' %.0f | %.2f | %.2f | %.0f |' "$(cut -d' ' -f1 "$puts" | median)" \
        "$(paste -d' ' "$puts" "$work/${protocols[0]}.$2.put" | awk '{ print $1 / $3 }' | median)" \
        "$(cut -d' ' -f2 "$puts" | median)" "$(cut -d' ' -f1 "$work/$1.$2.get" | median)"
}

# Writes to $work/TABLE.death how long the slowest put of one client took while the leader was killed.
kill_leader() { # TABLE
    local leader load line
    leader=$(on 1 shard list "$1" --json | sed -n 's/.*"leader":"n\([0-9]*\)".*/\1/p')
    [ -n "$leader" ] || { echo 'no leader' >"$work/$1.death" && return; }
    : >"$work/begun"
    bench "$1" --op put --server "127.0.0.1:${native[leader % 4 + 1]}" --by-second --in-flight 1 \
        --warm 0s --count "${option[watch]}s" >"$work/cell" 2>"$work/begun" &
    load=$!
    until grep -q counting "$work/begun"; do
        kill -0 "$load" 2>/dev/null || fail "$(<"$work/begun")" >&2
        sleep 0.05
    done
    kill_node "$leader"
    wait "$load" || true
    line=$(<"$work/cell")
    if [[ $line =~ \{\"operations\":[1-9][^{]*\}\]\}$ && $(errors "$line") = 0 ]]; then
        echo "$(figure %.0f max_millis "$line") ms"
    else
        echo "no write within ${option[watch]} s, or errors"
    fi >"$work/$1.death"
    start_node "$leader"
    await_readiness
}

founders=4 begin_measured
on 1 cluster set splitting=off balancing=off >/dev/null
create_tables
contact=$(node_with_leaderless_replicas)
in_turns --op put --rounds 3 --warm 0s --count 3s >/dev/null
machine
measure 0 put "${option[rounds]}"
measure 0 get 1
echo "* ${option[delay]}ms" >"$links"
measure "${option[delay]}" put 1
measure "${option[delay]}" get 1
: >"$links"
for table in "${protocols[@]}"; do kill_leader "$table"; done

far="${option[delay]} ms apart"
echo "| protocol | puts/s | share | put p50 ms | gets/s | $far: puts/s | share | put p50 ms | gets/s | leader's death to next write |"
echo '| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |'
for table in "${protocols[@]}"; do
    echo "| $table |$(figures "$table" 0)$(figures "$table" "${option[delay]}") $(<"$work/$table.death") |"
done
echo
echo "Puts without a delay: medians of ${option[rounds]} rounds; all else: one. ${option[in-flight]} calls in flight, 256-byte values, ${option[keys]} keys, ${option[count]} ms counted."
stolen
