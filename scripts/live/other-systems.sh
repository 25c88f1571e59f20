#!/usr/bin/env bash
# Runs the scripts in examples/systems on a demo. Each cuts a node off, and must print what its comments `#>` say.
#   scripts/live/other-systems.sh [NAME...]
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/redis/nodes.sh"
use_valkey
from_debian etcd-server etcd-client
[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
ln -s "$valkey/valkey-cli" "$work/redis-cli"
export PATH=$work:$installed/usr/bin:$PATH

serve "$capstan" demo --regions 3 --port 0 --keep "$work/demo"
within 120 "the demo is ready" grep -q '^ready: ' "$work/server.log"
CAPSTAN_SERVER=$(sed -n 's/^ready: //p' "$work/server.log")
export CAPSTAN_SERVER

wrong=''
for name in ${*:-$(basename -s .sh "$root"/examples/systems/*.sh)}; do
    example=$root/examples/systems/$name.sh
    diff <(sed -n 's/.*#> //p' "$example") <(timeout 120 "$example" || echo "exit code $?") || wrong+=" $name"
    said "$name"
done
[ -z "$wrong" ] || fail "these print something else:$wrong"
