#!/usr/bin/env bash
# docs/operate/security.md with real processes and other people's clients: an insecure cluster is secured, a node joins, a
# reader may not write, a node without a majority still decides, and the password is stored and shown nowhere.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
for program in psql openssl; do command -v "$program" >/dev/null || skip "$program is not installed"; done
unset CAPSTAN_CERTS
password=secret-$RANDOM-$RANDOM
export CAPSTAN_PASSWORD=$password CAPSTAN_NEW_PASSWORD=$password PGPASSWORD=$password

says() { # WORDS COMMAND...
    local output
    output=$("${@:2}" 2>&1 </dev/null) || true
    echo "$output" >>"$work/outputs"
    grep -qF -- "$1" <<<"$output" || fail "'${*:2}' does not say '$1': $output"
    said "$(grep -F -m 1 -- "$1" <<<"$output" | cut -c 1-220)"
}

sql() { # NODE PARAMETERS STATEMENT
    psql -XAt "$(sql_url "$1")?sslmode=verify-full&sslrootcert=$CAPSTAN_CERTS/ca.crt&$2" -c "$3"
}

page() {
    curl -sS --cacert "$CAPSTAN_CERTS/ca.crt" -K - "https://127.0.0.1:$((native[1] - 320))/$1" <<<"user = ann:$password"
}

begin_cluster
on 1 table create orders --shards 1 >/dev/null
on 1 kv put 1 apples --table orders
says 'has no users' on 1 user create ann
use_certificates
says 'does not use TLS' on 1 table list
for n in 1 2 3; do kill_node "$n"; done
for n in 1 2 3; do launch_node "$n"; done
for n in 1 2 3; do await_node "$n"; done
add_node 4
await_readiness

on 1 user create ann
on 1 grant read --table orders --to ann
says 'lacks the privilege' on 1 table alter orders --shards 2 --user ann
says altered on 1 table alter orders --shards 2 # an online copy, which keeps the grants
says apples on 4 kv get 1 --table orders --user ann
says 'lacks the privilege write' on 1 kv put 1 pears --table orders --user ann
CAPSTAN_PASSWORD=wrong says 'wrong password' on 1 table list --user ann
CAPSTAN_CERTS='' says 'refuses unencrypted connections' on 1 table list

as_root="user=root&sslcert=$CAPSTAN_CERTS/client.root.crt&sslkey=$CAPSTAN_CERTS/client.root.key"
says GRANT sql 1 "$as_root" 'create table items as select 42 as id; grant select on items to ann'
says 42 "$capstan" sql "$(sql_url 2)" --user ann -c 'table items'
says 42 sql 4 'user=ann&channel_binding=require' 'table items'
says 'permission denied' sql 1 'user=ann&channel_binding=disable' 'delete from items'
says 'refuses unencrypted connections' sql 1 'user=ann&sslmode=disable' 'select 1'
says REVOKE sql 1 "$as_root" 'revoke select on items from ann'
revoked=$(date +%s%3N)
for _ in $(seq 100); do sql 4 user=ann 'table items' >/dev/null 2>&1 || break; done
said "n4, which has no replica of the system table, refuses after $(($(date +%s%3N) - revoked)) ms"
says 'permission denied' sql 4 user=ann 'table items'

for port in "${native[1]}" $((native[1] - 320)) "$((native[1] + 32)) -starttls postgres"; do
    # shellcheck disable=SC2086
    says 'alert protocol version' openssl s_client -tls1_2 -connect 127.0.0.1:$port
done

says 'lacks the privilege read on system' on 1 status --user ann
on 1 grant read --table system --to ann >/dev/null
says 'reason="login"' page metrics
says '"n4"' page status
says safe page safe-to-stop
trace=$(on 1 kv get 1 --table orders --user ann --trace 2>&1 | grep -oE -m 1 '[0-9a-f]{32}' | head -n 1)
says "$trace" page "traces/$trace"

says 'version' on 1 upgrade status --user ann
says 'belongs to another session' on 1 txn show "$(printf %x "$(date +%s%3N)")-0123456789abcdef" --user ann
on 1 grant read --table '*' --to ann >/dev/null
says 'users and grants are not saved' on 1 backup create "$work/backups" --user ann
says created on 1 backup create "$work/backups" --since latest
on 1 user drop ann
on 1 kv put 1 plums --table orders
says restored on 1 backup restore "$work/backups" --replace
says '1 created' on 1 backup restore "$work/backups" --users
says apples on 3 kv get 1 --table orders --user ann
for n in 1 2 3 4; do ps -ww -o args= -p "${pid[$n]}" >>"$work/outputs"; done

for n in 1 2 4; do kill_node "$n"; done
says apples on 3 kv get 1 --table orders --user ann --consistency eventual
says 'lacks the privilege' on 3 table create other --user ann

says request_refused cat "$work/n1/audit.log"
! grep -rlF -f - "$work" <<<"$password" || fail "these files contain the password"
