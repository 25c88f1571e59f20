# Sourced by check: the stages of ./check ci.
#
# A lane is a list of stages that run one after another. Lanes that only compute have a low priority: they use the
# time in which the tests with real clocks wait, and do not make those miss their deadlines.

. scripts/java-options.sh
. scripts/startup.sh
. scripts/temporary.sh
. scripts/check/stages.sh
. scripts/check/simulator.sh

check_ci() {
    export CAPSTAN_JAVA_OPTS=${CAPSTAN_JAVA_OPTS:-$quick_jit $serial_heap -Dcapstan.shortLived=true}
    build_stage check check_normal
    selection='--offline -Dgroups=slow -DexcludedGroups=deep' # two Mavens must not download at once, and the lint does
    together process_lane server_lane cluster_lane heavy_lane pure_lane lint_lane seeds_lane
}

process_lane() {
    stage process-tests process_tests
    stage survival scripts/survive.sh 20000
}

server_lane() { stage server-tests server_tests; }

cluster_lane() { stage cluster-tests cluster_tests; }

# It is the longest, and uses one core. With the priority of the others it would end alone, beside an idle core.
heavy_lane() {
    lower_priority 10
    stage heavy-tests heavy_tests
}

pure_lane() {
    lower_priority 15
    stage pure-tests pure_tests
}

lint_lane() {
    lower_priority 15
    stage lint lint
    stage format format
    stage client client
    stage architecture architecture_tests
    stage scenarios scenarios
    stage determinism determinism
}

# It can use all cores, so it should end last.
seeds_lane() {
    lower_priority
    stage seeds long_simulation sim campaigns --operations testing/design/operations.md
}

lint() { maven -Pbuilt,lint test-compile; }

format() { jit=$optimizing_jit maven -q spotless:check; }

# The client has Javadoc, and passes its tests with the Netty of Spring Boot 3.
client() {
    maven -q -Pbuilt -pl frontends/client,testing/junit -am compile javadoc:javadoc-no-fork &&
        selection='' run_tests client "$(packages client/net)" -pl frontends/client -am -Dnetty.version=4.1.127.Final
}

# Tests in these packages use sockets and real clocks; all others only compute. Each list has its own ports, or a test
# could take one that a test of another has found free. Chromium refuses some ports below 10100, and the verifier takes
# those from 12000.
process_packages='client verify bench cli acceptance/node acceptance/process acceptance/start acceptance/verify'
server_packages='backup saga server acceptance/backup'

process_tests() {
    with_startup_cache run_tests process "$(packages "$process_packages")" -Dtest.ports=8400..9999
}

server_tests() {
    run_tests server "$(packages "$server_packages")" -Dtest.ports=10150..11050
}

cluster_tests() {
    local others="$process_packages $server_packages acceptance/architecture acceptance/live"
    run_tests cluster "$(packages acceptance),$(except "$others")" -Dtest.ports=11100..11950
}

# Their tests compute for minutes, so the optimizing compiler pays.
heavy_packages='storage sql sim sqlsim'

heavy_tests() { run_tests heavy "$(packages "$heavy_packages")" -Dtest.jit="$optimizing_jit $small_objects"; }

pure_tests() {
    run_tests pure "$(packages '*'),$(except "$process_packages $server_packages $heavy_packages acceptance")" \
        -Dtest.jit="$quick_jit $small_objects"
}

# They hold all classes in memory, so they get a JVM of their own.
architecture_tests() { run_tests architecture "$(packages acceptance/architecture)"; }

check_counts() { # [MAVEN-OPTION]
    local table=testing/acceptance/target/counts/table.md status=0
    rm -f "$table"
    with_build_lock maven -q -pl testing/acceptance -am -Dtest=CountsIT -Dcapstan.counts.large "$@" test || status=$?
    cat "$table" && return "$status"
}

named_tests() { run_tests named "$1"; }

# Both print patterns for Surefire.
packages() { sed -E 's|[^ ]+|io/capstan/&/**/*Test,io/capstan/&/**/*IT|g; s| |,|g' <<<"$1"; }
except() { sed -E 's|[^ ]+|!io/capstan/&/**/*|g; s| |,|g' <<<"$1"; }

# Runs those of the tests that the options in $selection admit.
run_tests() { # NAME PATTERNS MAVEN-OPTION...
    # shellcheck disable=SC2086
    modules_at_once=1 counted maven -Pbuilt -Dmaven.test.failure.ignore -DtempDir="surefire-$1" -Dsurefire.reportNameSuffix="$1" \
        -Dtest="$2" ${selection:-} "${@:3}" test
}

# Through the environment, the nodes that the tests start get the start-up cache of `capstan start`.
with_startup_cache() { # COMMAND...
    local jvm=()
    read_java_options true
    send_jvm_warnings_to_stderr
    startup_load=2 CAPSTAN_STARTUP_CACHE=now use_startup_cache long "$build" "$jars"
    BUILT_JARS=$jars JDK_JAVA_OPTIONS="${JDK_JAVA_OPTIONS:-} $(for option in ${jvm[@]+"${jvm[@]}"}; do printf '"%s" ' "$option"; done)" "$@"
}
