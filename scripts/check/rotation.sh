# Sourced by check: chooses the share of the seeds and mutants that one check runs.
#
# The share has a fixed size, so the check does not grow with the product. The choice depends only on the commit and on
# uncommitted changes, so a failure in CI repeats on any machine with the same history.

recent_commits=10

# A number that differs from commit to commit.
commit_number() {
    local id
    id=$(git rev-parse --short=7 HEAD 2>/dev/null) || id=1
    echo "$((16#${id:0:7}))"
}

# The files that the last commits changed, and those that are not committed yet.
touched_files() {
    git log -n "$recent_commits" --min-parents=1 --name-only --format= 2>/dev/null || true
    git diff --name-only HEAD 2>/dev/null || true
}

# Prints the lines of standard input in an order that each commit draws anew.
shuffled() {
    local line number
    number=$(commit_number)
    while read -r line; do
        printf '%s %s\n' "$(git hash-object --stdin <<<"$number $line" 2>/dev/null || echo 0)" "$line"
    done | LC_ALL=C sort | cut -d' ' -f2-
}

# Reads lines `NAME PATH...`, and prints COUNT of the names. Two in three, over the commits, are those with a touched
# file below one of their paths. The rest is drawn from all, so that each gets its turn while work goes on elsewhere.
choose() { # COUNT
    shuffled | awk -v count="$1" -v preferred="$((($1 * 2 + $(commit_number) % 3) / 3))" '
        FILENAME != "-" { touched[$0]; next }
        { names[++known] = $1 }
        chosen < preferred && isTouched() { take($1) }
        END { for (i = known; i > 0 && chosen < count; i--) take(names[i]) }
        function take(name) { if (!(name in taken)) { taken[name]; chosen++; print name } }
        function isTouched(    file, i) {
            for (file in touched) for (i = 2; i <= NF; i++) if (index(file, $i)) return 1
            return 0
        }' <(touched_files) -
}
