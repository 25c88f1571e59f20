#!/usr/bin/env bash
# Hibernate stores, changes and streams fields with @Lob, which are large objects. pg_dump and psql then carry them.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_maven org.hibernate.orm:hibernate-core:7.4.18.Final org.postgresql:postgresql:42.7.15
begin_database
quietly "$JDK25/bin/java" -cp "$installed/*" "$sources/HibernateCharts.java" "$jdbc_url"
object=$(run_sql -c 'select scan from chart')
run_sql -c "create role $database" -c "alter large object $object owner to $database" -c "grant select on large object $object to public"
objects='select oid, lomowner::regrole, lomacl, md5(lo_get(oid)) from pg_largeobject_metadata order by 1'
saved=$(run_sql -c "$objects")

quietly pg_dump -Fc -f dump "$url"
quietly pg_restore --clean --exit-on-error -d "$url" dump
expect "$objects" "$saved"
quietly pg_dump --clean -f dump.sql "$url"
quietly run_sql -f dump.sql
expect "$objects" "$saved"
quietly run_sql -c "\\lo_export $object scan" -c '\lo_import scan' -c '\lo_list+'
expect "select count(*) from pg_largeobject_metadata where md5(lo_get(oid)) = '$(md5sum <scan | cut -d' ' -f1)' and oid >= $object" 2
