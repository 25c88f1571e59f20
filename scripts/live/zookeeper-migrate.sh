#!/usr/bin/env bash
# `capstan migrate zookeeper` refuses a source that it may not read or that changes, and its unfinished copy gets no clients.
# Then it replaces its unfinished copy over TLS while the tree's leader is killed, and both trees are equal.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/zookeeper/nodes.sh"

quietly "$JDK25/bin/javac" -proc:none -cp "$jars" -d . "$sources/Trees.java"
(use_certificates)
cat certs/node.key certs/node.crt >server.pem
native[100]=$(free_port)
begin_reference maxSessionTimeout=600000 "secureClientPort=${native[100]}" secureClientPortAddress=127.0.0.1 \
    serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory \
    "ssl.keyStore.location=$work/server.pem" "ssl.trustStore.location=$work/certs/ca.crt" ssl.trustStore.type=PEM
begin_zookeeper_nodes
source=127.0.0.1:$reference_port secure=127.0.0.1:${native[100]}
trees=("${java[@]}" -cp "$jars:." Trees)
migrate=(env ZOOKEEPER_PASSWORD=secret "$capstan" migrate zookeeper --server "$servers" --deadline 30)
refused() { # TEXT OPTION...
    ! "${migrate[@]}" "${@:2}" >output 2>&1 && grep -q "$1" output || fail "not refused with '$1': $(cat output)"
    said "$(tail -n 1 output)"
}

"${trees[@]}" "$source" fill
refused 'needs TLS' --from "$secure"
refused 'certification path' --from "$secure" --from-tls
refused 'has ADMIN there' --from "$source"
! timeout 20 "${trees[@]}" "$ensemble" intrude 2>/dev/null && grep -q 'unfinished copy' n?.log || fail "the unfinished copy is served"
"${trees[@]}" "$source" hide
refused 'has READ there' --from "$source"

for part in data acl; do
    "${trees[@]}" "$source" "change-$part" >"$part.out" &
    background+=" $!" writer=$!
    within 60 "a client changes the $part of a node" test -s "$part.out"
    refused 'has changed in the source' --from "$source" --from-user ann
    kill "$writer"
done
"${trees[@]}" "$source" prune

leader=$(leader_of zookeeper:tree)
"${migrate[@]}" --from "$secure" --from-user ann --from-cacert certs/ca.crt \
    --from-cert certs/client.root.crt --from-key certs/client.root.key >last.out &
background+=" $!" running=$!
until [ -s last.out ] || ! kill -0 "$running"; do sleep 0.1; done
kill_node "$leader"
said "killed the leader n$leader"
wait "$running"
said "$(cat last.out)"
grep -q 'skipped ephemeral nodes: 1,' last.out || fail "the ephemeral node is not reported"
start_node "$leader"
refused 'needs an empty tree' --from "$source" --from-user ann
"${trees[@]}" "$source" print >theirs
"${trees[@]}" "$ensemble" print >ours
quietly diff theirs ours
said "the trees and their next sequential names are equal"
