#!/usr/bin/env bash
# Keys of all types move from Valkey to three nodes in both ways of the manual, and back by DUMP. HyperLogLogs agree.
#   scripts/live/redis-moving.sh
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/redis/nodes.sh"

use_valkey
use_python
begin_redis_nodes
port=$(free_port)
serve "$valkey/valkey-server" --bind 127.0.0.1 --port "$port" --dir "$work" --save ''
within 30 "Valkey listens" listens "$port"

step() { VALKEY_PORT=$port timeout 300 "$python" -c "import moving; moving.$1()"; }
source_cli() { "$valkey/valkey-cli" -e -h 127.0.0.1 -p "$port" "$@"; }
is_rewritten() { [ "$(source_cli info persistence | grep -cE 'aof_rewrite_(in_progress|scheduled):0')" = 2 ]; }

by_file() {
    quietly source_cli config set aof-use-rdb-preamble no appendonly yes
    within 30 "the file is written" is_rewritten
    cat "$work"/appendonlydir/*.base.aof | cli 1 --pipe
    step compare
}

by_migrate() { step migrate; }
back() { step back; }
sketches() { step sketches; }
replicas() { require_sound_nodes redis.0; }

step fill
run_parts by_file by_migrate back sketches replicas
