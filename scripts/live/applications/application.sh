# Sourced by the scripts application-*.sh, which run other people's programs unmodified against one node.
# Gives what ../cluster.sh gives, and:
#   from_npm | from_conda | from_maven | from_debian PACKAGE...    installs them in the folder `installed`
#   begin_database       starts the node, and sets url, jdbc_url, sql_host, sql_port and database for a new database
#   expect SQL ROWS      fails unless the query gives these rows
#   serve COMMAND...     starts a server, which ends with the script; await_page URL waits until it answers
#   quietly COMMAND...   shows the command's output only if it fails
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

install_once() { # TOOL INSTALLER PACKAGE...
    installed=${XDG_CACHE_HOME:-$HOME/.cache}/capstan/applications/$1-$(cksum <<<"${*:3}" | cut -d' ' -f1)
    command -v "$1" >/dev/null || skip "$1 is not installed"
    [ ! -e "$installed.complete" ] || return 0
    said "installing ${*:3}"
    rm -rf "$installed"
    mkdir -p "$(dirname "$installed")"
    "${@:2}" >"$work/install.log" 2>&1 || skip "$1 cannot install ${*:3}: $(tail -n 3 "$work/install.log")"
    touch "$installed.complete"
}

install_npm() { npm install --silent --no-audit --no-fund --ignore-scripts --prefix "$installed" "$@"; }
install_conda() { micromamba create -q -y -p "$installed" -c conda-forge "$@"; }

install_debian() { # Unpacks them, so that no service starts.
    local package
    mkdir "$installed" && (cd "$work" && apt-get download -q "$@") || return 1
    for package in "$work"/*.deb; do dpkg -x "$package" "$installed" && rm "$package"; done
}

install_maven() { # GROUP:ARTIFACT:VERSION[:TYPE]...
    local each group artifact version type
    {
        echo '<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>a</artifactId><version>1</version><dependencies>'
        for each; do
            IFS=: read -r group artifact version type <<<"$each"
            echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version>"
            echo "${type:+<type>$type</type><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>}</dependency>"
        done
        echo '</dependencies></project>'
    } >"$work/pom.xml"
    mvn -q -B -f "$work/pom.xml" dependency:copy-dependencies -DoutputDirectory="$installed"
}

from_npm() { install_once npm install_npm "$@" && export NODE_PATH=$installed/node_modules; }
from_conda() { install_once micromamba install_conda "$@"; }
from_debian() { install_once apt-get install_debian "$@"; }

from_maven() {
    . "$root/scripts/jdk25.sh"
    require_jdk25
    export JAVA_HOME=$JDK25
    install_once mvn install_maven "$@"
}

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
