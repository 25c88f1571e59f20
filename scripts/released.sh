# Sourced, after cluster.sh, by scripts that run programs of earlier releases: builds them from this
# repository's history, once, below .capstan/releases.

# Prints the `capstan` command of a release; fails where the history does not reach back to it.
# RELEASE_<COMMIT> may name a checkout that is built already.
released_capstan() { # COMMIT
    local built=RELEASE_$1
    local folder=${!built:-$root/.capstan/releases/$1}
    if [ ! -x "$folder/capstan" ]; then
        git -C "$root" cat-file -e "$1^{commit}" 2>/dev/null || return 1
        git -C "$root" worktree prune
        git -C "$root" worktree add --force --detach "$folder" "$1" >/dev/null 2>&1 || return 1
    fi
    "$folder/capstan" --version >/dev/null || return 1 # builds where that is due
    echo "$folder/capstan"
}
