# Sourced by the scripts application-*.sh, which run other people's programs unmodified against one node.
# Gives what ../cluster.sh gives, and:
#   from_npm | from_conda | from_maven | from_debian PACKAGE...    installs them in the folder `installed`
#   begin_database       starts the node, and sets url, jdbc_url, sql_host, sql_port and database for a new database
#   expect SQL ROWS      fails unless the query gives these rows
#   serve COMMAND...     starts a server, which ends with the script; await_page URL waits until it answers
#   quietly COMMAND...   shows the command's output only if it fails
#   run_parts FUNCTION...    runs each in a shell of its own, and counts them in the last line
# Installed programs stay in ~/.cache/capstan/applications. SQL_ADDRESS=HOST:PORT uses a running node, or a PostgreSQL that
# trusts the user `capstan`. INSTALL_ONLY=1 stops after the installation.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/../cluster.sh"
sources=$root/scripts/live/applications
application=$(basename "$0" .sh)
application=${application#application-}

quietly() {
    "$@" >"$work/output" 2>&1 || { tail -n 40 "$work/output" && fail "failed: $*"; } >&2
}

. "$sources/install.sh"

within() { # SECONDS WHAT COMMAND...
    local end=$((SECONDS + $1))
    until "${@:3}" >"$work/output" 2>&1; do
        [ "$SECONDS" -lt "$end" ] || fail "not within $1 s: $2: $(tail -n 8 "$work/output" "$work/errors")"
        sleep 2
    done
    said "$2"
}

begin_database() {
    local address=${SQL_ADDRESS:-}
    [ -z "${INSTALL_ONLY:-}" ] || skip "installed"
    if [ -z "$address" ]; then
        founders=1 begin_cluster
        address=$(sed -n 's/^ready .* sql=//p' "$work/n1.out")
    fi
    sql_host=${address%:*} sql_port=${address##*:} database=${application//-/_}_$$
    url=postgresql://capstan@$address/$database jdbc_url=jdbc:postgresql://$address/$database
    quietly psql -X "postgresql://capstan@$address/capstan" -c "create database $database"
    cd "$work"
}

run_sql() { psql -X -q -A -t -v ON_ERROR_STOP=1 "$url" "$@"; }

expect() {
    local rows
    rows=$(run_sql -c "$1")
    [ "$rows" = "$2" ] || fail "$1: '$rows' instead of '$2'"
}

serve() {
    "$@" >>"$work/server.log" 2>&1 </dev/null &
    background+=" $!" server=$!
    disown
}

await_page() {
    for _ in $(seq 600); do
        ! curl -fs -m 10 -o /dev/null "$1" || return 0
        kill -0 "$server" 2>/dev/null || break
        sleep 1
    done
    tail -n 40 "$work/server.log"
    fail "$1 does not answer"
}

# Programs that refuse to run as root run as nobody, who then owns the folder.
unprivileged=()
give_to_nobody() { # FOLDER
    [ "$(id -u)" = 0 ] || return 0
    unprivileged=(setpriv --reuid=65534 --regid=65534 --clear-groups)
    chmod 755 "$work"
    chown -R 65534:65534 "$1"
}

# A part runs in the background, because bash ignores `set -e` in a command whose status is tested.
# What it serves ends with it.
run_parts() {
    local part status passed=0 failed=0
    for part; do
        said "$part"
        (
            background=''
            trap 'status=$?; kill -9 $background 2>/dev/null || true; [ $status = 0 ] || tail -n 20 "$work/server.log"; exit $status' EXIT
            : >"$work/server.log"
            "$part"
        ) &
        if wait $!; then passed=$((passed + 1)); else failed=$((failed + 1)) && said "$part has FAILED"; fi
    done
    trap - EXIT
    end_nodes
    [ -n "${KEEP:-}" ] || rm -rf "$work"
    echo "$passed passed, $failed failed"
    [ "$failed" -eq 0 ]
}
