#!/usr/bin/env bash
# The p99 latency of puts while a follower of their shard moves to a fourth node, beside that of the seconds before: four
# processes, fsync on, 256-byte values. Each round has a new table. A figure is the median of the seconds' p99.
#   scripts/bench/shards-move.sh [OPTION...]
#     --rounds N           so many moves (5)
#     --warm S             seconds of load that do not count (5)
#     --before S           seconds that count as usual (5)
#     --during S           the load goes on for so long after them; the move counts until it ends (20)
#     --in-flight N        calls in flight (64)
#     --keys N             so many keys (200000)
set -eu
declare -A option=([rounds]=5 [warm]=5 [before]=5 [during]=20 [in-flight]=64 [keys]=200000)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
read_options "$@"

# The median p99 of these seconds of the load, which are numbered from 1.
p99() { # FIRST LAST
    sed 's/.*"seconds":\[//' "$work/cell" | grep -oE '"p99_millis":[0-9.]+' | cut -d: -f2 | sed -n "$1,$2p" | sort -n |
        awk '{ sorted[NR] = $1 } END { print sorted[int((NR + 1) / 2)] }'
}

second_of_load() {
    echo $((($(date +%s%3N) - counting_since) / 1000 + 1))
}

run_round() { # TABLE
    local leader shard load first='' last line
    on 1 table create "$1" --shards 1 >/dev/null
    leader=$(leader_of "$1")
    on 1 shard list "$1" --json >"$work/shard"
    shard=$(field shard "$(<"$work/shard")")
    : >"$work/begun"
    on "$leader" bench kv --op put --table "$1" --json --by-second --keys "${option[keys]}" --in-flight "${option[in-flight]}" \
        --warm "${option[warm]}s" --count $((option[before] + option[during]))s >"$work/cell" 2>"$work/begun" &
    load=$!
    until grep -q counting "$work/begun"; do
        kill -0 "$load" 2>/dev/null || fail "$(<"$work/begun")"
        sleep 0.05
    done
    counting_since=$(date +%s%3N)
    sleep "${option[before]}"
    # The move begins with the command's first line, after its JVM has started.
    while read -r line; do
        : "${first:=$(second_of_load)}"
        last=$(second_of_load)
        echo "$line" >"$work/move"
    done < <(on 1 shard move "$shard" --from "n$(node_of_shard 1 "$leader")" --to "n$(node_of_shard 0)")
    wait "$load"
    grep -q ': done$' "$work/move" || fail "the move has failed: $(cat "$work/move")"
    said "the move took seconds $first to $last of $((option[before] + option[during])); errors: $(errors "$(<"$work/cell")")" >&2
    record usual "$(p99 1 "${option[before]}")"
    record 'during a move' "$(p99 "$first" "$last")"
    on 1 table drop "$1" >/dev/null
}

# A node that holds the round's shard (1) or does not (0).
node_of_shard() { # HOLDS [EXCEPT]
    local n
    for n in 1 2 3 4; do
        [ "$n" = "${2:-}" ] || [ "$(grep -cw "n$n" "$work/shard")" != "$1" ] || break
    done
    echo "$n"
}

founders=4 begin_measured
on 1 cluster set splitting=off balancing=off >/dev/null
machine
for round in $(seq "${option[rounds]}"); do run_round "moved$round"; done
report 'p99 ms'
echo "${option[in-flight]} in flight at the leader, ${option[keys]} keys."
stolen
