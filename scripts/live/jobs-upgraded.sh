#!/usr/bin/env bash
# Five nodes of release 0.3 are upgraded one by one while clients of all protocols write and jobs are in progress.
# A copy is paused, and a saga retries.
# A dead node holds up a drain, a removal, a healing, an alteration and a CQL index. A DynamoDB
# index and SQL's cleanup begin just before the first node stops. Short jobs follow each other all the time.
# Afterwards every job must end, and no acknowledged row may be missing.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
. "$root/scripts/released.sh"
from_conda python=3.12 boto3 cassandra-driver psycopg
export AWS_EC2_METADATA_DISABLED=true PYTHONDONTWRITEBYTECODE=1
with_gateways='dynamodb cql etcd' new=$capstan
old=$(released_capstan $third_release) || skip "the history does not reach back to $third_release: nothing was tried"
clients=("$installed/bin/python" "$root/scripts/live/gateways/writers.py" "$work")
indexes=("$installed/bin/python" "$root/scripts/live/gateways/indexes.py" "$work")

ask() { "$capstan" "$@" --server "$servers" </dev/null; }
list_jobs() { ask job list --all >"$work/jobs" && cat "$work/jobs"; }
is_listed() { grep -qE "^\S+ +$1 +$2 " "$work/jobs"; } # KIND STATE
has_job() { list_jobs && is_listed "$@"; }
all_have_ended() { list_jobs && ! grep -qE '^\S+ +\S+ +(running|paused|cancelling|failing) ' "$work/jobs"; }

leave_garbage() {
    quietly ask sql -c 'CREATE TABLE scrap AS SELECT generate_series(1, 5000) AS id' -c 'DROP TABLE scrap'
}

# Its last step comes after the pivot, and is tried until the row in its way is gone.
begin_saga() {
    # Without a nextval before it, lastval fails with 55000, after which a saga tries again.
    quietly ask sql -c 'CREATE TABLE steps (id int PRIMARY KEY)' -c 'INSERT INTO steps VALUES (2)' \
        -c "CREATE FUNCTION pass() RETURNS void LANGUAGE plpgsql
            AS 'BEGIN IF EXISTS (SELECT FROM steps WHERE id = 2) THEN PERFORM lastval(); END IF; END'"
    cat >"$work/saga.yaml" <<'END'
name: patient
retry: {longest_pause: 2s}
steps:
  - {name: first, pivot: true, sql: {statement: INSERT INTO steps VALUES (1)}}
  - {name: last, sql: {statement: SELECT pass()}}
END
    ask saga run "$work/saga.yaml" --id patient --no-wait
}

saga_is_done() { ask saga list | grep -w done; }

# A command may fail while its node restarts.
short_jobs() {
    local n=1
    while [ ! -e "$work/enough" ]; do
        n=$((n % 3 + 1))
        ask shard split ranges --at m || true
        ask shard merge ranges --at m || true
        ask shard move s1 --leader --to "n$n" || true
        ask directory move tenants acme --to "n$n" || true
    done
}

upgrade() { # N
    kill -TERM "${pid[$1]}"
    while kill -0 "${pid[$1]}" 2>/dev/null; do sleep 0.05; done
    capstan=$new start_node "$1"
    said "n$1 runs today's program; $(wc -l <"$work/acknowledged") rows are acknowledged"
}

capstan=$old
begin_cluster
quietly ask cluster set balancing=off splitting=off node.replace_after=20s
"${clients[@]}" create
"${indexes[@]}" load
begin_saga
quietly ask table create ranges --partitioning range --shards 1
quietly ask table create tenants --partitioning directory --replicas 1
quietly ask table create altered --shards 1
quietly ask table create bulk --shards 8
make_rows 50000 "$work/rows"
quietly ask kv import "$work/rows" --table bulk --acked "$work/imported"
: >"$work/acknowledged"
"${clients[@]}" write >"$work/errors" 2>&1 &
writers=$! background+=" $!"

ask table alter bulk --replication paxos >"$work/copy" 2>&1 &
background+=" $!"
until grep -q '^job ' "$work/copy" || ! kill -0 $! 2>/dev/null; do sleep 0.05; done
copy=$(sed -n 's/^job \([0-9]*\):.*/\1/p' "$work/copy" | head -n 1)
ask job pause "$copy"
for n in 4 5; do add_node "$n"; done
# No replica of this table moves while another one is down.
quietly ask table create carts --replication quorum --conflict lww --read-quorum one --write-quorum all --shards 16
ask table alter altered --replicas 1 >"$work/alter" 2>&1 &
background+=" $!"
until [ -s "$work/alter" ]; do sleep 0.02; done
sleep 0.3
kill_node 5
within 90 "n5 is being healed" has_job heal running
ask node drain n5 --no-wait
ask node remove n4 --no-wait
short_jobs >"$work/short" 2>&1 &
writers+=" $!" background+=" $!"
leave_garbage
list_jobs
"${indexes[@]}" begin

for n in 1 2 3 4; do upgrade "$n"; done
capstan=$new
list_jobs
for kind in drain remove heal alter; do is_listed $kind running || fail "the $kind job has ended too early"; done
start_node 5
within 60 "the cluster's version is raised" ask upgrade finish
leave_garbage
ask job resume "$copy"
! saga_is_done || fail "the saga has ended too early"
quietly ask sql -c 'DELETE FROM steps WHERE id = 2'
within 60 "the saga has completed" saga_is_done
: >"$work/enough"
# shellcheck disable=SC2086
wait $writers
within 120 "SQL's cleanup has run as a job" has_job cleanup 'done .* SQL'
within 240 "all jobs have ended" all_have_ended
cat "$work/jobs"
for kind in move leader split merge directory copy drain remove index; do
    is_listed $kind done || fail "no $kind job is done: $(tail "$work/short")"
done
within 60 "every acknowledged row is there" "${clients[@]}" check 1 "$work/acknowledged"
within 60 "the new indexes are complete" "${indexes[@]}" check
compare bulk "$work/rows" "$work/imported"
! grep -m 3 'internal error' "$work"/n?.log || fail "a node has logged a defect"
