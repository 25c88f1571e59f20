#!/usr/bin/env bash
# `capstan logs` on a secure cluster whose clocks differ by 400 ms: a trace is in causal order, and --follow neither loses nor
# repeats a line while nodes restart, crash, freeze and join. Only a user with `read` on `system` may read the logs.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
export CAPSTAN_PASSWORD=secret-$RANDOM-$RANDOM
export CAPSTAN_NEW_PASSWORD=$CAPSTAN_PASSWORD

shows() { # FILE PATTERN
    for _ in $(seq 600); do
        ! grep -qE -- "$2" "$work/$1" || { said "$(grep -E -m 1 -- "$2" "$work/$1" | cut -c 1-200)" && return; }
        sleep 0.1
    done
    fail "no '$2' in $1: $(tail -n 5 "$work/$1")"
}

launch_skewed() { # N MILLISECONDS
    CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:-} -Dcapstan.clock.offset_millis=$2" launch_node "$1"
}

use_certificates
for n in 1 2 3; do
    native[n]=$(free_port)
    servers+=${servers:+,}127.0.0.1:${native[n]}
done
for n in 1 2 3; do launch_skewed "$n" $((400 - 200 * n)); done
for n in 1 2 3; do await_node "$n"; done
await_readiness
on 1 table create orders --shards 1 --deadline 60 >/dev/null

for n in 1 3; do
    trace=$(on "$n" kv put a b --table orders --trace --deadline 60 2>&1 | grep -oE -m 1 '[0-9a-f]{32}' | head -n 1)
    on 2 logs --trace "$trace" >"$work/trace"
    tr '\n' ' ' <"$work/trace" |
        grep -qE "^[^ ]* DEBUG n$n  received the request.*began to serve.*learned of.*committed.*sent the outcome.*received the outcome" ||
        fail "not in causal order: $(cat "$work/trace")"
done
cut -c 1-100 "$work/trace"

on 1 user create ann >/dev/null
! on 1 logs --user ann >"$work/denied" 2>&1 || fail "ann may read the logs"
shows denied 'lacks the privilege read on system'
on 1 grant read --table system --to ann >/dev/null

"$capstan" logs --follow --json --user ann --server "127.0.0.1:${native[1]}" >"$work/followed" 2>"$work/notices" &
follower=$! background+=" $!"
shows followed '"node":"n1".*node.ready'
kill -TERM "${pid[1]}"
while kill -0 "${pid[1]}" 2>/dev/null; do sleep 0.05; done
start_node 1
shows notices 'n1 answers again'
kill_node 2
start_node 2
shows notices 'n2 has restarted without an orderly stop'
await_readiness
add_node 4
shows followed '"node":"n4".*node.ready'
pause_node 3
shows notices 'n3 does not answer'
shows followed '"node":"n4".*considered dead.*n3'
resume_node 3

[ -z "$(sort "$work/followed" | uniq -d)" ] || fail "repeated: $(sort "$work/followed" | uniq -d)"
logged=$(grep -o '"event.name":"[^"]*","body":"[^"]*"' "$work/n1.log")
count=$(wc -l <<<"$logged")
of_n1() { grep '"node":"n1"' "$work/followed" | grep -o '"event.name":"[^"]*","body":"[^"]*"' | sed -n "1,${count}p"; }
for _ in $(seq 100); do [ "$(of_n1 | wc -l)" -lt "$count" ] || break; sleep 0.1; done
diff <(sort <<<"$logged") <(of_n1 | sort) || fail "--follow and the standard error of n1 differ"
said "all $count events of both runs of n1 were printed once"
kill "$follower"

# The output is closed before the first line.
timeout 60 "$capstan" logs --follow --server "$servers" | true
[ "${PIPESTATUS[0]}" -eq 0 ] || fail "--follow goes on after its output was closed"
! grep -qF -- "$CAPSTAN_PASSWORD" "$work/followed" || fail "the logs contain the password"
