#!/usr/bin/env bash
# postgresql_autodoc, through Perl's DBD::Pg, documents tables, keys, views and functions.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_debian postgresql-autodoc lib{dbi,dbd-pg,html-template,term-readkey}-perl
begin_database
run_sql -f "$sources/marina.sql"
PERL5LIB=$installed/usr/share/perl5:$(echo "$installed"/usr/lib/*/perl5/*) quietly perl "$installed/usr/bin/postgresql_autodoc" \
    -h "$sql_host" -p "$sql_port" -u capstan -d "$database" -l "$installed/usr/share/postgresql-autodoc" -f marina
! grep 'ERROR' "$work/output" || fail "a query has failed"
for text in 'Boats in the marina' 'character varying(40)' hstore xml boats_name_check boats_gear_idx 'FROM boats' boats_label; do
    grep -qF "$text" marina.html || fail "the page lacks $text"
done
grep -qE 'boats.* -> .*piers.*boats_pier_id_fkey' marina.dot || fail "the diagram lacks the foreign key"
