# Sourced by check after compile.sh: runs tests of several modules in one JVM.
# Expects $logs and $work, a temporary folder.
#
# Maven starts one or two JVMs per module, and each of them loads and warms up the same classes again.

# Tests of these modules use sockets, processes and real clocks. Those that start clusters must run one after another,
# or one could take a port that another has found free. All other modules' tests only compute.
real_time_modules='client backup server verify bench cli acceptance'

modules_except() { # MODULES
    sed -n 's|.*<module>.*/\(.*\)</module>.*|\1|p' "$root/pom.xml" | grep -vxE "${1// /|}"
}

# The JVM runs in FOLDER. Tests of core and of cli need their own, because they read src/test/resources by path.
run_tests() ( # FOLDER MODULES PRODUCT-CLASSPATH JUNIT-OPTION...
    local reports=$logs/reports-$1 status=0
    cd "$root"/*/"$1" || return 1
    # shellcheck disable=SC2046,SC2086
    "$JDK25/bin/java" "${jvm_common[@]}" $jit $serial_heap -ea -Xmx1g -Djava.io.tmpdir="$work" \
        -cp "$3:$test_classes:$(test_libraries)" org.junit.platform.console.ConsoleLauncher execute \
        --disable-banner --disable-ansi-colors --details=none --fail-if-no-tests --reports-dir="$reports" \
        --include-classname='.*' $(printf -- '--select-package=io.capstan.%s ' $2) "${@:4}" || status=$?
    count_tests "$reports"
    return "$status"
)

quick_tests() { # FOLDER MODULES
    run_tests "$1" "$2" "$classes" --exclude-tag=slow --exclude-classname='.*IT'
}

count_tests() { # REPORTS
    grep -h '<testsuite ' "$1"/TEST-*.xml | tr ' ' '\n' |
        awk -F'"' '/^tests=/ { run += $2 } /^(errors|failures)=/ { failed += $2 } /^skipped=/ { skipped += $2 }
                   END { printf "\n%d passed, %d failed, %d skipped\n", run - failed - skipped, failed, skipped }'
}
