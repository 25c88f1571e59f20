#!/usr/bin/env bash
# jetcd's locks and elections while nodes and holders are killed: fencing tokens rise strictly, and the guarded write of a
# holder that was paused fails.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/etcd/nodes.sh"

from_maven io.etcd:jetcd-core:0.8.5
quietly "$JAVA_HOME/bin/javac" -cp "$installed/*" -d "$work" "$sources/Contender.java"
begin_etcd_nodes
cd "$work"

contend() { # NAME [SIGNAL]
    "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$installed/*:." Contender "$endpoints" "${@:2}" >"$1.out" 2>"$1.log" &
    background+=" $!" contender=$!
    disown
}
has_said() { [ "$(grep -c "^lock $2" "$1.out")" -ge "$3" ] && [ "$(grep -c "^election $2" "$1.out")" -ge "$3" ]; }
goes_on() { eventually has_said "$1" written $(($(grep -c written "$1.out") / 2 + 10)); }

contend paused "$work/signal" && paused=$contender
eventually has_said paused held 1
contend first && first=$contender
contend second
kill_leader
sleep 4
! grep -q held first.out second.out || fail "the holder has lost its lease with the leader"
kill -STOP "$paused"
goes_on first
touch signal && kill -CONT "$paused"
eventually has_said paused fenced 1
said "the paused holder was fenced"

for _ in 1 2; do kill_leader && goes_on first && goes_on second; done
kill -9 "$first"
goes_on second
for kind in lock election; do
    ctl get "tokens/$kind/" --prefix --sort-by CREATE --print-value-only >tokens
    sort -n -u -c tokens || fail "the tokens of the $kind do not rise"
    said "$kind: $(wc -l <tokens) tokens rise"
done
