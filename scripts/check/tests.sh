# Sourced by check after compile.sh: runs tests of several modules in one JVM.
# Expects $logs and $work, a temporary folder; all but quick_tests also $build and its $jars.
#
# Maven starts one or two JVMs per module, and each of them loads and warms up the same classes again.

# Tests in these packages use sockets and real clocks; all other modules' tests only compute. The three lists
# run at the same time, because their tests mostly wait.
process_packages='client verify bench cli acceptance.node acceptance.process acceptance.start acceptance.verify'
server_packages='backup saga server acceptance.backup'
cluster_packages=acceptance # what no other list has of it
pure_acceptance=acceptance.architecture

# Each list has its own ports, or a test could take one that a test of the other has found free. Chromium refuses some
# ports below 10100, and the verifier takes those from 12000.
process_ports=8400..9999
server_ports=10150..11050
cluster_ports=11100..11950

# Tests whose verdict depends on chance or on files outside the repository.
left_out=--exclude-tag=deep

# Runs those tests too, and gives the generated ones ten times as many cases.
thoroughly() { # COMMAND...
    left_out='' rounds=10 "$@"
}

# The tests of codecs provoke millions of exceptions, and the outer frames of their traces are all JUnit's.
short_traces=-XX:MaxJavaStackTraceDepth=40

modules_except() { # MODULES
    sed -n 's,<module>sql/[a-z]*,<module>/sql,; s,.*<module>.*/\(.*\)</module>.*,\1,p' "$root/pom.xml" | uniq | grep -vxE "${1// /|}"
}

pure_tests() {
    jit="$optimizing_jit $small_objects $short_traces" run_tests pure \
        "$pure_acceptance $(modules_except "$process_packages $server_packages $cluster_packages")" "$jars"
}

# The balancer's tests with more seeds, and with a model of the largest cluster that the manual describes.
balancer_model() {
    jit="$optimizing_jit -Dcapstan.balance.seeds=300 -Dcapstan.balance.nodes=200 -Dcapstan.balance.shards=50000" \
        run_tests balancer placement.balance "$jars"
}

# These tests start dozens of nodes. Through the environment, each gets the start-up cache that `capstan start` uses.
process_tests() {
    local jvm=()
    startup_load=2 CAPSTAN_STARTUP_CACHE=now use_startup_cache long "$build" "$jars"
    JDK_JAVA_OPTIONS="${JDK_JAVA_OPTIONS:-} $trusted_classes $(for option in ${jvm[@]+"${jvm[@]}"}; do printf '"%s" ' "$option"; done)" \
        jit="$jit -Dcapstan.ports=$process_ports" run_tests process "$process_packages" "$jars"
}

server_tests() {
    jit="$jit -Dcapstan.ports=$server_ports" run_tests server "$server_packages" "$jars"
}

cluster_tests() {
    # shellcheck disable=SC2046,SC2086
    jit="$jit -Dcapstan.ports=$cluster_ports" run_tests cluster "$cluster_packages" "$jars" \
        $(printf -- '--exclude-package=io.capstan.%s ' $process_packages $server_packages $pure_acceptance)
}

# The JVM runs in a module's folder, as under Maven: tests find other files of the repository below `../..`.
run_tests() ( # NAME PACKAGES PRODUCT-CLASSPATH JUNIT-OPTION...
    local reports=$logs/reports-$1 status=0
    cd "$root/testing/acceptance" || return 1
    # shellcheck disable=SC2046,SC2086
    "$JDK25/bin/java" "${jvm_common[@]}" $jit $serial_heap $trusted_classes -ea -Xmx1g -Dcapstan.rounds="${rounds:-1}" -Djava.io.tmpdir="$work" \
        -cp "$3:$root/testing/junit/target/classes:$test_classes:$(test_libraries)" org.junit.platform.console.ConsoleLauncher execute \
        --disable-banner --disable-ansi-colors --details=testfeed $left_out --fail-if-no-tests --reports-dir="$reports" \
        --include-classname='.*' $(printf -- '--select-package=io.capstan.%s ' $2) "${@:4}" || status=$?
    write_class_times "$reports"
    count_tests "$reports"
    return "$status"
)

quick_tests() { # NAME MODULES
    run_tests "$1" "$2" "$classes" --exclude-tag=slow --exclude-classname='.*IT'
}

write_class_times() { # REPORTS
    sed -n 's/.*<testcase .* classname="\([^"$]*\)[^"]*" time="\([0-9.]*\)".*/\1 \2/p' "$1"/TEST-*.xml |
        awk '{ seconds[$1] += $2 } END { for (name in seconds) printf "%6.1f s  %s\n", seconds[name], name }' |
        sort -rn >"$1/times"
}

count_tests() { # REPORTS
    grep -h '<testsuite ' "$1"/TEST-*.xml | tr ' ' '\n' |
        awk -F'"' '/^tests=/ { run += $2 } /^(errors|failures)=/ { failed += $2 } /^skipped=/ { skipped += $2 }
                   END { printf "\n%d passed, %d failed, %d skipped\n", run - failed - skipped, failed, skipped }'
}
