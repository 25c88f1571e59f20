# Sourced by check after rotation.sh: the stages that run the simulator. Expects $work, a temporary folder.

# The budget of ./check is a few seeds of one campaign and these mutants, however many of both there are.
mutants_per_check=3

# The fields of a line:
#   - the name, which is a stage of ./check deep; lines with the same name are variants of one campaign;
#   - how many seeds ./check runs when it is the line's turn: a few seconds' worth;
#   - the last seed; ./check deep runs all up to it;
#   - the arguments of `capstan sim`.
campaigns() {
    cat <<'END'
raft          4  300 raft --ops 1000
quorum        3  300 quorum --ops 1000
transactions  3  300 raft --ops 600 --workload transactions --isolation serializable
transactions  3  300 raft --ops 600 --workload transactions --isolation snapshot
transactions  3  300 raft --ops 600 --workload transactions --isolation read-committed
three-phase   3  300 raft --ops 300 --workload 3pc
three-phase   2   40 raft --ops 400 --workload 3pc --reshard
three-phase   2   10 raft --ops 400 --workload 3pc --reshard --policy partitioning=directory --isolation snapshot
three-phase   2   10 paxos --ops 300 --workload 3pc
three-phase   1   10 primary_backup --ops 300 --workload 3pc --policy ack=sync
three-phase   1    6 raft --ops 300 --workload sql-3pc --reshard
sql           1  300 raft --ops 400 --workload sql
sql           1   40 raft --ops 200 --workload sql-sessions
sql           1   40 raft --ops 200 --reshard --workload sql-sessions
sql           1   40 raft --ops 300 --workload sql-objects
sql           1   20 raft --ops 300 --reshard --workload sql-objects
staged        1  100 raft --ops 200 --reshard --workload sql-staged
staged        1   10 raft --ops 200 --reshard --policy partitioning=directory --workload sql-staged
staged        1    8 paxos --ops 200 --workload sql-staged
staged        1    8 primary_backup --ops 200 --policy ack=sync --workload sql-staged
sagas         1  300 raft --ops 80 --workload sagas
sagas         1   30 raft --ops 80 --workload sagas --reshard
nodes         4 1000 raft --ops 400 --workload nodes
nodes         2   40 raft --ops 400 --workload nodes-healing
reshard       3   70 raft --ops 300 --reshard
reshard       2   40 raft --ops 400 --reshard --workload transactions
reshard       3   30 raft --ops 300 --reshard --direct
reshard       1    6 raft --ops 400 --reshard --workload sql
directory     2  150 raft --ops 300 --reshard --policy partitioning=directory
directory     2  100 raft --ops 400 --reshard --policy partitioning=directory --workload transactions
directory     1   50 raft --ops 400 --reshard --policy partitioning=directory --workload sql
feeds         2  300 raft --ops 300 --reshard --workload feeds
feeds         2   30 paxos --ops 300 --reshard --workload feeds
feeds         2   30 primary_backup --ops 300 --reshard --workload feeds --policy ack=sync
feeds         1   30 quorum --ops 200 --workload leaderless-feed
programs      2  300 raft --ops 300 --reshard --workload programs
programs      2   20 paxos --ops 300 --reshard --workload programs
programs      2   20 primary_backup --ops 300 --reshard --workload programs --policy ack=sync
dynamodb      2  300 raft --ops 150 --reshard --workload dynamodb
etcd          2  300 raft --ops 150 --workload etcd
cql           2  300 raft --ops 150 --workload cql
copy          2   25 raft --ops 150 --workload copy
regions       3   30 raft --ops 300 --workload regions
overload      2   25 raft --ops 200 --workload overload
memory        3  100 raft --ops 300 --workload memory
near-cache    3   10 raft --ops 300 --workload near-cache
alter         3   40 raft --ops 400 --alter replicas=5,commit_wait=on
alter         3   40 quorum --ops 400 --alter replicas=5 --policy conditional=on
alter         3   40 quorum --ops 400 --alter replicas=5 --policy consistency=linearizable
alter         3   40 quorum --ops 400 --alter replicas=5 --policy conflict=siblings
paxos         3  300 paxos --ops 300
paxos         3   50 paxos --ops 300 --policy replicas=5,phase_two_quorum=2
paxos         3   50 paxos --ops 300 --policy replicas=4,grid_columns=2
paxos         2   30 paxos --ops 400 --reshard --workload transactions
paxos         1    8 paxos --ops 400 --reshard --workload sql
paxos         2   10 paxos --ops 400 --alter replicas=5,commit_wait=on --policy replicas=3
paxos         2   10 paxos --ops 400 --alter replicas=5 --policy replicas=4,phase_two_quorum=2
paxos         2   10 paxos --ops 400 --workload nodes-healing
primary       3  300 primary_backup --ops 300
primary       3   50 primary_backup --ops 300 --policy ack=semi_sync
primary       3   50 primary_backup --ops 300 --policy ack=async
primary       3   50 primary_backup --ops 300 --policy replicas=2,min_in_sync=1
primary       1   30 primary_backup --ops 300 --policy ack=sync --reshard --workload transactions
primary       1    8 primary_backup --ops 200 --policy ack=sync --workload sql
primary       2   10 primary_backup --ops 300 --policy ack=sync --alter replicas=5
primary       2   10 primary_backup --ops 300 --policy replicas=2,min_in_sync=1 --workload nodes-healing
multi-primary 3  300 multi_primary --ops 300
multi-primary 3   50 multi_primary --ops 300 --policy conflict=lww
multi-primary 3   50 multi_primary --ops 300 --policy conflict=siblings
multi-primary 1   10 multi_primary --ops 400 --alter replicas=5
crdt          2   50 quorum --ops 300 --policy conflict=crdt
crdt          2    8 quorum --ops 300 --policy conflict=crdt,read_quorum=one,write_quorum=one,version_age=5s
crdt          2    8 quorum --ops 300 --policy conflict=crdt,sloppy=on
crdt          2    8 quorum --ops 300 --policy conflict=crdt --alter replicas=5
crdt          2   50 multi_primary --ops 300 --policy conflict=crdt
crdt          2    8 multi_primary --ops 300 --policy conflict=crdt,version_age=5s --faults partition,one-way,long-isolation
pbft          1  300 pbft --ops 200
pbft          1   30 pbft --ops 300 --faults byzantine
pbft          1   50 pbft --ops 200 --policy replicas=7
pbft          1    8 pbft --ops 200 --policy replicas=7 --alter replicas=4
pbft          1   16 pbft --ops 200 --workload nodes-healing
END
    ./capstan sim quorum --policy help | sed 's/^/corners 3 100 quorum --ops 1000 --policy /'
}

