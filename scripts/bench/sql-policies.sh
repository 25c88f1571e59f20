#!/usr/bin/env bash
# What a SQL table's policy costs, on three processes in three regions. Prints two tables; needs psql and pgbench.
#   scripts/bench/sql-policies.sh [ROUNDS [SECONDS [WARM-UP SECONDS]]]     (3, 2, 8)
#
# The first table has the rate of single-row writes from 16 clients, without a delay, beside that of an ordinary Raft table.
# The second has the time of one client's statements by key, without a delay and with 20 ms between the regions.
# All clients use the node that leads the ordinary table in the first, and another node in the second.
set -eu
here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
rounds=${1:-3} seconds=${2:-2} warm=${3:-8} rows=10000 with_regions=yes
. "$here/cluster.sh"

use_node() { url=postgresql://capstan@127.0.0.1:$(sql_port "${native[$1]}")/capstan; }

create() { # TABLE [CLAUSE]
    psql -Xq -v ON_ERROR_STOP=1 "$url" -c 'SET client_min_messages = warning' \
        -c "CREATE TABLE $1 (id bigint PRIMARY KEY, v bigint) ${2:-}" -c "INSERT INTO $1 SELECT generate_series(1, $rows), 0"
}

rate() { # TABLE STATEMENT CLIENTS SECONDS
    local -A text=([select]="SELECT v FROM $1 WHERE id = :id" [update]="UPDATE $1 SET v = :v WHERE id = :id" [insert]="INSERT INTO $1 VALUES (:v, 0)")
    printf '%s\n' "\\set id random(1, $rows)" "\\set v random($rows + 1, 1000000000000000000)" "${text[$2]}" >"$work/script"
    pgbench -n -M prepared -c "$3" -T "$4" -f "$work/script" "$url" >"$work/pgbench" 2>&1 || fail "$(cat "$work/pgbench")" >&2
    awk '/^tps/ { print $3 }' "$work/pgbench"
}

# Each line of the input has a table, a statement and two figures. Prints their medians, and that of their ratios.
medians() { # FORMAT
    awk -v format="$1" "$(cat "$here/statistics.awk")"'
        { row = $1 " | " $2; if (!(row in base)) order[++count] = row; base[row] = base[row] " " $3; own[row] = own[row] " " $4 }
        END { for (n = 1; n <= count; n++)
            printf "| %s | " format " | " format " | %.2f |\n", order[n], median(base[order[n]]), median(own[order[n]]), ratio(own[order[n]], base[order[n]]) }'
}

begin_measured
use_node 1
create raft
leader=$(leader_of sql.capstan) other=$((leader % 3 + 1))
create multi_primary "WITH (replication = 'multi_primary')"
create quorum "WITH (replication = 'quorum')"
create placed "WITH (placement = 'region=r$other', replicas = 1)"
machine

use_node "$leader"
for table in raft multi_primary quorum; do for statement in update insert; do rate $table $statement 16 "$warm" >/dev/null; done; done
for _ in $(seq "$rounds"); do
    for statement in update insert; do
        base=$(rate raft $statement 16 "$seconds")
        for table in multi_primary quorum; do
            own=$(rate $table $statement 16 "$seconds")
            echo "$table $statement $base $own"
        done
    done
done >"$work/rates"
printf '| table | statement | Raft, per second | this table | share |\n| --- | --- | ---: | ---: | ---: |\n'
medians %.0f <"$work/rates"

use_node "$other"
for table in multi_primary placed; do for statement in select update; do rate $table $statement 4 "$((warm / 2 + 1))" >/dev/null; done; done
for _ in $(seq "$rounds"); do
    for table in multi_primary placed; do
        for statement in select update; do
            : >"$links"
            near=$(rate $table $statement 1 "$seconds")
            echo '* 20ms' >"$links"
            far=$(rate $table $statement 1 "$seconds")
            awk "BEGIN { print \"$table $statement\", 1000 / $near, 1000 / $far }"
        done
    done
done >"$work/times"
printf '\n| table | statement | ms | 20 ms apart | ratio |\n| --- | --- | ---: | ---: | ---: |\n'
medians %.3f <"$work/times"
stolen
