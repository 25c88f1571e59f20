#!/usr/bin/env bash
# Measures all published figures on this commit, and writes them into docs/reference/benchmarks.md, its chart and the README.
#   scripts/bench/publish.sh
# It runs the command in each comment `<!-- measured: COMMAND -->` of the page, and puts its table after the comment.
# It needs an idle machine, for about an hour. Nothing is written unless every command succeeds. After a failure, another run on the
# same commit keeps the finished tables, which are in .capstan/benchmarks.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
page=docs/reference/benchmarks.md

git diff --quiet HEAD -- . ":!$page" || { echo "commit your changes first: the page names the commit that it measures" >&2 && exit 1; }
for program in pgbench sysbench etcd h2load; do
    command -v $program >/dev/null ||
        { echo "$program is missing; on Debian: apt-get install postgresql sysbench etcd-server nghttp2-client" >&2 && exit 1; }
done
results=.capstan/benchmarks/$(git rev-parse --short HEAD)
mkdir -p "$results"
export CAPSTAN_JAVA_OPTS=' ' # not empty, or the scripts would choose a heap

# Replaces what lies between this comment and the next `<!-- end -->` by the content of a file.
fill() { # PAGE COMMENT FILE
    awk -v comment="<!-- $2 -->" -v file="$3" '
        $0 == "<!-- end -->" { skips = 0 }
        !skips { print }
        $0 == comment { skips = 1; print ""; while ((getline line <file) > 0) print line; print "" }' "$1" >"$results/filled"
    cat "$results/filled" >"$1"
}

# A row for the README, with the last cell of the first row of the page that matches.
summary() { # WORK PEER PATTERN
    awk -F' *[|] *' -v work="$1" -v peer="$2" -v pattern="$3" '
        $0 ~ pattern { printf "| %s | %s | %.2f |\n", work, peer, $(NF - 1); found = 1; exit }
        END { exit !found }' "$results/page"
}

cp $page "$results/page"
while read -r command <&3; do
    echo "== $command"
    output=$results/output-$(cksum <<<"$command" | cut -d' ' -f1)
    if [ ! -e "$output" ]; then
        $command | tee "$results/unfinished"
        mv "$results/unfinished" "$output"
    fi
    { printf '```sh\n%s\n```\n\n' "$command" && grep '^|' "$output"; } >"$results/table"
    fill "$results/page" "measured: $command" "$results/table"
done 3< <(sed -n 's/^<!-- measured: \(.*\) -->$/\1/p' $page)

printf 'Measured on %s at commit %s, on %s cores (%s) with %s GiB of memory.\n' "$(date -u +%F)" "$(git rev-parse --short HEAD)" \
    "$(nproc)" "$(sed -n '/^model name/{s/.*: //p;q}' /proc/cpuinfo)" "$(free -g | awk 'NR == 2 { print $2 }')" >"$results/machine"
fill "$results/page" machine "$results/machine"
{
    printf "| work | beside | Capstan's speed, where the other system has 1 |\n| --- | --- | ---: |\n"
    summary 'linearizable gets, three nodes' etcd '^. get . 64 . etcd'
    summary 'puts, three nodes' etcd '^. put . 64 . etcd'
    summary "Redis's GET, one node" Valkey '^. get . 64 . valkey'
    summary "Redis's SET, durable on three nodes" Valkey '^. set . 64 . valkey'
    summary 'selects by key, one node' PostgreSQL '^. select-only'
    summary 'unprepared selects by key' PostgreSQL '^. unprepared select-only'
    summary "pgbench's transactions" PostgreSQL '^. tpcb-like'
    summary 'order entry' PostgreSQL '^. order entry'
    summary "sysbench's reads and writes" PostgreSQL '^. sysbench'
    summary 'a scan with a filter and a sum' PostgreSQL '^. large filter'
    summary 'loading rows' PostgreSQL '^. pgbench -i'
    summary 'a PL/pgSQL loop of queries' PostgreSQL '^. plpgsql statements'
} >"$results/summary"
awk -f scripts/bench/chart.awk "$results/summary" >docs/images/benchmarks.svg
cp "$results/page" $page
fill README.md speed "$results/summary"
rm -r "$results"