# Each campaign, and parts of the paths of the code that it tests above all.
campaign_subjects() {
    cat <<'END'
nodes         /node/control/ /node/catalog/ /node/identity/ database/membership/
alter         /node/control/ /core/policy/
reshard       /node/control/split/ /storage/shard/ /node/router/ /transaction/coordinator/
directory     /node/control/directory/ /core/directory/
feeds         /feed/ /storage/shard/
copy          /copy/ /node/router/ /node/replica/ /node/feed/
regions       /core/locality/ /replication/quorum/ /node/router/
overload      /overload/ /node/router/
memory        /replication/raft/ /replication/log/ /node/replica/ /storage/shard/Memory /storage/shard/HeapStore /sim/cache/
near-cache    /client/cache/ /feed/ /sim/cache/
corners       /replication/quorum/ /core/quorum/
raft          /replication/raft/ /replication/log/ database/storage/ /node/host/ /node/router/
quorum        /replication/quorum/ /replication/merge/ /core/version/
paxos         /replication/paxos/ /replication/log/
primary       /replication/primarybackup/ /node/control/epoch/
multi-primary /replication/multiprimary/ /replication/merge/
crdt          /core/crdt/ /replication/merge/
cql           /core/cell/ /cql/store/ /gatewaysim/cql/ /replication/merge/
pbft          /replication/pbft/ /node/keys/ /core/attest/ /sim/byzantine/
sagas         frontends/saga/ /client/saga/ /sqlsim/saga/
transactions  /transaction/
staged        /Staged /Staging /table/write/
three-phase   /transaction/coordinator/ /sim/commit/
sql           /sql/table/ /sql/ddl/ frontends/sqlstore/ frontends/backup/ testing/sqlsim/
END
}

campaign_names() {
    campaign_subjects | cut -d' ' -f1
}

variants() { # CAMPAIGN
    campaigns | grep "^$1 " || { echo "the campaign $1 has no line in ${BASH_SOURCE[0]}" >&2; return 1; }
}

