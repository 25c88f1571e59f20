#!/usr/bin/env bash
# Kafka's job: a durable log with a consumer group. Another consumer takes over what one has not finished. Needs redis-cli.
. "$(dirname "$0")/common.bash"

redis() { redis-cli --raw -u "redis://$(address "$1" redis)" "${@:2}" | tail -n 1; }

redis n1 del orders >/dev/null
redis n1 xgroup create orders packers 0 mkstream            #> OK
first=$(redis n1 xadd orders '*' item rope)
redis n3 xreadgroup group packers ada streams orders '>'    #> rope
cut_off n3
redis n1 xadd orders '*' item sail >/dev/null
redis n2 xclaim orders packers bob 1000 "$first"            #> rope
redis n2 xack orders packers "$first"                       #> 1
heal
redis n3 xreadgroup group packers ada streams orders '>'    #> sail
