#!/usr/bin/env bash
# Programs written for the releases still compile and link: compares the types that docs/use/client.md lists as the
# public API with those of each. It needs the repository's history.
# The last line is `N passed, N failed`.
set -euo pipefail

root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root"
. scripts/jdk25.sh
. scripts/build.sh
. scripts/check/compile.sh
. scripts/temporary.sh

releases='ec40080 2f89bec3 46a478436'
work=$(temporary_folder)
trap 'rm -rf "$work"' EXIT
passed=0 failed=0

give_up() { # REASON
    printf '%s\n0 passed, 1 failed\n' "$1"
    exit 1
}

must() { # WHAT COMMAND...
    if "${@:2}"; then
        echo "ok      $1"
        passed=$((passed + 1))
    else
        echo "FAILED  $1"
        failed=$((failed + 1))
    fi
}

jdk() { # TOOL ARGUMENTS...
    "$JDK25/bin/$1" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC "${@:2}"
}

# Prints the table's types as paths, such as io/capstan/core/Bytes.
listed_types() {
    awk -F'`' '/^## / { on = $0 == "## The public API" }
        on && /^\| `/ { gsub(/\./, "/", $2); for (i = 4; i < NF; i += 2) print "io/capstan/" $2 "/" $i }' docs/use/client.md
}

# Puts the classes of the build of ./capstan into $work/new, and sets libraries to the rest of its class path.
unpack_build() {
    local entry entries
    ./capstan --version >/dev/null || return 1 # builds where that is due
    IFS=: read -ra entries <"$(current_build)/classpath"
    mkdir "$work/new"
    libraries=''
    for entry in "${entries[@]}"; do
        if [ -d "$entry" ]; then
            cp -R "$entry/io" "$work/new" || return 1
        elif [[ ${entry##*/} == capstan-* ]]; then
            (cd "$work/new" && jdk jar -xf "$entry" io) || return 1
        else
            libraries+=${libraries:+:}$entry
        fi
    done
}

# The library for users' tests is no part of ./capstan.
add_junit_module() {
    libraries+=:$(test_libraries) || return 1
    jdk javac -proc:none -nowarn -encoding UTF-8 -cp "$libraries" -d "$work/new" testing/junit/src/main/java/io/capstan/junit/*.java
}

# Compiles the listed types that the release has, and what they need, into $work/old.
compile_release() {
    local type folder sources=$work/sources
    rm -rf "$work/archive" "$sources" "$work/old"
    mkdir "$work/archive" "$sources"
    git archive "$release" '*/src/main/java/*' | tar -x -C "$work/archive" || return 1
    while read -r folder; do cp -R "$folder/." "$sources"; done < <(find "$work/archive" -path '*/src/main/java')
    for type in $(listed_types); do
        [ ! -f "$sources/$type.java" ] || echo "$type"
    done >"$work/types"
    [ -s "$work/types" ] || { echo "docs/use/client.md lists no type of $release under \"The public API\""; return 1; }
    # shellcheck disable=SC2046
    (cd "$sources" && jdk javac -proc:none -nowarn -Xlint:-deprecation -encoding UTF-8 -cp "$libraries" -sourcepath . \
        -d "$work/old" $(sed 's/$/.java/' "$work/types"))
}

japicmp_library() {
    library_path japicmp <<'END'
<dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version></dependency>
END
}

# A type's name includes its nested types, but not a supertype that is not public: FormerNamesProgram calls the methods
# of the only such one. On failure, prints one break in each line.
signatures_are_compatible() {
    jdk jar -c0f "$work/old.jar" -C "$work/old" . && jdk jar -c0f "$work/new.jar" -C "$work/new" . || return 1
    # shellcheck disable=SC2086
    "$JDK25/bin/java" $quick_jit -cp "$japicmp" japicmp.JApiCmp --old "$work/old.jar" --new "$work/new.jar" \
        --old-classpath "$work/old.jar:$libraries" --new-classpath "$work/new.jar:$libraries" \
        --include "$(listed_types | tr '/\n' '.;')" --error-on-binary-incompatibility --error-on-source-incompatibility \
        2>&1 >/dev/null | awk '!/^See .--help/ { sub(/^E: There is at least one incompatibility: /, "")
            gsub(/:[A-Z_]+,/, "&\n"); print }'
}

# Prints one line for each public record among these classes: its name, then the types and names of its components.
records() { # FOLDER CLASS-FILES...
    (cd "$1" && jdk javap -private "${@:2}") | awk '
        /^[a-z]/ { on = /^public .* extends java\.lang\.Record/; line = $4 }
        on && /^  private final [^(]*;$/ { sub(/^  private final/, ""); line = line $0 }
        on && /^}/ { print line }'
}

# Prints one line for each constant of an enum, and for each permitted subtype of a sealed type.
cases() { # FOLDER CLASS-FILES...
    (cd "$1" && jdk javap -v "${@:2}") | awk '
        /^  this_class:/ { type = $NF }
        /^[^ ]/ { permits = $0 == "PermittedSubclasses:"; next }
        permits { print type, $1 }
        /^  public static final / { field = $NF }
        /^    flags:.*ACC_ENUM/ { print type, field }'
}

# japicmp accepts a new component if the former constructor stays, and a new case. But a record pattern, or a switch
# without a default, no longer compiles then.
have_the_same() { # records | cases
    local classes
    classes=$(cd "$work/old" && find io -name '*.class' | grep -Ff <(sed 's/$/.class/' "$work/types" && sed 's/$/$/' "$work/types"))
    # shellcheck disable=SC2086
    "$1" "$work/old" $classes >"$work/old.shape" && [ -s "$work/old.shape" ] || return 1
    # shellcheck disable=SC2086
    "$1" "$work/new" $classes 2>/dev/null >"$work/new.shape" || true # javap fails for a class that is gone
    diff -U0 --label "$release" --label now "$work/old.shape" "$work/new.shape"
}

require_jdk25 && require_maven || give_up "nothing was compared"
unpack_build && add_junit_module || give_up "cannot build Capstan"
japicmp=$(japicmp_library) || give_up "Maven cannot fetch japicmp"
for release in $releases; do
    git cat-file -e "$release^{commit}" 2>/dev/null ||
        give_up "The history here lacks commit $release. In a shallow clone, run \`git fetch --unshallow\`; without a clone, make one."
    compile_release || give_up "cannot compile commit $release"
    must "the API of $release is compatible in source and binary form" signatures_are_compatible
    must "its records have the same components" have_the_same records
    # The next release had further cases already.
    [ "$release" = ec40080 ] || must "its enums and sealed types have the same cases" have_the_same cases
done
[ "$failed" -eq 0 ] || echo "docs/use/client.md says under \"The public API\" how it may change."
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
