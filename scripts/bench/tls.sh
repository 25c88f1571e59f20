#!/usr/bin/env bash
# The price of security: puts and gets with 64 in flight, on three insecure processes and on three with TLS whose
# client has a password and a grant on one table. The clusters take turns. Takes about six minutes.
#   scripts/bench/tls.sh [ROUNDS [SECONDS]]    rounds (2); each cell warms up this long (25), and counts for 4 s
# Each cell has a new client, whose AES-GCM is slow until the optimizing compiler has reached it: on two busy cores,
# for about twenty seconds.
# OPS=put or OPS=get measures only that.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
rounds=${1:-2} seconds=${2:-25}
unset CAPSTAN_CERTS
declare -A leader=()

# The client asks the leader in both clusters, so that chance does not add a hop to one of them.
create_table() { # KIND
    "$capstan" table create bench --shards 1 --server "$servers" --deadline 60 >/dev/null
    leader[$1]=$(leader_of bench)
}

cell() { # KIND OP
    local certs=
    [ "$1" = plain ] || certs=$CAPSTAN_CERTS
    CAPSTAN_CERTS=$certs CAPSTAN_USER=app on "${leader[$1]}" bench kv --table bench --op "$2" --json --in-flight 64 \
        --keys 10000 --warm "${seconds}s" --count 4s
}

CAPSTAN_JAVA_OPTS=${CAPSTAN_JAVA_OPTS:--Xms512m -Xmx512m}
export CAPSTAN_JAVA_OPTS CAPSTAN_PASSWORD=bench-$RANDOM
begin_cluster
create_table plain

use_certificates
servers=
for n in 4 5 6; do
    native[n]=$(free_port)
    servers+=${servers:+,}127.0.0.1:${native[n]}
done
for n in 4 5 6; do launch_node "$n"; done
for n in 4 5 6; do await_node "$n"; done
create_table secure
CAPSTAN_NEW_PASSWORD=$CAPSTAN_PASSWORD on 4 user create app >/dev/null
on 4 grant read,write --table bench --to app >/dev/null

machine
echo '| round | operation | ops/s without TLS | with TLS and password | ratio | errors |'
echo '| --- | --- | --- | --- | --- | --- |'
for op in ${OPS:-put get}; do
    sum_without=0 sum_with=0
    for round in warm-up $(seq "$rounds"); do
        plain=$(cell plain "$op") secure=$(cell secure "$op")
        without=$(figure %.0f throughput "$plain") with=$(figure %.0f throughput "$secure")
        printf '| %s | %s | %s | %s | %s | %s, %s |\n' "$round" "$op" "$without" "$with" \
            "$(awk "BEGIN { printf \"%.2f\", $with / $without }")" "$(errors "$plain")" "$(errors "$secure")"
        [ "$round" = warm-up ] || sum_without=$((sum_without + without)) sum_with=$((sum_with + with))
    done
    printf '| mean | %s | %s | %s | %s | |\n' "$op" $((sum_without / rounds)) $((sum_with / rounds)) \
        "$(awk "BEGIN { printf \"%.2f\", $sum_with / $sum_without }")"
done
echo
stolen
