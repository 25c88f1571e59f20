#!/usr/bin/env bash
# etcdctl's commands on three nodes, `check perf` included, and its users and roles there and on a secure node.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/etcd/nodes.sh"

# The command's output, with its lines joined by spaces, matches the pattern.
says() { # PATTERN ARGUMENT...
    local output
    output=$(ctl "${@:2}" 2>&1 | grep -v '^{"level"' | xargs -d '\n') || true
    [[ $output =~ $1 ]] || fail "etcdctl ${*:2}: '$output' does not match '$1'"
}
in_background() { # FILE ARGUMENT...
    etcdctl --endpoints "$endpoints" "${@:2}" >"$1" 2>&1 </dev/null &
    background+=" $!"
    disown
}

begin_etcd_nodes
cd "$work"
says ^OK$ put tide/1 low
says '^OK tide/1 low$' put tide/1 high --prev-kv
says '^tide/1 low$' get tide --prefix --rev 2
says '^tide/1 high$' get tide/1 --consistency s
printf 'value("tide/1") = "high"\n\nput tide/2 ebb\nget tide/2\n\ndel tide/1\n\n' | says '^SUCCESS  OK  tide/2 ebb$' txn
says '^tide/2 $' get tide --from-key --keys-only --order DESCEND --limit 1
in_background events watch tide --prefix --rev 4 --prev-kv
says ^2$ del tide --prefix
eventually test "$(sleep 1 && xargs <events)" = 'PUT tide/2 ebb DELETE tide/1 high tide/1 DELETE tide/2 ebb tide/2'
says 'compacted revision 4' compaction 4 --physical
says 'has been compacted' get tide/1 --rev 3

lease=$(ctl lease grant 60 | cut -d' ' -f2)
says ^OK$ put pilot ann --lease "$lease"
says 'TTL\(60s\), remaining\(5.s\), attached keys\(\[pilot\]\)' lease timetolive "$lease" --keys
says 'keepalived with TTL\(60\)' lease keep-alive "$lease" --once
says "found 1 leases $lease" lease list
says revoked lease revoke "$lease"
says 'already expired' lease timetolive "$lease"
says '^held$' lock berth echo held
in_background elected elect captain ann
in_background observed elect captain --listen
eventually grep -q '^ann$' observed
said "keys, leases, locks and elections"

says '(started, n[123].*){3}' member list
says '(is healthy.*){3}' endpoint health --cluster
says '(3\.5\.21.*){3}' endpoint status
[ "$(ctl endpoint hashkv | cut -d, -f2 | sort -u | wc -l)" = 1 ] || fail "the hashes differ"
says '^$' alarm list
says '^$' alarm disarm
says '(Finished defragmenting.*){3}' defrag
follower=$(ctl endpoint status | awk -F', ' '$5 == "false" { print $2; exit }')
says 'Leadership transferred' move-leader "$follower"
[ "$(ctl endpoint status | awk -F', ' '$5 == "true" { print $2 }')" = "$follower" ] || fail "the leader has not moved"
says 'capstan node remove' member remove "$follower"
endpoints=${endpoints%%,*} says 'capstan backup' snapshot save file
begin_reference
in_background mirrored make-mirror "127.0.0.1:$reference_port" --prefix mirror/
says ^OK$ put mirror/1 seen
eventually bash -c "etcdctl --endpoints 127.0.0.1:$reference_port get mirror/1 | grep -q seen"
said "members, maintenance and a mirror"

# Judged at the end: on a busy machine etcdctl finds some request too slow.
{ ctl check perf --auto-compact --auto-defrag; ctl check datascale; } 2>&1 | tr '\r' '\n' | grep -aE '^(PASS|FAIL|Slowest|Stddev|Error)' | tee checks || true

root_says() { says "$1" --user root:first-words "${@:2}"; }
ann_says() { says "$1" --user ann:her-words "${@:2}"; }
users_and_roles() {
    says 'user name is empty' get eu/1
    says 'authentication failed' --user root:wrong get eu/1
    root_says created user add ann:her-words
    root_says 'already exists' user add ann:her-words
    root_says created role add ann
    root_says updated role grant-permission ann readwrite eu/ --prefix
    root_says updated role grant-permission ann readwrite eu/de/ --prefix
    root_says updated role grant-permission ann read motto
    root_says updated role grant-permission ann read us/a us/m
    root_says updated role grant-permission ann read us/m us/z
    root_says granted user grant-role ann ann
    root_says 'KV Read: .*prefix eu/.*motto.*us/a, us/m.*KV Write: .*prefix eu/' role get ann
    root_says '^ann root$' user list
    root_says '^ann( root)?$' role list
    ann_says 'Roles: ann' user get ann
    ann_says ^OK$ put eu/1 tea
    ann_says '^$' get us/b us/y
    ann_says 'permission denied' get us/ --prefix
    ann_says 'permission denied' put motto onward
    ann_says 'permission denied' get mottos
    ann_says 'permission denied' watch eu/ fr/
    ann_says 'permission denied' user list
    ann_says 'permission denied' compaction 2
    ann_says '^held$' lock eu/berth echo held
    printf '\nput eu/2 tea\n\nput asia/1 tea\n\n' | ann_says 'permission denied' txn
    lease=$(ctl --user root:first-words lease grant 60 | cut -d' ' -f2)
    root_says ^OK$ put asia/1 silk --lease "$lease"
    ann_says 'permission denied' lease revoke "$lease"
    root_says revoked role revoke-permission ann eu/de/ --prefix
    ann_says ^OK$ put eu/de/1 tea
    root_says revoked role revoke-permission ann eu/ --prefix
    ann_says 'permission denied' get eu/1
    root_says revoked user revoke-role ann ann
    root_says deleted role delete ann
    echo new-words | ann_says 'Password updated' user passwd ann --interactive=false
    ann_says 'authentication failed' get eu/1
    root_says deleted user delete ann
    said "users and roles"
}

says 'root user does not exist' auth enable
says 'User root created' user add root:first-words
says 'Authentication Enabled' auth enable
users_and_roles
root_says 'Authentication Disabled' auth disable
says '^eu/1 tea$' get eu/1
says deleted user delete root

end_nodes && rm -rf n[123] && pid=() native=() etcd_port=() servers='' endpoints='' scheme=https
use_certificates
export ETCDCTL_CACERT=$CAPSTAN_CERTS/ca.crt
ETCDCTL_CERT=$CAPSTAN_CERTS/client.root.crt ETCDCTL_KEY=$CAPSTAN_CERTS/client.root.key founders=1 begin_etcd_nodes
says 'User root created' --cert "$CAPSTAN_CERTS/client.root.crt" --key "$CAPSTAN_CERTS/client.root.key" user add root:first-words
users_and_roles
root_says 'always requires a login' auth disable
root_says created user add ann:her-words
quietly "$capstan" grant read --table etcd.keys --prefix asia/ --to ann --server "$servers"
ann_says '^asia/1 silk$' get asia/ --prefix
grep -qx PASS checks && grep -q '^PASS: Approximate' checks || fail "check perf or check datascale has failed"
