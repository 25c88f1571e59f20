# Sourced by the tests of pg_dump. Gives
#   server_of URL              the URL without its database
#   run URL                    runs the statements of the input, and fails at the first error
#   load URL                   the same in a new database
#   same_dumps URL URL [FLAG]  fails unless pg_dump writes the same for both, apart from the order of rows

export PATH=$pg_bin:$PATH PGOPTIONS='-c client_min_messages=warning' PGTZ=UTC

server_of() {
    echo "${1%/*}"
}

run() {
    psql -Xq -v ON_ERROR_STOP=1 "$1" >/dev/null
}

load() {
    run "$(server_of "$1")/postgres" <<<"CREATE DATABASE ${1##*/}"
    run "$1"
}

comparable_dump() {
    pg_dump "$@" | grep -Ev '^(-- Dumped |\\(un)?restrict )' |
        awk '/^\\\.$/ { close("sort"); rows = 0 } rows { print | "sort"; next } { print } /^COPY / { rows = 1; fflush() }'
}

same_dumps() {
    comparable_dump "$1" "${@:3}" >"$work/expected.sql"
    comparable_dump "$2" "${@:3}" >"$work/actual.sql"
    diff "$work/expected.sql" "$work/actual.sql" >"$work/difference" || fail "${2##*/} differs from ${1##*/}: $(head -n 60 "$work/difference")"
}
