# Sourced by check for `ci` and `deep`: runs stages, alone or at the same time, and counts their results.
#
# A stage counts as the line `N passed, N failed[, N skipped]` that it ends with says, or else as one.

logs=$state/check
progress_seconds=20

# stage NAME COMMAND...: runs the command, keeps its output in a log, and shows the end of the log if it fails.
stage() {
    local name=$1 files=$logs/$1 verdict=ok TIMEFORMAT='%0R %0U %0S' wall user system
    shift
    echo '0 1 0' >"$files.counts" # stays if this shell is killed
    { time "$@" >"$files.log" 2>&1; } 2>"$files.time" || verdict=FAILED
    stage_counts "$files.log" "$verdict" >"$files.counts"
    read -r wall user system < <(tail -n 1 "$files.time")
    [ "$verdict" != ok ] || [[ $(<"$files.counts") != '0 0 '* ]] || verdict=skipped
    printf '%-28s %-7s %4d s, %4d s of processor time\n' "$name" "$verdict" "$wall" "$((user + system))"
    [ "$verdict" = ok ] || show_end "$files.log"
    echo "$verdict" >"$files.verdict"
}

# Says which stages are at work, and how many test classes they have done, until the check ends.
report_progress() {
    local due=$((SECONDS + progress_seconds))
    while [ -d "$work" ] && kill -0 $$ 2>/dev/null; do
        sleep 0.5
        [ "$SECONDS" -ge "$due" ] || continue
        due=$((SECONDS + progress_seconds))
        printf '  %4d s  %s\n' "$SECONDS" "$(running_stages | paste -s -d, - | sed 's/,/, /g')"
    done
}

running_stages() {
    local counts tests
    for counts in "$logs"/*.counts; do
        [ ! -e "${counts%.counts}.verdict" ] || continue
        tests=$(grep -cs 'Tests run: .* -- in ' "${counts%.counts}.log") || tests=''
        echo "$(basename "$counts" .counts)${tests:+ ($tests classes)}"
    done
}

# Prints how many passed, failed and were skipped. A stage that failed counts at least one failure, whatever it says.
stage_counts() { # LOG VERDICT
    awk -v verdict="$2" '
        BEGIN { passed = (verdict == "ok") }
        /^[0-9]+ passed, [0-9]+ failed(, [0-9]+ skipped)?$/ { passed = $1; failed = $3; skipped = $5 }
        END { if (verdict != "ok" && failed == 0) failed = 1; print passed, failed + 0, skipped + 0 }' "$1"
}

# The tests that have failed, or else the end of the log.
show_end() {
    echo "  --- from $1:"
    { grep -vE '^\s+at |^\s+(org|java)\.\S+\(.*\)$|^\[INFO\]|^WARNING: |^\s*$' "$1" || true; } >"$1.short"
    { grep -m 10 -A 8 ' <<< [A-Z]*!$' "$1.short" || tail -n 40 "$1.short"; } | sed 's/^/  | /'
}

# together FUNCTION...: runs them at the same time, each in its own shell, and waits for all.
# It is a pipeline without data, because commands that are started with & would ignore Ctrl-C.
together() {
    [ "$#" -gt 0 ] || return 0
    { "$1" </dev/null >&3 | together "${@:2}"; } 3>&1
    [ "${PIPESTATUS[0]}" -eq 0 ] || echo '0 1 0' >"$logs/$1.counts"
}

# From now on, this shell and what it starts use a processor only when others do not need it.
lower_priority() { # [NICENESS]
    renice -n "${1:-19}" -p "$(exec sh -c 'echo "$PPID"')" >/dev/null || true # bash 3.2 knows no BASHPID
}

# Prints the sum of all stages so far; fails if one of them failed.
total() {
    awk '{ passed += $1; failed += $2; skipped += $3 }
         END { printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped; exit (failed > 0) }' "$logs"/*.counts
}

finish() {
    kill "$reporter" 2>/dev/null || true
    printf '%-36s %4d s\n' all "$SECONDS"
    total
    exit
}

# Runs the command, which starts stages, and ends with their sum. They may use $work, a temporary folder.
with_stages() { # COMMAND...
    rm -rf "$logs"
    mkdir -p "$logs"
    work=$(temporary_folder)
    trap 'rm -rf "$work"' EXIT
    report_progress &
    reporter=$!
    disown
    "$@"
    finish
}

# A stage that all others need. Sets build and jars.
build_stage() { # NAME COMMAND...
    stage "$@"
    grep -q 'BUILD SUCCESS' "$logs/$1.log" && build=$(current_build) || finish
    jars=$(<"$build/classpath")
}
