#!/usr/bin/env bash
# Clients of SQL, CQL, DynamoDB and etcd write at a majority. Meanwhile one node grows to four, two tables change their
# protocol, and the first node is killed and returns. A backup that is taken without it is restored into a new cluster.
# No acknowledged row may be missing from the first cluster, and none from before the backup from the second.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
from_conda python=3.12 boto3 cassandra-driver psycopg
export AWS_EC2_METADATA_DISABLED=true
with_gateways='dynamodb cql etcd'
clients=("$installed/bin/python" "$root/scripts/live/gateways/writers.py" "$work")

all_have_written_since() { # LINE
    [ "$(tail -n "+$1" "$work/acknowledged" | cut -d' ' -f1 | sort | uniq -c | awk '$1 >= 20' | wc -l)" -eq 4 ]
}

await_writes() { # WHEN
    within 90 "all four protocols write $1" all_have_written_since "$(wc -l <"$work/acknowledged")"
}

can_stop() { # N
    [ "$(http "$1" safe-to-stop)" = 200 ]
}

has_grown() {
    on 1 status | tee "$work/status"
    ! grep -qE 'declare|is being altered' "$work/status" && can_stop 1
}

founders=1 begin_cluster
"${clients[@]}" create
: >"$work/acknowledged"
"${clients[@]}" write >"$work/errors" 2>&1 &
writers=$! background+=" $!"
await_writes "to one node"

for n in 2 3 4; do add_node "$n"; done
within 400 "all tables have their declared replicas" has_grown
for table in dynamodb.boxes etcd.keys; do quietly on 2 table alter "$table" --replication paxos --deadline 60 </dev/null; done
await_writes "after two tables have changed to Paxos"

within 120 "n1 is not needed" can_stop 1
kill_node 1
await_writes "without n1"
cp "$work/acknowledged" "$work/before-backup"
on 2 backup create "$work/backups"
start_node 1
await_readiness
await_writes "after n1 has returned"
: >"$work/enough"
wait "$writers"
within 60 "the first cluster has every acknowledged row" "${clients[@]}" check 1 "$work/acknowledged"
cat "$work/output"
! grep -m 3 'internal error' "$work"/n?.log || fail "a node has logged a defect"

kill_node 1 2 3 4
rm -rf "$work"/n?
native=() servers='' pid=()
begin_cluster
on 1 backup restore "$work/backups" --deadline 60
# CQL refuses queries until it has built its index anew, and DynamoDB's index may lag.
within 120 "the new cluster has every row from before the backup" "${clients[@]}" check 2 "$work/before-backup"
cat "$work/output"
