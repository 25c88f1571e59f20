#!/usr/bin/env bash
# Runs the migrations and queries of a Django and a Rails application on three nodes.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

/usr/bin/python3 -c 'import django, psycopg2' 2>/dev/null ||
    skip "Django is not installed (Debian: python3-django, python3-psycopg2)"
ruby -ractive_record -rpg -e '' 2>/dev/null ||
    skip "Active Record is not installed (Debian: ruby-activerecord, ruby-pg)"
begin_cluster
/usr/bin/python3 "$root/scripts/live/clients/blog.py" "$(sql_url 1)"
ruby "$root/scripts/live/clients/shop.rb" "$(sql_url 2)"
