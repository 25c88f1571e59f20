#!/usr/bin/env bash
# Three nodes of the first release are replaced one by one by nodes of today's program, back again, and
# forth again, while a client of the first release writes. Then the cluster's version is raised: from then
# on the old program is refused, on an old folder and on an empty one. Every acknowledged row is there, all
# replicas are equal, and the old client goes on.
#   scripts/live/mixed-versions.sh [ROWS_A_SECOND]     500 by default
# Builds the first release on first use, which takes some minutes.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/released.sh"
rate=${1:-500} chunk=1000
new=$capstan

said "the first release ($first_release) is built where it is missing"
old=$(released_capstan $first_release) || skip "the history does not reach back to $first_release: nothing was tried"
"$new" --version >/dev/null

# Chunk after chunk until the file `enough` is there. A chunk that fails must succeed when it is sent again.
write_on() { # TABLE
    local part
    for part in "$work/$1".part.*; do
        [ ! -e "$work/enough" ] || break
        import_chunk "$1" "$part" || { echo "$part" >>"$work/repeated"; import_chunk "$1" "$part"; } ||
            tail -n 3 "$work/$1.import" >>"$work/lasting-errors"
        cat "$work/$1.part" >>"$work/$1.acked"
    done
}

import_chunk() { # TABLE FILE
    "$old" kv import "$2" --table "$1" --rate "$rate" --acked "$work/$1.part" --server "$servers" >>"$work/$1.import" 2>&1
}

# Ends the node as an upgrade does, and starts it with this program.
replace_program() { # N PROGRAM
    kill -TERM "${pid[$1]}"
    while kill -0 "${pid[$1]}" 2>/dev/null; do sleep 0.05; done
    capstan=$2
    start_node "$1"
    capstan=$new
    await_readiness
    said "n$1 runs $([ "$2" = "$old" ] && echo "the first release" || echo "today's program")," \
        "$(cat "$work"/*.acked | wc -l) rows are acknowledged"
}

must_hold_all() {
    local table
    capstan=$old
    for table in words carts; do compare $table "$work/$table.rows" "$work/$table.acked"; done
    capstan=$new
    for table in words carts; do
        "$new" shard verify $table --wait 60 --server "$servers" >"$work/verify" 2>&1 || fail "$(cat "$work/verify")"
        said "$table: $(tail -n 1 "$work/verify")"
    done
}

capstan=$old
begin_cluster
"$old" table create words --server "$servers" >/dev/null
"$old" table create carts --replication quorum --conflict lww --server "$servers" >/dev/null
capstan=$new
make_rows $((rate * 1200)) "$work/rows"
for table in words carts; do
    sed "s/^/$table\//" "$work/rows" >"$work/$table.rows"
    split -a 4 -l $chunk "$work/$table.rows" "$work/$table.part."
    : >"$work/$table.acked"
    write_on $table &
    background+=" $!"
    writers+=${writers:+ }$!
done

"$new" backup create "$work/backups" --server "$servers" || fail "the old cluster cannot be saved"
for n in 1 2 3; do replace_program $n "$new"; done
said "$("$new" upgrade status --server "$servers")"
for n in 3 1 2; do replace_program $n "$old"; done
for n in 1 2; do replace_program $n "$new"; done
! "$new" upgrade finish --server "$servers" >"$work/raise" 2>&1 || fail "raised while n3 is old"
grep -q 'n3' "$work/raise" || fail "the refusal does not name n3: $(cat "$work/raise")"
said "refused: $(cat "$work/raise")"
replace_program 3 "$new"
"$new" upgrade finish --server "$servers" >"$work/raise" 2>&1 || fail "$(cat "$work/raise")"
said "$(cat "$work/raise")"

kill -TERM "${pid[3]}"
while kill -0 "${pid[3]}" 2>/dev/null; do sleep 0.05; done
capstan=$old must_not_start n3 "$work/n3" "${native[3]}" 'cluster version 15'
capstan=$old must_not_start n4 "$work/n4" "$(free_port)" 'cluster version 15'
start_node 3
await_readiness
said "n3 runs today's program again"

: >"$work/enough"
# shellcheck disable=SC2086
wait $writers
[ ! -e "$work/lasting-errors" ] || fail "a retry did not help: $(cat "$work/lasting-errors")"
said "$(cat "$work/repeated" 2>/dev/null | wc -l) chunks had to be sent again"
must_hold_all
