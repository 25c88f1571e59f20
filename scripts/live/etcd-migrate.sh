#!/usr/bin/env bash
# `capstan migrate etcd` copies an etcd that is being written, after an attempt that was killed. Then a backup is restored,
# and the revision does not fall.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/etcd/nodes.sh"

founders=1 begin_etcd_nodes
begin_reference
cd "$work"
source=127.0.0.1:$reference_port
old() { etcdctl --endpoints "$source" "$@"; }
migrate=("$capstan" migrate etcd --from "$source" --to "$endpoints" --idle 2)

python3 - "$reference_port" <<'END' &
import base64, http.client, json, os, random, sys, time
server, draw = http.client.HTTPConnection("127.0.0.1", int(sys.argv[1])), random.Random(1)
def call(path, **request):
    server.request("POST", "/v3/" + path, json.dumps(request, default=lambda data: base64.b64encode(data).decode()))
    assert server.getresponse().read().startswith(b'{"header"')
call("lease/grant", ID=7, TTL=600)
call("kv/put", key=b"long", value=draw.randbytes(1_400_000))
count = 0
while not os.path.exists("stop"):
    key, count = b"crates/%d" % draw.randrange(3000), count + 1
    if draw.random() < 0.2:
        call("kv/deleterange", key=key, range_end=key + b"5")
    else:
        call("kv/put", key=key, value=draw.randbytes(draw.randrange(3000)), lease=draw.choice([0, 0, 7]))
    if count >= 2000:
        open("filled", "w").close()
        time.sleep(0.005)
END
background+=" $!"
eventually test -e filled

"${migrate[@]}" >first.out &
abandoned=$!
eventually grep -q '^copied' first.out
kill -9 "$abandoned"
! ctl put early write >output 2>&1 && grep -q 'takes no writes' output || fail "a client has written into half a copy"

"${migrate[@]}" >second.out &
running=$!
eventually grep -q '^copied' second.out
sleep 2 && touch stop
wait "$running"
cat second.out
everything() { "$@" get '' --prefix -w fields | grep -vE '^"(ClusterID|MemberID|RaftTerm)"'; }
cmp <(everything old) <(everything ctl) || fail "the copy differs"
cmp <(old lease revoke 7 && everything old) <(ctl lease revoke 7 && everything ctl) || fail "the lease had other keys"
! "${migrate[@]}" >output 2>&1 && grep -q 'has been written' output || fail "a second migration was not refused"

quietly ctl put tide low
quietly "$capstan" backup create backups --server "$servers"
quietly ctl put tide high
before=$(revision)
quietly "$capstan" backup restore backups --table 'etcd.*' --replace --yes --server "$servers"
[ "$(ctl get tide --print-value-only)" = low ] && [ "$(revision)" -gt "$before" ] || fail "the revision is $(revision) after $before"
! ctl watch tide --rev "$((before + 1))" >output 2>&1 && grep -q compacted output || fail "a watcher does not learn of the restore"
quietly ctl put tide rising
said "restored: revision $(revision) after $before"
