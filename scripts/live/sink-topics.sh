#!/usr/bin/env bash
# A sink delivers a table to the cluster's own topic, first without any Kafka port, while its node is killed and the next one frozen.
# Java's consumer must get each change once, with read_uncommitted. Then Kafka's tables are restored under a producer and a group.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
. "$root/scripts/live/kafka/broker.sh"
topic=own.public.notes caught_up='"lag_seconds":[0-5],'

await_sink() { # NODE PATTERN; sets `runner`
    local shown until=$((SECONDS + 180))
    until shown=$(on "$1" sink show own --json 2>&1) && [[ $shown =~ $2 ]]; do
        ((SECONDS < until)) || fail "the sink does not show $2: $shown"
        sleep 2
    done
    runner=$(sed 's/.*"node":"n\([0-9]\)".*/\1/' <<<"$shown")
}

await_successor() {
    former=$runner
    await_sink $((former % 3 + 1)) "\"node\":\"n[^$former]\".*$caught_up"
    said "n$runner has taken the sink from n$former"
}

compare_topic() {
    (kafka_java -Disolation=read_uncommitted Topics "$kafka_plain" replay "$work" $topic) | tee "$work/counts"
    [ -s "$work/counts" ] || fail "$(tail -n 12 "$kafka/log")"
    ! grep -q repeated "$work/counts" || fail "changes were repeated"
    query "$url" "select to_json(t) from notes t" | sort | cmp - <(sort "$work/$topic") || fail "the topic differs from the table"
}

mkdir "$kafka"
"$JDK25/bin/javac" -proc:none -cp "$installed/*" -d "$kafka" "$root"/scripts/live/kafka/{Topics,Restored}.java
CAPSTAN_KAFKA_DEFAULT_PARTITIONS=4 begin_cluster --disk held
url=$(sql_url 1 2 3)
query "$url" "create table notes (id int primary key, body text); insert into notes select i, md5(i::text) from generate_series(1, 30000) i"
cat >"$work/notes.sql" <<'SQL'
\set id random(1, 50)
insert into notes values (:id, md5(random()::text)) on conflict (id) do update set body = excluded.body;
delete from notes where id = 51 - :id;
SQL
writers=()
for n in 1 2 3; do
    own_url=$(sql_url $n)
    until [ -e "$work/enough" ] || [ ! -d "$work" ]; do
        pgbench -n -R 15 -T 5 --max-tries 10 -f "$work/notes.sql" "$own_url" >/dev/null 2>&1 || sleep 1
    done &
    writers+=($!) background+=" $!"
done

on 1 sink create own --to topics: --database capstan --table notes --resolved 2s
await_sink 1 '"messages":[1-9]'
kill_node "$runner"
said "killed n$runner"
await_successor
with_gateways=kafka start_node "$former"
kafka_plain=127.0.0.1:${native[1001 + 10 * former]} broker=$former
pause_node "$runner"
await_successor
resume_node "$former"
sleep 5
touch "$work/enough"
wait "${writers[@]}"
compare_topic

(kafka_java Restored "$kafka_plain" "$work/restored") &
clients=$! background+=" $!"
until curl -s "http://127.0.0.1:$(admin_port "${native[broker]}")/metrics" | grep '^capstan_kafka_consumer_lag.*"readers".*"events"'; do
    kill -0 $clients 2>/dev/null || fail "$(tail -n 12 "$kafka/log")"
    sleep 2
done
on 1 backup create "$work/backups" --table 'kafka:*'
sleep 3
on 1 backup restore "$work/backups" --table 'kafka:*' --replace
touch "$work/restored-earlier"
sleep 10
touch "$work/restored"
wait $clients || fail "$(tail -n 12 "$kafka/log")"
await_sink 1 'was restored'
on 1 sink resync own --table notes
await_sink 1 "\"state\":\"running\".*$caught_up"
compare_topic
