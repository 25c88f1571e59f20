#!/usr/bin/env bash
# Loads on three nodes: a COPY during a split and the death of its leader; concurrent index builds beside writers, none of which
# may fail; a restore that is killed and continued; imports into tables of several protocols.
#   scripts/live/sql-loads.sh [ROWS]
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
command -v pgbench >/dev/null || skip "pgbench is not installed"
rows=${1:-200000} database=capstan

sql() { # NODE STATEMENT
    psql "$(sql_url "$1" | sed "s/capstan\$/$database/")" -XAtq -v ON_ERROR_STOP=1 -c "$2"
}

await_row() { # NODE QUERY
    local begun=$SECONDS
    until sql "$1" "$2" | grep .; do
        [ $((SECONDS - begun)) -lt 120 ] || fail "no row for: $2"
        sleep 0.2
    done
}

require_sound() { # NODE
    [ "$(sql "$1" 'select count(*) from t where k > 0')" = "$rows" ] || fail "rows are missing"
    [ -z "$(sql "$1" 'check database')" ] || fail "damaged: $(sql "$1" 'check database')"
}

begin_cluster
sql 1 'create table t (k int primary key, v int, note text)'
leader=$(leader_of sql.capstan)
own=$((leader % 3 + 1)) other=$(((leader + 1) % 3 + 1))

{
    seq 1 $((rows / 2)) | awk '{ print $1 "\t" $1 "\tfirst half" }'
    until [ -e "$work/go" ]; do sleep 0.1; done
    seq "$rows" -1 $((rows / 2 + 1)) | awk '{ print $1 "\t" $1 "\tsecond half" }'
} | psql "$(sql_url "$own")" -Xq -v ON_ERROR_STOP=1 -1 -c 'truncate t' -c 'copy t from stdin' &
copy=$!
background+=" $copy"
await_row "$other" "select command, tuples_processed from pg_stat_progress_copy where tuples_processed > $((rows / 4))"
on "$other" shard split "$(on "$other" shard list sql.capstan | grep -oE '\bs[0-9]+\b' | head -n 1)" >/dev/null
kill_node "$leader"
touch "$work/go"
wait "$copy" || fail "the COPY did not survive"
start_node "$leader"
said "loaded $rows rows through a split and the death of n$leader"

cat >"$work/writer" <<END
\\set k random(1, $rows)
begin;
update t set v = -v where k = :k;
\\sleep 20 ms
commit;
END
mkfifo "$work/open"
psql "$(sql_url "$other")" -Xq -v ON_ERROR_STOP=1 <"$work/open" &
open=$!
exec 3>"$work/open"
echo 'begin; insert into t values (0, 0);' >&3
pgbench -n -c 2 -T 600 -P 1 -f "$work/writer" "$(sql_url "$other")" >"$work/writers" 2>&1 3>&- &
writers=$!
await_row "$own" "select state from pg_stat_activity where query like 'insert%' and state like 'idle in%'"
sql "$own" 'create unique index concurrently by_v on t (v)' 3>&- &
build=$!
background+=" $open $writers $build"
await_row "$other" "select command, phase from pg_stat_progress_create_index where current_locker_pid > 0"
psql "$(sql_url "$other")" -Xc '\d t' | grep 'by_v.*INVALID' || fail "the index is not shown as invalid"
echo 'commit;' >&3
exec 3>&-
wait "$open" || fail "the open transaction did not commit"
wait "$build" || fail "the build failed"
sql "$own" 'reindex index concurrently by_v'
sql "$own" 'create index concurrently few on t (abs(v)) where k < 100'
sql "$own" 'drop index concurrently few'
kill "$writers" || fail "the writers have stopped: $(tail -n 3 "$work/writers")"
! grep -E 'error|aborted|[1-9][0-9]* failed' "$work/writers" || fail "writers have failed"
require_sound "$own"
said "built indexes beside writers: $(awk '/^progress/ { printf "%.0f ", $4 }' "$work/writers")transactions a second"

on 1 backup create "$work/backup" >/dev/null
"$capstan" backup restore "$work/backup" --rename sql.capstan=sql.copy --rate 5000 --server "$servers" >/dev/null 2>&1 &
restore=$!
background+=" $restore"
until on 1 kv scan --table sql.copy --limit 2000 --json 2>/dev/null | [ "$(wc -l)" -gt 1000 ]; do
    kill -0 "$restore" || fail "the restore has ended too early"
done
kill -9 "$restore"
on 2 backup restore "$work/backup" --rename sql.capstan=sql.copy
database=copy
require_sound 3
said "continued a killed restore"

seq 5000 | sed 's/.*/k&\tv&/' >"$work/rows"
for protocol in raft paxos primary_backup 'quorum --conflict lww' 'multi_primary --conflict lww'; do
    table=${protocol%% *}
    # shellcheck disable=SC2086
    on 1 table create "$table" --shards 3 --replication $protocol >/dev/null
    on 1 kv import "$work/rows" --table "$table" | grep 'acknowledged 5000,' || fail "$table lacks rows"
done
