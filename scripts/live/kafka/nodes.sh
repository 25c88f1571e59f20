# Sourced by the scripts kafka-*.sh. Gives what ../applications/application.sh gives, and:
#   begin_kafka_nodes [OPTION...]    begins the cluster, and sets bootstrap and kafka_ports
#   java                             the command, as an array
#   kill_leader TABLE                kills the node that leads the table's first shard, and starts it again
. "$(dirname "${BASH_SOURCE[0]}")/../applications/application.sh"
. "$root/scripts/jdk25.sh"
require_jdk25
sources=$root/scripts/live/kafka
with_gateways=kafka kafka_ports=() bootstrap=''
java=("$JDK25/bin/java" -Xmx384m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED)
cd "$work"
touch errors

begin_kafka_nodes() {
    local n
    begin_cluster "$@"
    for n in $(seq "${founders:-3}"); do
        kafka_ports+=("${native[1001 + 10 * n]}")
        bootstrap+=${bootstrap:+,}127.0.0.1:${kafka_ports[-1]}
    done
}

kill_leader() {
    local leader
    leader=$(leader_of "$1")
    kill_node "$leader"
    said "killed n$leader, the leader of $1"
    start_node "$leader"
    await_readiness
    said "n$leader is back, and /readyz gives $(http "$leader" readyz)"
}
