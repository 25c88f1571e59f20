#!/usr/bin/env bash
# Runs each public method of the test classes named *Races under Fray, which chooses the order of the threads' steps.
# Then it plants races in the product, and Fray must find each. Needs Linux on x86-64.
#   scripts/check-races.sh [SCHEDULES]
# The schedule of a failure stays in .capstan/races.
set -eu
root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root"
. scripts/jdk25.sh
. scripts/build.sh
. scripts/startup.sh

schedules=${1:-2000}
sources=apps/server/src
reports=$state/races
passed=0 failed=0

fray_libraries() { # PROFILE
    root=$root/scripts/races maven -q -P"$1" dependency:build-classpath -Dmdep.outputFile="$state/$1.classpath" >&2 &&
        cat "$state/$1.classpath"
}

jars_named() { tr : '\n' <<<"$fray:$linker" | grep -E "/($1)[^/]*$" | sort -u | paste -sd:; }

# Fray needs a JDK whose locks and threads report to it. This one is kept as long as the libraries are.
link_jdk() {
    [ ! -f "$jdk/libjvmti.so" ] || return 0
    rm -rf "$jdk"
    "$JDK25/bin/jlink" -J-javaagent:"$(jars_named fray-instrumentation-jdk)" \
        -J--module-path="$(jars_named 'fray-instrumentation-(jdk|base)|fray-runtime|asm|kotlin-(stdlib|reflect)-2')" \
        -J--add-modules=org.pastalab.fray.instrumentation.jdk -J--class-path="$linker" --fray-instrumentation \
        --add-modules java.instrument,java.management,java.rmi,jdk.unsupported --release-info add:IMPLEMENTOR=Fray --output "$jdk"
    (cd "$jdk" && "$JDK25/bin/jar" xf "$(jars_named fray-jvmti)" libjvmti.so)
}

explore() { # METHOD FOLDER: classes in the folder replace those of the product
    local class
    class=$(grep -l " $1(" "${scenarios[@]}" | sed 's,.*/java/,,; s,\.java$,,; s,/,.,g')
    mkdir -p "$2"
    timeout --foreground -s KILL $((60 + schedules / 4)) "$jdk/bin/java" "${jvm_common[@]}" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -agentpath:"$jdk/libjvmti.so" \
        -javaagent:"$(jars_named fray-instrumentation-agent)" -cp "$2:$reports/classes:$product:$fray" org.pastalab.fray.core.MainKt \
        --run-config cli --clazz "$class" --method "$1" --scheduler pos --memory --no-reset-class-loader --no-ignore-timed-block \
        --iter "$schedules" --output "$2/fray" >"$2/output" 2>&1
}

has_no_race() { explore "$1" "$reports/$1"; }

finds() { # METHOD CLASS SED-SCRIPT
    local folder=$reports/planted-$2 original
    original=$(find "$sources/main" database/kernel/src/main -name "$2.java")
    mkdir -p "$folder"
    sed "$3" "$original" >"$folder/$2.java"
    ! cmp -s "$original" "$folder/$2.java" && compile_to "$folder" "$folder/$2.java" &&
        ! explore "$1" "$folder" && grep -rq 'Error found' "$folder"
}

compile_to() { "$JDK25/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -nowarn -cp "$product" -d "$@"; }

judge() {
    if "$@"; then passed=$((passed + 1)) && echo "ok      ${*:1:3}"; else failed=$((failed + 1)) && echo "FAILED  ${*:1:3}; see $reports"; fi
}

[ "$(uname -sm)" = 'Linux x86_64' ] || { echo '0 passed, 0 failed, 1 skipped'; exit; }
require_jdk25
require_maven
./capstan --version >/dev/null
product=$(<"$(current_build)/classpath")
fray=$(fray_libraries fray)
linker=$(fray_libraries fray-linker)
jdk=$state/fray-jdk-$(cksum <<<"$linker" | cut -d' ' -f1)
link_jdk
mapfile -t scenarios < <(find "$sources/test" -name '*Races.java' | sort)
rm -rf "$reports"
compile_to "$reports/classes" "${scenarios[@]}"

for method in $(sed -n 's/^    public static void \([A-Za-z]*\)().*/\1/p' "${scenarios[@]}"); do judge has_no_race "$method"; done
judge finds eachTaskOfAPhaseRunsOnceBeforeTheNextPhase SharedTurns 's/next.getAndIncrement()/next.getAndSet(next.get() + 1)/g'
judge finds theEndWaitsForARunningCall HostOwnership 's/run(() -> hasEnded = true)/hasEnded = true/'
judge finds memoryIsNeitherGrantedTwiceNorLost NodeMemory 's/applyAsLong(bytes) <= maxBytes/applyAsLong(bytes) > 0/'
judge finds aWriteStaysVisibleWhileItsBufferMovesToTheStore BufferedStore 's/buffer, queued, stored/buffer, queue.newestFirst(), stored/'
judge finds severalLoopsReadABufferThatIsNotSortedYet WriteBuffer 's/private synchronized/private/'
judge finds workRunsOnceUnlessItWasWithdrawn WorkerPool 's/synchronized void leave/void leave/'
judge finds aWaitingThreadGetsAllInputInOrder ConnectionInput 's/length == 0 && isComplete/isComplete/'
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
