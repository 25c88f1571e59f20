#!/usr/bin/env bash
# What the web console costs the node that serves it, and how long its pages take to load in Chromium.
#   scripts/bench/console.sh          three processes with the sample tables
#   scripts/bench/console.sh large    with 100 more tables of 10 shards each
# Each takes less than two minutes. WARM and COUNT are the seconds before and of each measurement.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
for part in jdk25 build; do . "$root/scripts/$part.sh"; done
require_jdk25
command -v chromium >/dev/null || fail "chromium is not on the PATH"
size=${1:-small}
case $size in
    small) : "${WARM:=10}" "${COUNT:=10}" ;;
    large) : "${WARM:=3}" "${COUNT:=10}" ;;
    *) fail "usage: $0 [large]" ;;
esac
api=(curl -sSN --fail-with-body -H 'Capstan-Console: 1')

ticks() {
    awk '{ print $14 + $15 }' "/proc/${pid[1]}/stat"
}

# The JVM compiles for minutes after a new kind of work begins, so its compilers are also shown apart.
compiler_ticks() {
    cat "/proc/${pid[1]}"/task/*/stat 2>/dev/null | awk '/CompilerThre/ { sum += $15 + $16 } END { print sum + 0 }'
}

measure() { # WHAT
    local all compilers
    sleep "$WARM"
    all=$(ticks) compilers=$(compiler_ticks)
    sleep "$COUNT"
    awk -v what="$1" -v all=$(($(ticks) - all)) -v compilers=$(($(compiler_ticks) - compilers)) \
        -v core=$((COUNT * $(getconf CLK_TCK))) \
        'BEGIN { printf "| %s | %.1f | %.1f |\n", what, 100 * all / core, 100 * compilers / core }'
}

viewers=
add_ten_viewers() { # CURL-ARGUMENT...
    for _ in $(seq 10); do
        "${api[@]}" "$@" >/dev/null &
        viewers+=" $!" background+=" $!"
        disown
    done
}

in_java() { # ARGUMENT...
    # shellcheck disable=SC2086
    "$JDK25/bin/java" $quick_jit --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
        -cp "$classpath" io.capstan.acceptance.console.ConsoleBenchmark "$@"
}

classpath=$(test_classpath testing/acceptance)
machine
begin_cluster --faults-allowed
console=http://127.0.0.1:$((native[1] - 320))/console
"${api[@]}" -d '{}' "$console/api/lab/tables" >/dev/null
[ "$size" = small ] || in_java tables "127.0.0.1:${native[1]}"

printf '| viewers | whole node, %% of a core | of that, compilers |\n| --- | --- | --- |\n'
measure 'none yet'
add_ten_viewers "$console/api/events"
measure 'ten'
if [ "$size" = small ]; then
    add_ten_viewers -d '{}' "$console/api/lab/events"
    measure 'ten in the fault lab'
fi
# shellcheck disable=SC2086
kill $viewers
WARM=5 measure 'none any more'

printf '\n| page | until it shows its data, median ms | slowest |\n| --- | --- | --- |\n'
in_java pages "$console" "$work/chromium"
echo
stolen
