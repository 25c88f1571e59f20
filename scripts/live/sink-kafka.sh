#!/usr/bin/env bash
# A sink delivers pgbench's tables to a real Kafka broker, over TLS and SASL. Meanwhile its node is killed, its next node is
# frozen and comes back as a former runner, the broker is killed for longer than version_age, shards split, a table is truncated,
# and all nodes are killed. Each change must follow the one before it, and replaying the topics must give the tables.
# Then a sink without transactions, a large row and its deletion, a deleted and a missing topic, a wrong password, and brokers
# that the nodes do not allow.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
. "$root/scripts/live/kafka/broker.sh"
tables=(pgbench_accounts pgbench_tellers pgbench_branches pgbench_history notes) sink_name=bank

sink() {
    "$capstan" sink "$@" --server "$servers" --deadline 60
}

await_sink() { # NODE PATTERN; sets `runner`
    local shown until=$((SECONDS + 180))
    until shown=$(on "$1" sink show "$sink_name" --json 2>&1) && [[ $shown =~ $2 ]]; do
        ((SECONDS < until)) || fail "the sink does not show $2: $shown"
        sleep 3
    done
    runner=$(sed 's/.*"node":"n\([0-9]\)".*/\1/' <<<"$shown")
}

await_successor() {
    former=$runner
    await_sink $((former % 3 + 1)) "\"node\":\"n[^$former]\".*$caught_up"
    said "n$runner has taken the sink from n$former"
}

write_through() { # URL
    until [ -e "$work/enough" ] || [ ! -d "$work" ]; do
        pgbench -n -R 15 -T 5 --max-tries 10 -b tpcb-like -f "$work/notes.sql" "$1" >/dev/null 2>&1 || sleep 1
    done
}

compare_topics() { # TABLE...
    local table
    topics replay "$work" "${@/#/$sink_name.public.}"
    for table; do
        query "$url" "select to_json(t) from $table t" | sort >"$work/rows"
        [ -s "$work/rows" ] && sort "$work/$sink_name.public.$table" | cmp - "$work/rows" || fail "the topic of $table differs"
        said "the topic gives the $(wc -l <"$work/rows") rows of $table"
    done
}

refused() { # WORDS NAME OPTION...
    ! sink create "${@:2}" --database capstan --table pgbench_branches >"$work/said" 2>&1 || fail "sink $2 was not refused"
    grep -F "$1" "$work/said" || fail "$(<"$work/said")"
}

begin_broker
"$capstan" secrets create-key "$work/key" >/dev/null
begin_cluster --disk held --key-file "$work/key" --job-hosts "$kafka_secure,$kafka_misnamed"
url=$(sql_url 1 2 3) caught_up='"lag_seconds":[0-5],'
pgbench -i -q "$url" 2>/dev/null
query "$url" 'create table notes (id int primary key, body text)'
on 1 table alter sql.capstan --version-age 10s >/dev/null
cat >"$work/notes.sql" <<'SQL'
\set id random(1, 50)
insert into notes values (:id, md5(random()::text)) on conflict (id) do update set body = excluded.body;
delete from notes where id = 51 - :id;
SQL
writers=()
for n in 1 2 3; do
    write_through "$(sql_url $n)" &
    writers+=($!) background+=" $!"
done

echo "$kafka_password" >"$work/password"
secure=(--to "kafkas://$kafka_secure" --tls-ca "$kafka/certs/ca.crt" --tls-cert "$kafka/certs/node.crt" --tls-key "$kafka/certs/node.key" --sasl-user ann)
sink create bank --database capstan "${tables[@]/#/--table=}" --resolved 3s --no-wait "${secure[@]}" --sasl SCRAM-SHA-512 --secret-file "$work/password"
await_sink 1 '"messages":[1-9]'
kill_node "$runner"
said "killed n$runner"
await_successor
start_node "$former"

query "$url" 'alter table pgbench_accounts split at values (30000)' >/dev/null
pause_node "$runner"
said "split a shard, and froze n$runner"
await_successor
resume_node "$former"
sleep 5

topics grow bank.public.pgbench_tellers 7
kill_broker
said "killed the broker"
query "$url" 'alter table pgbench_accounts split at values (60000)' >/dev/null
query "$url" 'truncate notes'
sleep 25
sink list
curl -s "http://127.0.0.1:$(admin_port "${native[1]}")/metrics" | grep -E '^capstan_job_lag_seconds.*"bank".* ([2-9]|[0-9]{2})[0-9]\.' || fail "the metric shows no lag"
kill_node 1 2 3
said "split a shard, truncated a table, and killed all nodes"
for n in 1 2 3; do launch_node "$n"; done
for n in 1 2 3; do await_node "$n"; done
start_broker
await_sink 1 "$caught_up"
touch "$work/enough"
wait "${writers[@]}"
compare_topics "${tables[@]}"
check_balances "$url"

sink create plain --database capstan --table pgbench_tellers --no-transactions --resolved 3s "${secure[@]}" --sasl PLAIN --secret-file "$work/password"
kill_broker
query "$url" 'update pgbench_tellers set filler = tid'
sleep 35
start_broker
sink_name=plain await_sink 1 "$caught_up"
sink_name=plain compare_topics pgbench_tellers
sink drop plain

sink alter bank "${secure[@]}" --sasl PLAIN --secret-file "$work/password"
for statement in "insert into notes values (0, repeat('\"', 900000))" 'delete from notes where id = 0'; do
    topics set bank.public.notes max.message.bytes 1000000
    sleep 1
    query "$url" "$statement"
    await_sink 1 'blocked.*max.message.bytes'
    topics set bank.public.notes max.message.bytes 4000000
    compare_topics notes
done

topics delete bank.public.notes
await_sink 1 "blocked.*created again.*sink resync bank --table 'notes'"
kill_node "$runner"
start_node "$runner"
sleep 15
await_sink 1 'blocked.*created again'
sink resync bank --table notes
compare_topics notes
sleep 5
! sink show bank | grep blocked || fail "the resync has not ended the block"

kill_broker
echo auto.create.topics.enable=false >>"$kafka/settings"
start_broker
refused 'has no topic forgotten.public.pgbench_branches' forgotten "${secure[@]}" --sasl SCRAM-SHA-512 --secret-file "$work/password"

echo wrong >"$work/password"
refused 'Authentication failed' guessing "${secure[@]}" --sasl SCRAM-SHA-512 --secret-file "$work/password"
query "$url" 'create table "a.b" (id int primary key); create table a_b (id int primary key)'
refused 'would share the topic' twins --table '"a.b"' --table a_b "${secure[@]}" --sasl PLAIN --secret-file "$work/password"
refused "may not call $kafka_plain" unlisted --to "kafka://$kafka_plain"
refused 'may not call localhost' misled --to "kafka://$kafka_misnamed"
! grep -rlF "$kafka_password" "$work"/n[123]* || fail "the password is stored in clear"
! grep -A5 'internal error' "$work"/n?.log || fail "a node has logged an internal error"
