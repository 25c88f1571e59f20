# Sourced by the scripts that run `capstan verify` and count its verdicts. Only commands that contain $word run.
capstan=${CAPSTAN:-$(dirname "${BASH_SOURCE[0]}")/../../capstan}
passed=0 failed=0
work=$(mktemp -d "${TMPDIR:-/tmp}/capstan-live.XXXXXX")

# The output of the command must match each line of PATTERNS.
expect() { # EXIT-CODE PATTERNS ARGUMENT...
    [[ ${*:3} == *"$word"* ]] || return 0
    local output status=0 pattern
    echo "./capstan ${*:3}"
    output=$("$capstan" "${@:3}" 2>&1) || status=$?
    while read -r pattern; do grep -q "$pattern" <<<"$output" || status=-1; done <<<"$2"
    if [ "$status" -eq "$1" ]; then
        passed=$((passed + 1))
        grep -vE '^ *[0-9.]+ s  ' <<<"$output"
    else
        failed=$((failed + 1))
        printf '%s\nFAILED: expected the exit code %s and\n%s\n' "$output" "$1" "$2"
    fi
}

summarize() {
    [ "$failed" -gt 0 ] || rm -rf "$work"
    echo "$passed passed, $failed failed"
    [ "$passed" -gt 0 ] && [ "$failed" -eq 0 ]
}
