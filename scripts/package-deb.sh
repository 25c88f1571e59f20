#!/usr/bin/env bash
# Makes a Debian package for this machine's architecture: the archive of package.sh, a Java runtime of its own, and the
# systemd unit. Prints its path.
#   scripts/package-deb.sh [FOLDER]    another folder than target/
set -eu
umask 022

root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
into=${1:-$root/target}
. "$root/scripts/jdk25.sh"
. "$root/scripts/temporary.sh"
require_jdk25
command -v dpkg-deb >/dev/null || { echo "dpkg-deb is missing; install the package dpkg" >&2; exit 1; }

work=$(temporary_folder)
trap 'rm -rf "$work"' EXIT
tree=$work/tree
home=$tree/usr/lib/capstan
archive=$("$root/scripts/package.sh" "$work")
mkdir -p "$into" "$home" "$tree"/{DEBIAN,etc/capstan,lib/systemd/system,usr/bin,usr/share/doc/capstan}
tar -C "$home" --strip-components=1 -xzf "$archive"

# What jdeps finds, and the encodings of `kv import`, the flight recorder and jcmd.
modules=$("$JDK25/bin/jdeps" --multi-release 25 --ignore-missing-deps --print-module-deps -cp "$home/lib/*" "$home"/lib/capstan-*.jar)
"$JDK25/bin/jlink" --add-modules "$modules,jdk.charsets,jdk.jfr,jdk.jcmd" --no-header-files --no-man-pages \
    --output "$home/runtime" >&2

ln -s ../lib/capstan/capstan "$tree/usr/bin/capstan"
ln -s ../../../lib/capstan/docs "$tree/usr/share/doc/capstan/manual"
cp "$root/LICENSE" "$tree/usr/share/doc/capstan/copyright"
sed -n '/^\[Unit]/,$p' "$root/deploy/capstan.service" | sed 's|/opt/capstan/|/usr/bin/|' >"$tree/lib/systemd/system/capstan.service"
cp "$root/deploy/debian/capstan.conf" "$tree/etc/capstan/"
cp "$root"/deploy/debian/{postinst,prerm,postrm} "$tree/DEBIAN/"
echo /etc/capstan/capstan.conf >"$tree/DEBIAN/conffiles"

version=$(basename "$archive" .tar.gz | sed 's/^capstan-//; s/-/~/')
architecture=$(dpkg --print-architecture)
cat >"$tree/DEBIAN/control" <<END
Package: capstan
Version: $version
Architecture: $architecture
Maintainer: The Capstan authors
Installed-Size: $(du -sk "$tree" | cut -f 1)
Depends: libc6, libstdc++6, passwd, zlib1g
Section: database
Priority: optional
Description: distributed database in which consistency is a setting
 The node, the capstan command, and a Java runtime for both.
END

package=$into/capstan_${version}_$architecture.deb
dpkg-deb --root-owner-group -Zgzip -z6 --build "$tree" "$work/capstan.deb" >&2
mv "$work/capstan.deb" "$package"
printf '%s\n' "$package"
