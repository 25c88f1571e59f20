#!/usr/bin/env bash
# A memory table with real processes: it evicts within its size, loses nothing while each node is killed in turn, and
# comes back empty after two nodes were killed, and after all were. A feed ends then with an error.
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

all() {
    "$capstan" "$@" --server "$servers" --deadline 60s
}

says() { # WORDS COMMAND...
    local output
    output=$("${@:2}" 2>&1 </dev/null) || true
    grep -qF -- "$1" <<<"$output" || fail "'${*:2}' does not say '$1': $output"
    said "$(grep -F -m 1 -- "$1" <<<"$output" | cut -c 1-220)"
}

metric() { # NODE NAME
    curl -s "http://127.0.0.1:$(admin_port "${native[$1]}")/metrics" | awk -v name="$2" 'index($0, name) == 1 { printf "%d", $2 }'
}

row_bytes_of() { # NODE
    metric "$1" 'capstan_memory_table_bytes{use="rows"}'
}

await_refill() { # NODE
    for _ in $(seq 300); do
        [ "$(row_bytes_of "$1")" != "$row_bytes" ] || { sleep 1 && return; }
        sleep 0.2
    done
    fail "n$1 was not refilled: the nodes have $(row_bytes_of 1), $(row_bytes_of 2) and $(row_bytes_of 3) bytes, not $row_bytes"
}

must_be_empty_and_writable() {
    [ -z "$(all kv scan --table cache)" ] || fail "rows have come back"
    all kv put again here --table cache >/dev/null
    says here all kv get again --table cache
}

begin_cluster
says 'LOSES ALL ROWS' all table create cache --durability memory --max-bytes 2MiB --shards 2
says 'storage.memory_tables' all table create huge --durability memory --max-bytes 1TiB
says 'durability=memory' all shard split cache --at k
seq 20000 | awk '{ print "key" $1 "\tvalue" $1 }' >"$work/rows"
all kv import "$work/rows" --table cache >/dev/null
says 'max_bytes' all table alter cache --max-bytes 1MiB
all kv put soon gone --ttl 1s --table cache >/dev/null
sleep 2
all kv scan --table cache >"$work/before"
! grep -q '^soon' "$work/before" || fail "an expired row is there"
row_bytes=$(row_bytes_of 1)
[ "$row_bytes" -gt 500000 ] && [ "$row_bytes" -le 786432 ] || fail "the rows take $row_bytes bytes"
said "$(wc -l <"$work/before") of 20000 rows are left, in $row_bytes bytes"
all backup create "$work/backup" >/dev/null

for n in 1 2 3; do
    kill_node "$n"
    start_node "$n"
    await_refill "$n"
done
all kv scan --table cache | cmp -s - "$work/before" || fail "a restart of one node has lost rows"
said "each node was killed in turn, and nothing is lost"

all feed cache --until now --cursor-file "$work/cursor"
kill_node 1 2
sleep 3
for n in 1 2; do launch_node "$n"; done
for n in 1 2; do await_node "$n"; done
must_be_empty_and_writable
says CAP-2101 all feed cache --until now --cursor-file "$work/cursor"

kill_node 1 2 3
for n in 1 2 3; do launch_node "$n"; done
for n in 1 2 3; do await_node "$n"; done
must_be_empty_and_writable
