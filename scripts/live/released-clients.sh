#!/usr/bin/env bash
# The clients of both releases write, read their own writes and scan while their tables are split, merged and moved and
# a node is killed, and while partitions of a directory table move. Then the commands of those releases list the
# cluster and export the tables, commit a transaction over two shards, back up and restore a split table, and alter and
# restore a directory table without touching its directory. All the time, the cluster also has a table of every kind
# that those releases do not know.
# Builds the releases on first use, which takes some minutes.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/released.sh"
. "$root/scripts/jdk25.sh"
require_jdk25
releases=("$first_release" "$second_release")
declare -A program=() client=()
declare -A new_kinds=(
    [paxos]='paxos --replicas 4 --phase-two-quorum 2'
    [synchronous]='primary_backup --ack sync'
    [asynchronous]='primary_backup --ack async'
    [multi_primary]='multi_primary --conflict lww'
    [pbft]='pbft'
    [memory]='raft --durability memory --max-bytes 1MiB'
    [quorum_crdts]='quorum --conflict crdt'
    [multi_primary_crdts]='multi_primary --conflict crdt'
)

create_new_kinds() {
    local table
    for table in "${!new_kinds[@]}"; do
        # shellcheck disable=SC2086
        on 1 table create "$table" --shards 1 --replication ${new_kinds[$table]} >/dev/null
        case $table in
            *_crdts) on 1 crdt increment row 7 --table "$table" ;;
            *) on 1 kv put row 7 --table "$table" ;;
        esac >/dev/null
    done
    said "created ${!new_kinds[*]}"
}

must_keep_new_kinds() {
    local table
    for table in "${!new_kinds[@]}"; do
        on 1 shard verify "$table" --wait 60 >"$work/verify" || fail "$(<"$work/verify")"
        [ "$(on 1 kv get row --table "$table")" = 7 ] || fail "$table has lost its row"
    done
    said "the tables of the new kinds have kept their rows"
}

start_client() { # RELEASE
    local state=${program[$1]%/*}/.capstan classpath
    classpath=$(<"$state/$(<"$state/current")/classpath"):$work/$1
    "$JDK25/bin/javac" -nowarn -proc:none -cp "$classpath" -d "$work/$1" "$root/scripts/live/clients/CountingClient.java"
    on 1 table create "hashed_$1" --shards 2 >/dev/null
    on 1 table create "ordered_$1" --partitioning range >/dev/null
    on 1 table create "tenants_$1" --partitioning directory >/dev/null
    # shellcheck disable=SC2086
    "$JDK25/bin/java" -XX:TieredStopAtLevel=1 -cp "$classpath" CountingClient "$work/enough" "hashed_$1" "ordered_$1" \
        "tenants_$1" ${servers//,/ } >"$work/$1.out" 2>&1 &
    client[$1]=$!
    background+=" $!"
}

# Each client finishes another round.
await_rounds() {
    local release rounds
    for release in "${releases[@]}"; do
        rounds=$(grep -c '^round' "$work/$release.out" || true)
        while [ "$(grep -c '^round' "$work/$release.out")" -le "$rounds" ]; do
            kill -0 "${client[$release]}" 2>/dev/null || fail "the client of $release: $(tail -n 12 "$work/$release.out")"
            sleep 0.1
        done
    done
}

# Runs `capstan shard COMMAND TABLE ARGUMENT...` for all four tables.
change_all() { # COMMAND ARGUMENT...
    local release table
    for release in "${releases[@]}"; do
        for table in "hashed_$release" "ordered_$release"; do on 1 shard "$1" "$table" "${@:2}" >/dev/null; done
    done
    said "shard $*"
}

# Runs `capstan directory COMMAND TABLE ARGUMENT...` for both directory tables.
change_directories() { # COMMAND ARGUMENT...
    local release
    for release in "${releases[@]}"; do on 1 directory "$1" "tenants_$release" "${@:2}" >/dev/null; done
    said "directory $*"
}

must_export_all() { # RELEASE TABLE
    "${program[$1]}" kv export "$work/rows.jsonl" --table "$2" --server "$servers" >/dev/null
    [ "$(sort -u "$work/rows.jsonl" | wc -l)" -eq 40 ] || fail "$1 exports $(wc -l <"$work/rows.jsonl") rows of $2"
    rm "$work/rows.jsonl"
}

for release in "${releases[@]}"; do
    program[$release]=$(released_capstan "$release") || skip "the history does not reach back to $release"
done
founders=4 begin_cluster
create_new_kinds
for release in "${releases[@]}"; do start_client "$release"; done
await_rounds
change_all split --at row20
change_all split --at row40
change_directories move row15 --to n1,n2,n3
kill_node 2
said "killed n2"
await_rounds
change_all split --at row30
start_node 2
await_readiness
change_all merge --at row20
add_node 5
await_readiness
change_directories move row25 --to n1,n2,n5
change_directories reset row15
on 1 node drain n3 >/dev/null
said "drained n3"
await_rounds
touch "$work/enough"

for release in "${releases[@]}"; do
    wait "${client[$release]}" || fail "the client of $release: $(tail -n 12 "$work/$release.out")"
    said "$release: $(tail -n 1 "$work/$release.out")"
    for command in 'table list' 'node list' "shard list ordered_$release"; do
        # shellcheck disable=SC2086
        "${program[$release]}" $command --server "$servers" >/dev/null
    done
    for table in "hashed_$release" "ordered_$release" "tenants_$release"; do
        must_export_all "$release" "$table"
        on 1 shard verify "$table" --wait 60 >"$work/verify" || fail "$(<"$work/verify")"
    done
done

present=$capstan
table=ordered_$second_release
capstan=${program[$second_release]}
printf 'put row10/n first\nput row49/n last\ncommit\n' | on 1 kv txn --table "$table" >/dev/null
# That release reads every table without quorum options as of one time, which ack=async and PBFT refuse.
on 1 backup create "$work/backups" --table "$table,tenants_$second_release" >/dev/null
on 1 table drop "$table" >/dev/null
on 1 backup restore "$work/backups" --table "$table" >/dev/null
must_export_all "$second_release" "$table"
[ "$(on 1 kv get row49/n --table "$table")" = last ] || fail "the restored table lacks the transaction"
said "$second_release committed over two shards, backed the table up, and restored it"

table=tenants_$second_release
on 1 table alter "$table" --version-age 20m >/dev/null
on 1 kv delete row25/n --table "$table" >/dev/null
on 1 backup restore "$work/backups" --table "$table" --replace >/dev/null
must_export_all "$second_release" "$table"
capstan=$present
on 1 directory list "$table" | grep -q '^row25 .* n1,n2,n5 .* placed$' || fail "$(on 1 directory list "$table")"
said "$second_release altered a directory table and restored its rows, and it kept its entry"
must_keep_new_kinds
