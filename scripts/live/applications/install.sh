# Sourced after cluster.sh. from_npm, from_conda, from_maven and from_debian install packages once, in the folder `installed`.

install_once() { # TOOL INSTALLER PACKAGE...
    installed=${XDG_CACHE_HOME:-$HOME/.cache}/capstan/applications/$1-$(cksum <<<"${*:3}" | cut -d' ' -f1)
    command -v "$1" >/dev/null || skip "$1 is not installed"
    [ ! -e "$installed.complete" ] || return 0
    said "installing ${*:3}"
    rm -rf "$installed"
    mkdir -p "$(dirname "$installed")"
    "${@:2}" >"$work/install.log" 2>&1 || skip "$1 cannot install ${*:3}: $(tail -n 3 "$work/install.log")"
    touch "$installed.complete"
}

install_npm() { npm install --silent --no-audit --no-fund --ignore-scripts --prefix "$installed" "$@"; }
install_conda() { micromamba create -q -y -p "$installed" -c conda-forge "$@"; }

install_debian() { # Unpacks them, so that no service starts.
    local package
    mkdir "$installed" && (cd "$work" && apt-get download -q "$@") || return 1
    for package in "$work"/*.deb; do dpkg -x "$package" "$installed" && rm "$package"; done
}

install_maven() { # GROUP:ARTIFACT:VERSION[:TYPE]...
    local each group artifact version type
    {
        echo '<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>a</artifactId><version>1</version><dependencies>'
        for each; do
            IFS=: read -r group artifact version type <<<"$each"
            echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version>"
            echo "${type:+<type>$type</type><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>}</dependency>"
        done
        echo '</dependencies></project>'
    } >"$work/pom.xml"
    mvn -q -B -f "$work/pom.xml" dependency:copy-dependencies -DoutputDirectory="$installed"
}

from_npm() {
    [ "$(node -p 'parseInt(process.versions.node)' 2>/dev/null || echo 0)" -ge 26 ] || skip "it needs Node.js 26 or newer"
    install_once npm install_npm "$@" && export NODE_PATH=$installed/node_modules
}

from_conda() { install_once micromamba install_conda "$@"; }
from_debian() { install_once apt-get install_debian "$@"; }

from_maven() {
    . "$root/scripts/jdk25.sh"
    require_jdk25
    export JAVA_HOME=$JDK25
    install_once mvn install_maven "$@"
}
