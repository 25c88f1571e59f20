# Sourced after live/cluster.sh: PostgreSQL servers in the work folder. PG_BIN names the folder of initdb and pg_ctl. Gives
#   start_postgres       starts one, and sets postgres_url; with postgres_certificates=FOLDER it has TLS and asks for PGPASSWORD
#   add_replicas         starts two replicas; from then on a commit waits until one of them has synced it
#   stop_postgres        stops them all and removes their data; done at the end anyway

pg_bin=${PG_BIN:-/usr/lib/postgresql/15/bin}
[ -x "$pg_bin/initdb" ] || skip "PostgreSQL 15 is not installed (Debian: postgresql)"
eval "end_capstan_nodes() $(declare -f end_nodes | tail -n +2)"

end_nodes() {
    stop_postgres
    end_capstan_nodes
}

# PostgreSQL refuses to run as root.
postgres_tool() (
    cd /
    if [ "$(id -u)" -eq 0 ]; then runuser -u postgres -- "$pg_bin/$1" "${@:2}"; else "$pg_bin/$1" "${@:2}"; fi
) >/dev/null

postgres_folder() { # NAME
    mkdir -m 700 "$work/$1"
    if [ "$(id -u)" -eq 0 ]; then chmod o+x "$work" && chown postgres "$work/$1"; fi
}

run_postgres() { # NAME PORT
    postgres_tool pg_ctl -D "$work/$1" -l "$work/$1/log" start \
        -o "-h 127.0.0.1 -p $2 -k $work/$1 -c shared_buffers=${postgres_buffers:-1GB} -c work_mem=${postgres_work_memory:-64MB}"
}

start_postgres() {
    postgres_port=$(free_port)
    postgres_url=postgresql://capstan@127.0.0.1:$postgres_port/postgres
    postgres_folder postgres
    postgres_tool initdb -A trust -U capstan -E UTF8 --locale=C --no-sync "$work/postgres"
    [ -z "${postgres_certificates:-}" ] || secure_postgres "$work/postgres"
    run_postgres postgres "$postgres_port"
}

secure_postgres() { # FOLDER
    local kind
    postgres_tool postgres --single -D "$1" postgres <<<"alter role capstan password '$PGPASSWORD'" 2>/dev/null
    for kind in crt key; do install -m 600 -o "$(stat -c %u "$1")" "$postgres_certificates/node.$kind" "$1/server.$kind"; done
    echo 'ssl = on' >>"$1/postgresql.conf"
    echo 'hostssl all,replication all 127.0.0.1/32 scram-sha-256' >"$1/pg_hba.conf"
}

add_replicas() {
    local name
    for name in postgres-1 postgres-2; do
        postgres_folder "$name"
        postgres_tool pg_basebackup -d "$postgres_url" -D "$work/$name" --checkpoint=fast --write-recovery-conf
        run_postgres "$name" "$(free_port)"
    done
    query "$postgres_url" "alter system set synchronous_standby_names = 'any 1 (*)'"
    query "$postgres_url" 'select pg_reload_conf()' >/dev/null
}

stop_postgres() {
    local data
    for data in "$work"/postgres*; do
        [ ! -e "$data/postmaster.pid" ] || postgres_tool pg_ctl -D "$data" -m immediate stop
        rm -rf "$data"
    done
}
