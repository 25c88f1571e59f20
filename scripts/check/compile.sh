# Sourced by check after build.sh: compiles and lints the sources of all modules in one compiler, without Maven.
#
# Maven loads Error Prone anew for the sources and the tests of each module, and compiles a module with all that import
# it after any change. A stamp file here is as old as the beginning of the last run that passed.

compiled=$state/compiled
classes=$compiled/classes
test_classes=$compiled/target/test-classes # the architecture rules recognize tests by this folder name

# Prints the class path of the dependencies on standard input, with the versions of the parent pom. $1 names the result,
# which is kept until a pom changes.
library_path() {
    write_library_pom "$1" && resolve_libraries "$1" && cat "$compiled/$1/classpath"
}

write_library_pom() { # NAME
    local folder=$compiled/$1 poms
    poms=$(cat "$root"/pom.xml "$root"/*/*/pom.xml "$root/scripts/check/compile.sh" | cksum)
    [ "$(cat "$folder/poms" 2>/dev/null)" != "$poms" ] || return 0
    rm -rf "$folder" && mkdir -p "$folder" || return 1
    child_pom "$1" ../../.. "<dependencies>$(cat)</dependencies>" >"$folder/pom.xml" && printf '%s\n' "$poms" >"$folder/poms"
}

# One Maven downloads for all of them at the same time. Two Mavens cannot safely share a local repository.
resolve_libraries() { # NAME...
    local name modules=''
    for name; do [ -s "$compiled/$name/classpath" ] || modules+="<module>$name</module>"; done
    [ -n "$modules" ] || return 0
    child_pom libraries ../.. "<packaging>pom</packaging><modules>$modules</modules>" >"$compiled/pom.xml"
    root=$compiled maven -q -Denforcer.skip=true dependency:build-classpath -Dmdep.outputFile=classpath >&2
}

child_pom() { # ARTIFACT PATH-TO-ROOT CONTENT
    printf '<project><modelVersion>4.0.0</modelVersion><parent><groupId>io.capstan</groupId>'
    printf '<artifactId>capstan-parent</artifactId><version>%s</version>' "$(project_version)"
    printf '<relativePath>%s/pom.xml</relativePath></parent><artifactId>%s</artifactId>%s</project>\n' "$2" "$1" "$3"
}

project_version() {
    sed -n 's|^  <version>\(.*\)</version>|\1|p' "$root/pom.xml" | head -n 1
}

# What the modules need beside one another, and the launcher of JUnit.
test_dependencies() {
    awk '/<dependency>/ { text = ""; on = 1 }
         on { text = text $0 "\n" }
         /<\/dependency>/ { if (text !~ /<groupId>io.capstan</) printf "%s", text; on = 0 }' "$root"/*/*/pom.xml |
        awk '!seen[$0]++ || !/<\/dependency>/'
    printf '<dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-console</artifactId></dependency>\n'
}

lint_dependencies() {
    sed -n '/<annotationProcessorPaths>/,/<\/annotationProcessorPaths>/p' "$root/pom.xml" |
        sed -n 's|<path>\(.*\)</path>|<dependency>\1</dependency>|p'
}

test_libraries() {
    test_dependencies | library_path tests
}

lint_libraries() {
    lint_dependencies | library_path lint
}

fetch_libraries() {
    test_dependencies | write_library_pom tests && lint_dependencies | write_library_pom lint && resolve_libraries tests lint
}

# The compiler's arguments in the parent pom: warnings as errors, Error Prone, NullAway.
lint_arguments() {
    local off
    # shellcheck disable=SC2046
    off=$(printf -- ' -Xep:%s:OFF' $(grep -v '^#' "$root/scripts/check/foreign-lint-checks.txt"))
    sed -n '/<compilerArgs/,/<\/compilerArgs>/s|.*<arg>\(.*\)</arg>.*|\1|p' "$root/pom.xml" | grep -v '^-J' |
        sed "/^-Xplugin:ErrorProne/s/\$/$off/"
}

javac25() {
    local libraries
    libraries=$(test_libraries) || return 1
    # shellcheck disable=SC2046,SC2086
    "$JDK25/bin/javac" $(printf -- '-J%s ' $(error_prone_jvm) $jit $serial_heap $small_objects $trusted_classes -Xms2g -Xmx2g) \
        -parameters -encoding UTF-8 -implicit:none -cp "$test_classes:$classes:$libraries" "$@"
}

# Lists the sources that match the given tests of `find`. One compiler accepts only one package-info.java per package.
sources() {
    local file
    find ./*/*/src/{main,test}/java -name '*.java' "$@" | while read -r file; do
        [[ $file == */src/test/*/package-info.java && -e ${file%%/src/*}/src/main/${file#*/src/test/} ]] || echo "${file#./}"
    done
}

# Runs "$@", and renews the stamp if it succeeds.
with_stamp() { # NAME COMMAND...
    local stamp=$compiled/$1.stamp
    mkdir -p "$compiled"
    : >"$stamp.new"
    "${@:2}" && mv "$stamp.new" "$stamp"
}

