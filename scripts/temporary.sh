# Sourced by scripts that need a temporary folder.
#
# A script removes its folder when it ends, but cannot do so after kill -9. So the folder's name holds the script's
# process id, and each new folder starts with a cleanup: this user's folders whose process is gone are removed.

# Creates a folder and prints its path.
temporary_folder() {
    local prefix=${TMPDIR:-/tmp}/capstan-script. folder owner
    for folder in "$prefix"*; do
        owner=${folder#"$prefix"}
        if [ -O "$folder" ] && ! kill -0 "${owner%%.*}" 2>/dev/null; then rm -rf "$folder" || true; fi
    done
    mktemp -d "$prefix$$.XXXXXX"
}
