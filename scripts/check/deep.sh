# Sourced by check: the stages of ./check deep, and the order in which they run.
#
# The record has a file for each stage: when it last passed, how many seconds it needs, and how its last run ended. It
# lies outside the clone, so that a new clone continues where another has stopped.

. scripts/check/ci.sh

record=${CAPSTAN_CHECK_RECORD:-${XDG_STATE_HOME:-$HOME/.local/state}/capstan/deep-check}
mutant_groups=16

# Prints a line for each stage: its name, and its command.
deep_stages() {
    local name command
    for name in $(campaign_names); do
        echo "$name long_simulation sim campaigns $name --whole"
        echo "fresh-$name long_simulation sim campaigns $name --fresh"
    done
    for name in $(seq "$mutant_groups"); do echo "mutants-$name mutant_group $name"; done
    live_stages | while read -r name command; do
        # Some have the name of a campaign.
        if grep -qxF "$name" <<<"$(campaign_names)"; then printf live-; fi
        echo "$name $command"
    done
    cat <<'END'
fresh-interleavings fresh_comparison interleavings InterleavingsTest
fresh-joins fresh_comparison joins ShardJoinsTest#generatedJoinsOfSplitTablesGetTheAnswersOfPostgres
fresh-routines fresh_comparison programs RoutineProgramsTest#programsGetTheAnswersOfPostgres
fresh-statements fresh_comparison differential DifferentialTest#generatedStatementsGetTheAnswersOfPostgres
fresh-node-statements fresh_comparison differential SqlClientsIT#statementsGetTheAnswersOfPostgres
package scripts/check-package.sh
api named_tests ReleasedApiTest
client client
architecture architecture_tests
races scripts/check-races.sh
survival scripts/survive.sh 100000
process-tests thoroughly process_tests
server-tests thoroughly server_tests
cluster-tests thoroughly cluster_tests
heavy-tests thoroughly heavy_tests
pure-tests thoroughly pure_tests
balancer-model balancer_model
determinism determinism
scenarios scenarios
operations long_simulation sim operator --table --page testing/design/operations.md
lint lint
format format
END
}

