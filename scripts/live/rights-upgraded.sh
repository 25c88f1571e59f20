#!/usr/bin/env bash
# The users of a secure cluster of release 0.4 rely on each of its wider rules. Their statements must work while its nodes are
# upgraded, afterwards, in a restored backup of 0.4, and once the earlier rules are switched off. What is new gets today's rules.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/released.sh"
command -v psql >/dev/null || skip "psql is not installed"
new=$capstan database=capstan node=1
capstan=$(released_capstan $fourth_release) || skip "the history does not reach back to $fourth_release: nothing was tried"

as() { # USER STATEMENTS
    PGSSLMODE=verify-full PGSSLROOTCERT=$CAPSTAN_CERTS/ca.crt PGSSLCERT=$CAPSTAN_CERTS/client.$1.crt PGSSLKEY=$CAPSTAN_CERTS/client.$1.key \
        psql -XqAt "$(sql_url "$node")?user=$1&dbname=$database" -c "$2"
}

says() { # WORDS COMMAND...
    local output
    output=$("${@:2}" 2>&1 </dev/null) || true
    grep -v '^LINE ' <<<"$output" | grep -qF -- "$1" || fail "'${*:2}' in $database on n$node does not say '$1': $output"
}

application_works() {
    says apples as ann 'table shop.items'
    says pears as ann "insert into orders (item) values ('pears') returning item"
    says moved as ann "select 'moved' from setval('orders_id_seq', nextval('orders_id_seq'))"
    says 'mine|8|own' as ann 'select pg_size_pretty(1.0), 7::xml + 1, note from pg_stat_wal'
    says hidden as deputy 'table guarded'
    says hidden as heir 'table guarded'
    says apples as ann "select * from shop.items as of system time '-10 ms'"
}

earlier_rules_work() { # WHEN
    application_works
    says 'the owner stays' as root 'alter table orders owner to nobody'
    says apples as ann "select * from shown as of system time '-10 ms'"
    says apples as ann "begin isolation level repeatable read; set transaction snapshot '$(as ann 'select pg_export_snapshot()')'; table shown"
    said "all works on n$node $1"
}

start_saga="select capstan_start_saga('once', '{name: count, steps: [{name: one, sql: insert into runs default values}]}')"

use_certificates
for user in ann bob deputy heir; do "$capstan" cert create-client $user >/dev/null; done
begin_cluster
as root "create user ann; create user bob; create role boss superuser; create user deputy in role boss; create user heir in role root;
    create schema shop; create table shop.items as select 'apples' name; create view shown as table shop.items;
    create table orders (id serial, item text); grant select, insert, update, delete on orders to ann;
    create function pg_size_pretty(numeric) returns text return 'mine'; create domain xml as int;
    create table pg_stat_wal as select 'own' note; grant select on shop.items, shown, public.pg_stat_wal to ann;
    create table guarded as select 'hidden' v; alter table guarded enable row level security, force row level security;
    create table runs ()"
says once as root "$start_saga"
earlier_rules_work 'with release 0.4'
on 1 backup create "$work/backups" --table sql.capstan >/dev/null

capstan=$new
says 'wait for open readers (in capstan)' on 1 upgrade status
for node in 1 2 3; do
    kill_node "$node"
    start_node "$node"
    await_readiness
    earlier_rules_work 'with the new program'
done
on 1 upgrade finish
earlier_rules_work 'at the new version'
says 'database capstan has the wider access rules' on 1 doctor
says once as root "$start_saga"
says 'sagas: 1' as root "select 'sagas: ' || count(*) from capstan_sagas"

as root 'grant usage on schema shop to bob; grant select on orders_id_seq to bob'
earlier_rules_work 'after grants to another user'
as root "create schema later; create table later.t as select 'plums' v; grant select on later.t to ann"
says plums as ann 'table later.t'

on 1 backup restore "$work/backups" --table sql.capstan --rename sql.capstan=sql.restored >/dev/null
database=restored
earlier_rules_work 'in a backup of 0.4'
as root 'alter database restored set capstan.earlier_rules = off'
application_works
says 'does not exist' as root 'alter table orders owner to nobody'

as root 'create database fresh'
database=fresh
as root "create schema shop; create table shop.items (); grant select on shop.items to ann; create table cards as select 'number' v"
says 'permission denied for schema' as ann 'table shop.items'
before=$(as root "select resolved from capstan_changes('cards', 'now')")
as root "update cards set v = 'masked'; grant select on cards to ann"
says 'ever since' on 1 feed cards --database fresh --from "$before" --until now --user ann
says masked on 1 feed cards --database fresh --scan --until now --user ann
! grep -m 3 'internal error' "$work"/n?.log || fail "a node has logged a defect"