poms_changed_since() {
    [ -n "$(find pom.xml ./*/*/pom.xml -newer "$1")" ]
}

# Lists all files, and the constants that the compiler copies into other classes. If one of these lines disappears,
# classes that do not name the changed source may be out of date.
outline() {
    {
        find ./*/*/src -type f
        grep -rE --include='*.java' '^ *(public )?static final .*=' ./*/*/src
    } | LC_ALL=C sort
}

remove_classes() {
    rm -rf "$compiled/compile.stamp" "$classes" "$test_classes"
    mkdir -p "$classes" "$test_classes"
}

# Continues from what Maven has just compiled.
copy_maven_classes() {
    local folder
    remove_classes
    for folder in ./*/*/target; do
        [ -f "$folder/../pom.xml" ] || continue # a module that was moved leaves its old classes behind
        [ ! -d "$folder/classes" ] || cp -R "$folder/classes/." "$classes" || return 1
        [ ! -d "$folder/test-classes" ] || cp -R "$folder/test-classes/." "$test_classes" || return 1
    done
    outline >"$compiled/outline"
}

# Compiles the sources that changed and those that use them, or everything if that may not be enough.
compile_changed() {
    local stamp=$compiled/compile.stamp list=$compiled/to-compile
    outline >"$compiled/outline.new"
    if [ ! -e "$stamp" ] || poms_changed_since "$stamp" ||
        [ -n "$(LC_ALL=C comm -23 "$compiled/outline" "$compiled/outline.new")" ]; then
        remove_classes
        sources >"$list"
    else
        invalidate_classes "$(sources -cnewer "$stamp")" | sort -u >"$list"
    fi
    [ ! -s "$list" ] || { javac25 -proc:none -nowarn -g -d "$classes" @"$list" && move_test_classes; } || return 1
    copy_resources && mv "$compiled/outline.new" "$compiled/outline"
}

# Removes the classes of these sources. Prints the sources, and those of all classes that refer to them.
invalidate_classes() { # SOURCES
    local names name
    [ -n "$1" ] || return 0
    names=$(sed 's|.*/java/||; s|\.java$||' <<<"$1")
    for name in $names; do rm -f {"$classes","$test_classes"}/"$name"{,\$*}.class; done
    echo "$1"
    grep -rlF "$names" "$classes" "$test_classes" | sed -E 's|.*classes/|/java/|; s|(\$.*)?\.class$|.java|' >"$compiled/users"
    sources | grep -Ff "$compiled/users"
}

move_test_classes() {
    awk -F/java/ 'FNR == NR { if ($1 ~ /\/test$/) { sub(/\.java$/, "", $2); test[$2] = 1 } next }
        { top = $0; sub(/\.class$/, "", top); sub(/\$.*/, "", top); if (top in test) print }' \
        <(sources) <(cd "$classes" && find io -name '*.class') >"$compiled/to-move"
    [ -s "$compiled/to-move" ] || return 0
    tar -C "$classes" -cf - -T "$compiled/to-move" | tar -C "$test_classes" -xf - &&
        (cd "$classes" && tr '\n' '\0' <"$compiled/to-move" | xargs -0 rm)
}

copy_resources() {
    local folder properties=io/capstan/cli/build.properties
    for folder in ./*/*/src/*/resources; do cp -R "$folder/." "$classes" || return 1; done
    sed "s/\${project.version}/$(project_version)/" "apps/cli/src/main/resources/$properties" >"$classes/$properties"
}

# Lists the sources that changed since the lint last passed: here, or in a new clone on the upstream branch.
unlinted_sources() {
    local stamp=$compiled/lint.stamp
    if [ -e "$stamp" ] && ! poms_changed_since "$stamp"; then
        sources -cnewer "$stamp"
    elif git diff --quiet '@{upstream}' -- '*pom.xml' 2>/dev/null; then
        sources | grep -xFf <(git diff --name-only '@{upstream}' && git ls-files --others --exclude-standard)
    else
        sources
    fi
}

# Runs Error Prone and NullAway on the sources that the function $1 lists. Expects $work, a temporary folder.
lint() {
    local plugins argument arguments=()
    "$1" >"$compiled/to-lint"
    [ -s "$compiled/to-lint" ] || return 0
    plugins=$(lint_libraries) || return 1
    while read -r argument; do arguments+=("$argument"); done < <(lint_arguments)
    [[ ${arguments[*]} == *-Xplugin:ErrorProne* ]] || { echo "pom.xml has no <arg> line for Error Prone"; return 1; }
    javac25 "${arguments[@]}" -processorpath "$plugins" -XDshould-stop.ifNoError=FLOW -d "$work/linted" @"$compiled/to-lint"
}

# All sources, and no compiled classes, which a build may be replacing.
lint_everything() {
    classes=$work/none test_classes=$work/none lint sources
}
