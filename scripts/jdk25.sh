# Sourced by check, capstan and .ci/run: finds a JDK 25 and puts its home into JDK25.
# A JDK is known by its `release` file, so that looking costs no start of a JVM.

java_needed=javac # what must be in its bin; where nothing is to be built, java is enough

is_jdk25() {
    [ -x "$1/bin/$java_needed" ] && [ -r "$1/release" ] || return 1
    case "$(<"$1/release")" in
        *'JAVA_VERSION="25"'* | *'JAVA_VERSION="25.'*) return 0 ;;
        *) return 1 ;;
    esac
}

find_jdk25() {
    local home on_path
    on_path=$(readlink -f "$(command -v java)" 2>/dev/null) || true
    for home in "${JAVA_HOME:-}" "${JAVA25_HOME:-}" "${on_path%/bin/java}" \
        /usr/lib/jvm/* "${HOME:-/nowhere}"/.sdkman/candidates/java/* "${HOME:-/nowhere}"/.jdks/* /opt/* \
        /Library/Java/JavaVirtualMachines/*/Contents/Home; do
        if [ -n "$home" ] && is_jdk25 "$home"; then
            JDK25=$home
            return 0
        fi
    done
    # Version managers put a script on the PATH. Only the JVM that it starts knows its home.
    home=$(unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p') || true
    is_jdk25 "$home" && JDK25=$home
}

require_jdk25() {
    find_jdk25 && return 0
    cat >&2 <<'END'
Capstan needs a JDK 25 (to build, with javac), and none was found.
  Looked in: JAVA_HOME, JAVA25_HOME, the PATH, /usr/lib/jvm, ~/.sdkman/candidates/java, ~/.jdks, /opt,
  /Library/Java/JavaVirtualMachines.
  Get one:   apt-get install openjdk-25-jdk-headless     (Debian, Ubuntu; or temurin-25-jdk)
             sdk install java 25-tem                     (SDKMAN)
             brew install --cask temurin@25              (macOS)
  Have one elsewhere? Set JAVA25_HOME to its folder.
END
    return 1
}

# Maven is known by the name of its jar, for the same reason. Behind a version manager's script, the build itself checks it.
has_old_maven() {
    local mvn
    mvn=$(readlink -f "$(command -v mvn)" 2>/dev/null) || return 1
    compgen -G "${mvn%/bin/mvn}/lib/maven-core-3.[0-9x].*" >/dev/null
}

require_maven() {
    local found='there is no `mvn` on the PATH'
    if command -v mvn >/dev/null 2>&1; then
        has_old_maven || return 0
        found="$(command -v mvn) is older"
    fi
    cat >&2 <<END
Capstan is built by Maven 3.10 or newer, and $found.
  Get it:    sdk install maven         (SDKMAN)
             brew install maven        (macOS)
             https://maven.apache.org/download.cgi
END
    return 1
}
