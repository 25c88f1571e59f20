#!/usr/bin/env bash
# Runs the scripts in examples/systems on a demo. Each cuts a node off, must show the results that its comments `#>` say, and must
# leave nothing behind.
#   scripts/live/other-systems.sh [NAME...]
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
from_debian etcd-server etcd-client
programs=$installed/usr/bin
from_maven org.opensearch:opensearch:2.19.6 org.opensearch.plugin:transport-netty4-client:2.19.6 org.apache.logging.log4j:log4j-core:2.25.4
[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
export PATH=$programs:$PATH

port=$(free_port)
export SEARCH_ENGINE=127.0.0.1:$port
serve "$JDK25/bin/java" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$installed/*" "$root/scripts/live/opensearch/SearchNode.java" \
    "$work/engine" "$port" 0
within 180 "OpenSearch listens" listens "$port"
serve "$capstan" demo --regions 3 --job-hosts "$SEARCH_ENGINE" --port 0 --keep "$work/demo"
within 120 "the demo is ready" grep -q '^ready: ' "$work/server.log"
CAPSTAN_SERVER=$(sed -n 's/^ready: //p' "$work/server.log")
export CAPSTAN_SERVER

leftovers() (
    CAPSTAN=$capstan . "$root/examples/systems/common.bash"
    trap - EXIT
    sql n1 "SELECT nspname FROM pg_namespace"
    capstan n1 table list
    capstan n1 sink list
    etcdctl get '' --prefix --keys-only --endpoints "$(address n1 etcd)"
    curl -fs "http://$SEARCH_ENGINE/_cat/indices"
)

wrong=''
for name in ${*:-$(basename -s .sh "$root"/examples/systems/*.sh)}; do
    example=$root/examples/systems/$name.sh
    timeout 180 "$example" | tee "$work/output" || wrong+=" $name"
    diff <(sed -n 's/.*#> //p' "$example") <(sed -n 's/.* => //p' "$work/output") || wrong+=" $name"
    leftovers >"$work/leftovers"
    ! grep example "$work/leftovers" || fail "$name has left that behind"
    said "$name"
done
[ -z "$wrong" ] || fail "these print something else:$wrong"
