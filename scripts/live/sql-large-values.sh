#!/usr/bin/env bash
# Twenty sessions write and read values of 30 MB on three nodes with heaps of 2 GiB, while one is killed. Each value is whole or
# absent, no other node ends, and the space returns after deletion. SESSIONS and ROUNDS set other numbers.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_maven org.postgresql:postgresql:42.7.14
export CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:-} -Xmx2g"
adjacent_ports=1
begin_cluster
url=$(sql_url 1 2 3)
run_sql -c 'create table parcels (id int primary key, edition int, bytes bytea, words text)'
on 1 table alter sql.capstan --version-age 5s >/dev/null

store_mebibytes() { du -sm "$work"/n?/store 2>/dev/null | cut -f1 | sort -n | tail -n 1; }
has_first_values() { [ "$(run_sql -c 'select count(*) from parcels')" -ge $((${SESSIONS:-20} / 4 + 1)) ]; }
space_has_returned() { [ "$(store_mebibytes)" -lt 30 ]; }

victim=$(leader_of sql.capstan)
"$JDK25/bin/java" -Xmx4g -cp "$installed/*" "$root/scripts/live/clients/LargeValuesClient.java" \
    "jdbc:${url/capstan@/}" "${SESSIONS:-20}" "${ROUNDS:-3}" 2>"$work/errors" &
client=$! background+=" $!"
within 300 "the first values are stored" has_first_values
kill_node "$victim"
said "killed n$victim, the first leader"
wait "$client" || fail "the sessions have failed: $(head -n 20 "$work/errors")"
start_node "$victim"
expect 'check table parcels' ''
said "the largest store has $(store_mebibytes) MiB"

run_sql -c 'delete from parcels'
within 300 "every store has less than 30 MiB" space_has_returned
for n in 1 2 3; do kill -0 "${pid[$n]}" || fail "n$n has ended"; done
! grep -il 'OutOfMemoryError\|internal error' "$work"/n*.log || fail "a node's log has an error"