# The tests of the package `live`, where FullDiskIT is the stage full-disk, the scripts that no other sources, and each
# run of VerifyCardsIT.
live_stages() {
    local name
    for name in $(basename -s .java testing/acceptance/src/test/java/io/capstan/acceptance/live/*IT.java | grep -vx VerifyCardsIT); do
        echo "$(sed 's/IT$//; s/\(.\)\([A-Z]\)/\1-\2/g' <<<"$name" | tr '[:upper:]' '[:lower:]') live_tests live/$name"
    done
    for name in $(basename -s .sh scripts/live/*.sh | grep -vxE 'cluster|pgbench'); do
        echo "$name scripts/live/$name.sh"
    done
    while read -r name _; do
        echo "cards-$name live_tests live/VerifyCardsIT -Dcapstan.card=$name"
    done <testing/acceptance/src/test/resources/cards.txt
}

live_tests() { # PATTERN MAVEN-OPTION...
    thoroughly with_startup_cache run_tests named "$@"
}

# Compares SQL with PostgreSQL for five minutes, from a seed that the clock chooses.
fresh_comparison() { # NAME-OF-SEEDS TEST
    selection='' run_tests named "$2" "-Dcapstan.$1.seed=$(date +%s)000" "-Dcapstan.$1.seconds=300"
}

# With the tests that are tagged `deep`, and with ten times as many generated cases.
thoroughly() { # COMMAND...
    selection='-Dcapstan.rounds=10' "$@"
}

# The balancer's tests with more seeds, and with a model of the largest cluster that the manual describes.
balancer_model() {
    selection='' run_tests balancer "$(packages placement/balance)" -Dtest.jit="$optimizing_jit" \
        -Dcapstan.balance.seeds=300 -Dcapstan.balance.nodes=200 -Dcapstan.balance.shards=50000
}

# The stages and groups with these names. Without a name, all.
stages_named() { # 'NAME...'
    deep_stages | awk -v names="${1//drawn-seeds/fresh}" '
        function has(name) {
            return $1 == name || $1 == "live-" name || (name == "live" && $2 ~ /^(scripts\/)?live/) ||
                (name ~ /^(cards|fresh|mutants)$/ && index($1, name "-") == 1) || (name == "seeds" && $NF == "--whole")
        }
        BEGIN { count = split(names, wanted) }
        { found = count == 0; for (i in wanted) found += has(wanted[i]) }
        found'
}

# Sets passed_at, needs_seconds and last_end.
read_record() { # STAGE
    passed_at=0 needs_seconds=0 last_end='never run'
    [ ! -s "$record/$1" ] || read -r passed_at needs_seconds last_end <"$record/$1"
}

# Stages that have never passed are mixed, so that a short run has some of every kind.
longest_ago_first() {
    local name command
    while read -r name command; do
        read_record "$name"
        echo "$passed_at $(cksum <<<"$name" | cut -d' ' -f1) $name $command"
    done | sort -n -k1,1 -k2,2 | cut -d' ' -f3-
}

show_record() {
    local name age
    deep_stages | longest_ago_first | while read -r name _; do
        read_record "$name"
        age="passed $((($(date +%s) - passed_at) / 3600)) h ago"
        [ "$passed_at" -gt 0 ] || age='never passed'
        printf '%-28s %-20s %5d s  %s\n' "$name" "$age" "$needs_seconds" "$last_end"
    done
}

# Prints the seconds of a time such as 90s, 20m, 2h or 1h30m.
seconds_of() {
    [[ ${1// /} =~ ^(([0-9]{1,4})h)?(([0-9]{1,6})m(in)?)?(([0-9]{1,8})s)?$ ]] || return 1
    local seconds=$((10#0${BASH_REMATCH[2]} * 3600 + 10#0${BASH_REMATCH[4]} * 60 + 10#0${BASH_REMATCH[7]}))
    [ "$seconds" -gt 0 ] && echo "$seconds"
}

# One stage after another, because some scripts limit how long a node may take. A stage that is known to need more than
# the time that is left waits for a later run.
run_deep_stages() { # 'NAME...' SECONDS
    local name command end=$((SECONDS + $2)) left=0 too_long=''
    mkdir -p "$record"
    while read -r name command; do
        read_record "$name"
        [ "$needs_seconds" -lt "$2" ] || too_long+=" $name"
        # shellcheck disable=SC2086
        [ $((SECONDS + needs_seconds)) -lt "$end" ] && run_until "$end" "$name" $command || left=$((left + 1))
    done <<<"$(stages_named "$1" | longest_ago_first)"
    [ "$left" -eq 0 ] || echo "$left stages are left for the next run; ./check deep status lists them first"
    [ -z "$too_long" ] || echo "these need a longer time:$too_long"
}

# Runs and records a stage. Fails if its time has ended first; the stage then counts neither way.
run_until() { # END NAME COMMAND...
    local begun=$SECONDS group
    set -m # a process group of its own, so that all that it starts can be ended
    stage "${@:2}" </dev/null &
    group=$!
    set +m
    trap 'end_group "$group"; exit 130' INT TERM HUP
    while kill -0 "$group" 2>/dev/null && [ "$SECONDS" -lt "$1" ]; do sleep 0.5; done
    trap - INT TERM HUP
    if [ -s "$logs/$2.verdict" ] || ! kill -0 "$group" 2>/dev/null; then
        wait "$group" || true
        last_end=$(cat "$logs/$2.verdict" 2>/dev/null || echo FAILED)
    else
        end_group "$group"
        rm -f "$logs/$2.counts"
        last_end=stopped
        printf '%-28s stopped, because the time is over\n' "$2"
    fi
    [ "$last_end" != ok ] || passed_at=$(date +%s)
    echo "$passed_at $((SECONDS - begun)) $last_end" >"$record/$2"
    [ "$last_end" != stopped ]
}

# Scripts get ten seconds to remove their nodes and folders.
end_group() { # GROUP
    kill -TERM -- "-$1" || true
    wait "$1" || true
    for _ in $(seq 50); do kill -0 -- "-$1" || return 0; sleep 0.2; done
    kill -KILL -- "-$1" || true
} 2>/dev/null

# Sets only and seconds.
read_deep_arguments() {
    only='' seconds=999999999
    while [ "$#" -gt 0 ]; do
        case $1 in
            help | -h | --help) usage; deep_stages | cut -d' ' -f1 | xargs | fold -s -w 100; exit ;;
            status) show_record; exit ;;
            --for=*) set -- "$1" --for "${1#*=}" "${@:2}" ;;
            --for) seconds=$(seconds_of "${2:-}") || refuse "--for takes a time such as 90s, 20m or 1h30m, not '${2:-}'"; shift ;;
            *)
                [ -n "$(stages_named "$1")" ] || refuse "there is no stage '$1'; ./check deep help lists them"
                only+=" $1"
                ;;
        esac
        shift
    done
}

check_deep() {
    build_stage build with_build_lock maven_and_keep -DskipTests package
    stage startup-cache with_startup_cache true
    run_deep_stages "$only" "$seconds"
}
