#!/usr/bin/env bash
# The only replica of a shard is to move to a node whose disk is full, then too small, and then fills during the move. Each
# time the job must fail and name the disk; no row may be lost, and the target must get its space back. With room the move works.
# Needs user namespaces (unshare -rm), to mount a file system of its own; is skipped without.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
if [ -z "${CAPSTAN_MOUNTS:-}" ] && unshare -rm true 2>/dev/null; then CAPSTAN_MOUNTS=yes exec unshare -rm "$0" "$@"; fi
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
[ -n "${CAPSTAN_MOUNTS:-}" ] || skip "no user namespaces here: nothing was tried"
adjacent_ports=1 founders=1

free_mib() {
    df --output=avail -BM "$work/n2" | tail -n 1 | tr -d ' M'
}

# Another file takes all but so many MiB of the target's disk.
leave_free() { # MIB
    rm -f "$work/n2/other-file"
    head -c "$(($(free_mib) - $1))M" /dev/zero >"$work/n2/other-file" 2>/dev/null || true
}

await() { # WHAT COMMAND...
    local until=$((SECONDS + 60))
    until "${@:2}"; do
        [ $SECONDS -lt $until ] || fail "waited in vain for $1"
        sleep 0.02
    done
}

target_says() { # PATTERN
    curl -s -m 5 "http://127.0.0.1:$(admin_port "${native[2]}")/status" | grep -q "$1"
}

begin_move() {
    on 1 shard move s2 --from n1 --to n2 >"$work/move" 2>&1 &
    mover=$!
}

move_must_fail() { # WORDS
    local status=0
    wait "$mover" || status=$?
    said "$(tail -n 1 "$work/move")"
    [ "$status" -eq 1 ] && grep -q "$1" "$work/move" || fail "the move ended with $status, and should fail with '$1'"
    on 1 shard list rows >"$work/shards"
    ! grep -w n2 "$work/shards" || fail "n2 is still a member"
}

mkdir "$work/n2"
mount -t tmpfs -o size=160m tmpfs "$work/n2"
begin_cluster --set log.segment_size=4MiB
on 1 cluster set balancing=off >/dev/null
on 1 table create rows --shards 1 --replicas 1 >/dev/null
# 48 MiB that the store cannot compress.
head -c 36M /dev/urandom | base64 -w 16384 | awk '{ printf "row-%06d\t%s\n", NR, $0 }' >"$work/rows"
on 1 kv import "$work/rows" --table rows --acked "$work/acked" >/dev/null
add_node 2
empty=$(free_mib)

leave_free 8
begin_move
move_must_fail 'the disk of node n2 is full'

leave_free 30
begin_move
move_must_fail 'the disk of node n2 has .* free, and the shard has about'

rm "$work/n2/other-file"
begin_move
await "the new replica" target_says '"shard":2,'
sleep 0.2
pause_node 2
leave_free 0
resume_node 2
move_must_fail 'the disk of node n2 is full'
on 1 kv put extra value --table rows
compare rows "$work/rows" "$work/acked"

rm "$work/n2/other-file"
has_space_back() { [ "$(free_mib)" -ge $((empty - 8)) ]; }
await "n2 to delete the half of the shard" has_space_back
# Until its next flush, the store may count the abandoned copy among the bytes that it has yet to write.
mount -o remount,size=320m "$work/n2"
await "n2 to take writes again" eval '! target_says "\"disk\":\"\(full\|exhausted\)"'
begin_move
wait "$mover" || fail "the move fails although there is room: $(tail -n 1 "$work/move")"
kill_node 2
start_node 2
compare rows "$work/rows" "$work/acked"
[ "$(on 2 kv get extra --table rows)" = value ] || fail "the write after the failed move is lost"
