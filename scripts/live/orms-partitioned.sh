#!/usr/bin/env bash
# Hibernate, SQLAlchemy, Django and Sequelize create a table each with their default settings, and one ALTER TABLE makes it
# multi-primary. They then create, find, update and delete rows on both sides of a partition. The sides converge, and the
# way back to Raft, begun during the partition, waits for the missing node and keeps its writes.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

. "$sources/python-libraries.sh"
from_npm pg@8.23.1 pg-hstore@2.3.4 sequelize@6.37.8
from_maven org.hibernate.orm:hibernate-core:7.4.18.Final org.postgresql:postgresql:42.7.15
[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
"$JDK25/bin/javac" -proc:none -cp "$installed/*" -d "$work/classes" "$sources/HibernateCarts.java"
orms=${ORMS:-hibernate sqlalchemy django sequelize}

# Each takes a URL, and then `create`, `left` or `right`.
hibernate() { "$JDK25/bin/java" -XX:TieredStopAtLevel=1 -cp "$work/classes:$installed/*" HibernateCarts "$@"; }
sqlalchemy() { "$python" "$sources/sqlalchemy_carts.py" "$@"; }
django() { "$python" "$sources/django_carts.py" "$@"; }
sequelize() { node "$sources/sequelize-carts.js" "$@"; }

sql() { url=$(sql_url "$1") run_sql -c "$2"; }

has_all_rows() { # NODE TABLE
    local rows
    rows=$(sql "$1" "select owner, item, quantity from $2 order by 1, 2" | xargs)
    echo "$rows"
    [ "$rows" = "both|chain|9 left|oar|1 left|rope|2 right|oar|1 right|rope|2" ] &&
        [ "$(sql "$1" "select count(*) from $2 where owner = 'right'")" = 2 ]
}

begin_cluster --faults-allowed
sql 1 "create table notes (id serial primary key) with (replication = 'multi_primary')" 2>/dev/null
for orm in $orms; do
    quietly "$orm" "$(sql_url 1)" create
    case $orm in
        hibernate | django) updates=", updates = 'changed'" ;; # they send all columns
        *) updates='' ;;
    esac
    quietly sql 1 "alter table ${orm}_carts set (replication = 'multi_primary'$updates)"
    grep -q 'two inserts of one key' "$work/output" || fail "no warning: $(cat "$work/output")"
    said "$orm has created its table, which is now multi-primary"
done

quietly on 1 fault cut n3 --for 10m
within 30 "the majority has its leaders" sql 1 "create table if not exists orders (id int)"
sql 1 "alter table notes set (replication = 'raft')" 2>"$work/way-back" &
way_back=$! background+=" $!"
for orm in $orms; do
    quietly "$orm" "$(sql_url 2)" left
    quietly "$orm" "$(sql_url 3)" right
    said "$orm has worked on both sides"
done
within 30 "the way back waits for n3" grep 'waiting for node n3' "$work/way-back"
for n in 2 3; do sql $n "insert into notes default values"; done

quietly on 1 fault heal
wait "$way_back" || fail "$(cat "$work/way-back")"
url=$(sql_url 3) expect "select count(*) from notes" 2
for orm in $orms; do
    for n in 1 2 3; do within 60 "n$n has all rows of $orm" has_all_rows $n "${orm}_carts"; done
    quietly sql 2 "alter table ${orm}_carts set (replication = 'raft')"
    quietly has_all_rows 3 "${orm}_carts"
done
url=$(sql_url 1) expect "check database" ""
