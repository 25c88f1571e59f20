# Sourced by beside-peers.sh and transactions.sh: checks options, starts Capstan, and measures cells. A cell is one
# operation at one number of calls in flight; it adds a line to the file $rows. The functions read the caller's settings:
# nodes, shards, contact, in_flight, connections, value_bytes, keys, warm, count, limit and profile.

usage() {
    echo "$1; the options are listed at the top of $0" >&2
    exit 64
}

number() { # NAME VALUE LEAST MOST
    [[ $2 =~ ^[0-9]{1,6}$ ]] && [ "$2" -ge "$3" ] && [ "$2" -le "$4" ] || usage "$1 takes $3 to $4, not '$2'"
}

# Seconds of processor time that these processes have used so far, together.
processor_seconds() { # PID...
    local process line used=0
    for process in "$@"; do
        line=$(<"/proc/$process/stat")
        line=${line##*) }
        # shellcheck disable=SC2086
        set -- $line
        used=$((used + ${12} + ${13}))
    done
    awk -v ticks="$used" -v hz="$(getconf CLK_TCK)" 'BEGIN { printf "%.2f", ticks / hz }'
}

# Flushes that the machine's disks have completed: what shows that fsync is on.
flushes() {
    cat /sys/block/*/stat 2>/dev/null | awk '{ sum += $16 } END { print sum + 0 }'
}

row() { # OP CALLS SYSTEM THROUGHPUT P50 P99 SERVERS CLIENT ERRORS
    local IFS=$'\t'
    printf '%s\n' "$*" >>"$rows"
    printf '%6d s  %-14s %4s in flight  %-16s %9.0f/s  p50 %8.3f ms  p99 %8.3f ms  CPU s/1,000: servers %s, client %s  errors %s\n' \
        "$SECONDS" "$@"
}

per_thousand() { # SECONDS OPERATIONS
    awk -v used="$1" -v done="$2" 'BEGIN { if (done > 0) printf "%.4f", used * 1000 / done; else print "-" }'
}

begin_capstan() {
    CAPSTAN_JAVA_OPTS=${CAPSTAN_JAVA_OPTS:--Xms1g -Xmx1g} begin_cluster
    "$capstan" table create bench --replicas "$nodes" --shards "$shards" --deadline 60 --server "$servers" >"$work/card"
    capstan_pids=$(IFS=,; echo "${pid[*]}")
}

# Several operations, between commas, take turns $repeats times.
capstan_cells() { # OP [TABLE]
    local table=${2:-bench} line asked=$servers
    [ "$contact" = any ] || asked=127.0.0.1:${native[$(leader_of "$table")]}
    timeout "$limit" "$capstan" bench kv --op "$1" --table "$table" --server "$asked" --json \
        --in-flight "$in_flight" --connections "$connections" --value-size "$value_bytes" --keys "$keys" \
        --rounds "${repeats:-1}" --warm "${warm}s" --count "${count}s" --server-pids "$capstan_pids" | while read -r line; do
        # shellcheck disable=SC2046
        row $(figures "$line" "capstan${2:+/$2}")
    done
    return "${PIPESTATUS[0]}"
}

# Cells once more, with the leader's recording; their figures do not count.
profile_capstan() { # OP [TABLE]
    local table=${2:-bench}
    local leader=${pid[$(leader_of "$table")]} file rows=/dev/null
    file=$(cd "$profile" && pwd)/$1${2:+-$2}.jfr
    "$JDK25/bin/jcmd" "$leader" JFR.start name=bench settings=profile >/dev/null
    capstan_cells "$@"
    "$JDK25/bin/jcmd" "$leader" JFR.stop name=bench filename="$file" >/dev/null
    echo "$1: the leader's recording is $file"
    "$JDK25/bin/jfr" view --width 120 --truncate beginning hot-methods "$file" | head -n 20
    "$JDK25/bin/jfr" view --width 120 --truncate beginning native-methods "$file" | head -n 12
}

# The fields of one line of JSON that a row has.
figures() { # LINE SYSTEM
    local name value
    printf '%s %s %s' "$(field op "$1")" "$(field in_flight "$1")" "$2"
    for name in throughput p50_millis p99_millis server_cpu_seconds_per_1000 client_cpu_seconds_per_1000; do
        value=$(field "$name" "$1")
        printf ' %s' "${value:--}"
    done
    printf ' %s\n' "$(sed -E 's/.*"errors":\{([^}]*)\}.*/\1/; s/"//g; s/ /_/g; s/^$/0/' <<<"$1")"
}

field() { # NAME LINE
    sed -nE "s/.*\"$1\":\"?([^\",}]*).*/\1/p" <<<"$2"
}

describe_machine() {
    printf 'Commit %s, %s, %s cores (%s), load %s.\n' "$(git -C "$root" rev-parse --short HEAD 2>/dev/null || echo '?')" \
        "$(date -u +%F)" "$(nproc)" "$(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1)" "$(cut -d' ' -f1-3 /proc/loadavg)"
}
