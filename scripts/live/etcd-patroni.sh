#!/usr/bin/env bash
# Two PostgreSQL servers under Patroni keep their primary when Capstan's leader is killed, and fail over when the primary is.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/etcd/nodes.sh"

postgres=$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | tail -n 1)
[ -x "$postgres/initdb" ] || skip "PostgreSQL's server is not installed"
from_debian patroni python3-{etcd,cdiff,click,colorama,dateutil,dnspython,prettytable,psutil,psycopg2,six,urllib3,wcwidth,yaml}
begin_etcd_nodes
mkdir "$work/patroni" && cd "$work/patroni" && cp -r "$installed/usr" .
give_to_nobody .
end_servers() { for file in "$work"/patroni/*/postmaster.pid; do kill -QUIT "$(head -n 1 "$file")" || true; done 2>/dev/null; }
trap 'status=$?; end_nodes; end_servers; (exit $status) && end_cluster || end_cluster' EXIT

rest=() sql=() patroni=()
begin_patroni() { # N
    reserve_port "rest[$1]" && reserve_port "sql[$1]"
    cat >"p$1.yml" <<END
scope: harbour
name: p$1
restapi: {listen: "127.0.0.1:${rest[$1]}", connect_address: "127.0.0.1:${rest[$1]}"}
etcd3: {hosts: "${endpoints//http:\/\//}"}
watchdog: {mode: "off"}
bootstrap:
  dcs: {ttl: 20, loop_wait: 2, retry_timeout: 8}
  initdb: [no-sync, {auth: trust}, {locale: C}]
postgresql:
  listen: 127.0.0.1:${sql[$1]}
  connect_address: 127.0.0.1:${sql[$1]}
  data_dir: $PWD/p$1
  bin_dir: $postgres
  pgpass: $PWD/pgpass$1
  parameters: {unix_socket_directories: "", shared_buffers: 16MB}
  authentication: {superuser: {username: postgres}, replication: {username: postgres}}
END
    serve ${unprivileged[@]+"${unprivileged[@]}"} env PYTHONPATH="$PWD/usr/lib/python3/dist-packages" /usr/bin/python3 usr/bin/patroni "p$1.yml"
    patroni[$1]=$server
}
is() { curl -fs -m 5 "http://127.0.0.1:${rest[$1]}/$2"; }
query() { psql -XAtq "postgresql://postgres@127.0.0.1:${sql[$1]}/postgres" -c "$2"; }

begin_patroni 1 && eventually is 1 primary
begin_patroni 2 && eventually is 2 replica
query 1 "create table crates as select 'tea' as cargo"
eventually query 2 'table crates'
said "p1 is the primary, p2 its replica"

held=$(ctl get /service/harbour/leader -w fields | grep CreateRevision)
kill_leader
sleep 22
[ "$(ctl get /service/harbour/leader -w fields | grep CreateRevision)" = "$held" ] && is 1 primary >/dev/null || fail "p1 has lost its lease"
said "p1 has kept its lease"

kill -9 "${patroni[1]}"
kill -QUIT "$(head -n 1 p1/postmaster.pid)"
eventually is 2 primary
eventually query 2 "insert into crates values ('silk')"
[ "$(ctl get /service/harbour/leader --print-value-only)" = p2 ] || fail "p2 does not hold the key"
said "p2 has taken over"