# Runs the command for each line of standard input, with the line's words as further arguments, and counts the results.
count_each() { # [COMMAND...]
    local words good=0 wrong=0
    while read -ra words; do
        if "$@" "${words[@]}" </dev/null; then good=$((good + 1)); else wrong=$((wrong + 1)); fi
    done
    echo "$good passed, $wrong failed"
    [ "$good" -gt 0 ] && [ "$wrong" -eq 0 ]
}

all_seeds() { # CAMPAIGN
    variants "$1" | count_each whole_variant
}

whole_variant() { # NAME SHARE LAST ARGUMENT...
    echo "./capstan sim ${*:4} --seeds 1..$3"
    ./capstan sim "${@:4}" --seeds "1..$3"
}

# These seeds also show that the simulator is deterministic.
share_of_seeds() {
    variants "$(campaign_subjects | choose 1)" | shuffled | share_of_first | count_each in_two_jvms
}

# Prints the arguments for this commit's seeds of the first variant on standard input.
share_of_first() {
    awk -v number="$(commit_number)" 'NR == 1 {
        first = number % ($3 - $2 + 1) + 1; seeds = first ".." (first + $2 - 1)
        $1 = $2 = $3 = ""; print $0, "--seeds", seeds }'
}

determinism() {
    jit='' count_each in_two_jvms <<'END'
raft --ops 500 --seeds 1..4
quorum --ops 500 --seeds 1..4
raft --ops 200 --seeds 2 --workload sql
END
}

# The seeds have no violation, and give the same traces in two JVMs that differ in all that must not matter. The
# second one has the compilers of $jit.
in_two_jvms() { # ARGUMENT...
    local one other
    echo "./capstan sim $*"
    one=$(CAPSTAN_JAVA_OPTS="-XX:+UnlockExperimentalVMOptions -XX:hashCode=1 -Xmx600m -XX:+UseSerialGC $quick_jit $trusted_classes
        -Duser.language=tr -Duser.country=TR -Duser.timezone=Asia/Kolkata -Dfile.encoding=ISO-8859-1" trace_hashes "$@") &&
        other=$(CAPSTAN_JAVA_OPTS="-XX:+UnlockExperimentalVMOptions -XX:hashCode=2 -Xmx2g -XX:+UseParallelGC $jit
        -Duser.language=ar -Duser.country=EG -Duser.timezone=America/St_Johns" trace_hashes "$@") || return 1
    printf 'one JVM:\n%s\nanother JVM:\n%s\n' "$one" "$other"
    [ "$one" = "$other" ]
}

# The exit code is of no use: so few seeds can have too little coverage by chance.
trace_hashes() { # ARGUMENT...
    ./capstan sim "$@" --jobs 1 --json >"$work/seeds.json"
    grep -q '"violated":0,"unknown":0,' "$work/seeds.json" || { cat "$work/seeds.json" >&2; return 1; }
    grep -o '"traceHash":"[0-9a-f]*"' "$work/seeds.json"
}

# Seeds that nobody has seen before the commit existed.
drawn_seeds() {
    local first=$(($(commit_number) + 1000))
    ./capstan sim raft --ops 1000 --seeds "$first..$((first + 999))"
}

# `MutantFilesTest` checks that all of them still apply.
share_of_mutants() {
    # shellcheck disable=SC2046
    ./capstan mutants --recorded --jobs 1 $(mutant_subjects | choose "$mutants_per_check")
}

# Each mutant, its own file, and the folders of the files that it changes.
mutant_subjects() {
    awk 'FNR == 1 { name = FILENAME; gsub(/.*\/|\.patch$/, "", name); printf "%s%s %s", (NR > 1 ? "\n" : ""), name, FILENAME }
         sub(/^--- a\//, "") { sub(/[^\/]*$/, ""); printf " %s", $0 }
         END { print "" }' testing/mutants/*.patch
}

# Every scenario plays as its transcript says.
scenarios() {
    local files matching status=0
    files=$(find testing/scenarios -type f ! -name '*.md' | sort)
    [ -n "$files" ] || { echo "there is no scenario in testing/scenarios/"; return 1; }
    # shellcheck disable=SC2046,SC2086
    ./capstan sim $(printf -- '--scenario %s ' $files) >"$work/scenarios" || status=$?
    grep -v ': matches its transcript$' "$work/scenarios"
    matching=$(grep -c ': matches its transcript$' "$work/scenarios")
    echo "$matching passed, $(($(wc -l <<<"$files") - matching)) failed"
    return "$status"
}
