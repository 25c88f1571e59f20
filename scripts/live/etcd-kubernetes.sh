#!/usr/bin/env bash
# Kubernetes creates, lists in pages, patches, watches and deletes 5,000 objects on three nodes, while their leader is
# killed and compactions run. Its watch gets every event once.
#   scripts/live/etcd-kubernetes.sh [OBJECTS]
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/etcd/nodes.sh"
objects=${1:-5000}

from_conda --no-deps kubernetes-server kubernetes-client
begin_etcd_nodes
cd "$work"
reserve_port port
quietly openssl genrsa -out accounts.key 2048
quietly openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1
echo 'test-token,admin,1,system:masters' >tokens.csv
serve "$installed/bin/kube-apiserver" --etcd-servers="$endpoints" --etcd-compaction-interval=5s \
    --bind-address=127.0.0.1 --secure-port="$port" --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
    --tls-cert-file=tls.crt --tls-private-key-file=tls.key --token-auth-file=tokens.csv \
    --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key \
    --service-account-issuer="https://127.0.0.1:$port" --service-cluster-ip-range=127.77.0.0/24
kubectl=("$installed/bin/kubectl" --kubeconfig=/dev/null --cache-dir="$work/cache" -s "https://127.0.0.1:$port"
    --certificate-authority=tls.crt --token=test-token -n harbour)
k() { "${kubectl[@]}" "$@"; }
eventually k get --raw /readyz
quietly k create namespace harbour
said "Kubernetes is ready"

maps=/api/v1/namespaces/harbour/configmaps
"${kubectl[@]}" get --raw "$maps?watch=1&resourceVersion=$(revision)" >events &
background+=" $!"
disown
has_events() { [ "$(wc -l <events)" -ge "$1" ]; }
count() { k get configmaps -o name --chunk-size=500 "$@" | wc -l; }
has_objects() { [ "$(count "${@:2}")" -eq "$1" ]; }

# Kills the leader a third of the way through. Requests that it cuts off are made again.
phase() { # NUMBER COMMAND
    "$2" >phase.log 2>&1 &
    local running=$!
    eventually has_events $((($1 - 1) * objects + objects / 3))
    kill_leader
    wait "$running" || "$2" >phase.log 2>&1 || true
    eventually has_events $(($1 * objects))
    said "$2: $(wc -l <events) events"
}
create() {
    k get configmaps -o name | cut -d/ -f2 | sort >existing
    seq -f 'crate-%05.0f' "$objects" | comm -23 - existing |
        sed 's/.*/{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "&"}, "data": {"cargo": "tea"}}/' |
        k create --validate=false -f -
}
patch() { k label configmaps -l '!checked' checked=yes; }
delete() { k delete configmaps --all --wait=false; }

phase 1 create
has_objects "$objects" || fail "$(count) objects are listed"
phase 2 patch
has_objects "$objects" -l checked=yes || fail "not all objects are patched"
phase 3 delete
has_objects 0 || fail "objects are left"

python3 - "$objects" <<'END'
import collections, json, sys
kinds, last = collections.defaultdict(list), 0
for event in map(json.loads, open("events")):
    version = int(event["object"]["metadata"]["resourceVersion"])
    assert version > last, event
    kinds[event["object"]["metadata"]["name"]].append(event["type"])
    last = version
assert len(kinds) == int(sys.argv[1]) and all(each == ["ADDED", "MODIFIED", "DELETED"] for each in kinds.values())
END
! ctl get - --rev "$objects" >output 2>&1 && grep -q 'has been compacted' output || fail "nothing was compacted"
said "every object was added, modified and deleted once, in order"
