# Sourced by the scripts zookeeper-*.sh. Gives what ../applications/application.sh gives, and:
#   begin_zookeeper_nodes          begins the cluster, and sets ensemble and zookeeper_ports
#   begin_reference [SETTING...]   starts one real ZooKeeper, and sets reference_port
#   java                           the command, as an array; jars is a class path with ZooKeeper and Curator
#   kill_leader                    kills the node that leads the tree, and starts it again
#   run_under_kills COMMAND...     does so whenever the command creates the file `kill`, and then removes that
. "$(dirname "${BASH_SOURCE[0]}")/../applications/application.sh"
sources=$root/scripts/live/zookeeper
with_gateways=zookeeper zookeeper_ports=() ensemble=''

from_maven org.apache.zookeeper:zookeeper:3.9.6 org.apache.curator:curator-recipes:5.9.0 \
    io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-nop:2.0.17
jars="$installed/*"
java=("$JDK25/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dslf4j.provider=org.slf4j.nop.NOPServiceProvider -Dslf4j.internal.verbosity=ERROR)
cd "$work"
touch errors

begin_zookeeper_nodes() {
    local n
    begin_cluster
    for n in $(seq "${founders:-3}"); do
        zookeeper_ports+=("${native[1001 + 10 * n]}")
        ensemble+=${ensemble:+,}127.0.0.1:${zookeeper_ports[-1]}
    done
}

reference_serves() (
    exec 3<>"/dev/tcp/127.0.0.1/$reference_port" && printf srvr >&3 && timeout 5 grep -q Mode <&3
)

# It keeps empty containers, so that its answers do not depend on the time.
begin_reference() {
    reference_port=$(free_port)
    printf '%s\n' "dataDir=$work/reference" "clientPort=$reference_port" clientPortAddress=127.0.0.1 \
        admin.enableServer=false forceSync=no extendedTypesEnabled=true "$@" >zoo.cfg
    serve "${java[@]}" -Dznode.container.checkIntervalMs=86400000 -cp "$jars" org.apache.zookeeper.server.ZooKeeperServerMain "$work/zoo.cfg"
    within 90 "ZooKeeper serves" reference_serves
}

kill_leader() {
    local leader
    leader=$(leader_of zookeeper:tree)
    kill_node "$leader"
    said "killed the leader n$leader"
    start_node "$leader"
    await_readiness
}

run_under_kills() {
    "$@" 2>errors &
    local program=$!
    background+=" $program"
    while kill -0 "$program" 2>/dev/null; do
        if [ -e kill ]; then
            kill_leader
            rm kill
        fi
        sleep 0.2
    done
    wait "$program" || fail "$(tail -n 40 errors)"
}
