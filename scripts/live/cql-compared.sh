#!/usr/bin/env bash
# A list of cases and a seeded stream of 20,000 statements get the same answers from Capstan as from Cassandra 5, except
# for the differences in cql/differences.py. Cassandra runs only if its answers are not in ~/.cache/capstan/cql yet.
#   scripts/live/cql-compared.sh [SEED [STATEMENTS]]
# This records the transcripts of CassandraTranscriptTest anew:
#   TRANSCRIPTS=$PWD/frontends/cql/src/test/resources/io/capstan/cql/session scripts/live/cql-compared.sh 1 2000
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/cql/nodes.sh"
. "$sources/cassandra.sh"
seed=${1:-1} count=${2:-20000}
command -v python3 >/dev/null || skip "python3 is not installed"

# The answers depend on the generator, and on Python's random numbers.
answers=${XDG_CACHE_HOME:-$HOME/.cache}/capstan/cql/$({ python3 -V && cat "$sources"/{cases.cql,cassandra.sh,{native,values,statements}.py}; } | cksum | cut -d' ' -f1)-$seed-$count
compare() { # MODE ADDRESS FOLDER
    python3 "$sources/compare.py" "$1" "$2" "$3/cases.gz" "$sources/cases.cql"
    python3 "$sources/compare.py" "$1" "$2" "$3/stream.gz" "$seed" "$count"
}

if [ ! -d "$answers" ]; then
    reserve_port port && reserve_port storage_port
    start_cassandra "$work/cassandra" "$port" "$storage_port"
    mkdir -p "$work/answers" "$(dirname "$answers")"
    compare record "127.0.0.1:$port" "$work/answers"
    kill -9 "$cassandra"
    mv "$work/answers" "$answers"
    said "recorded Cassandra's answers"
fi
founders=1 begin_cluster
compare compare "127.0.0.1:${cql_port[1]}" "$answers"
