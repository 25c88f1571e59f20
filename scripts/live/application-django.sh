#!/usr/bin/env bash
# Django with psycopg 3: migrations, admin forms, iterators, fixtures, and full-text search through a GIN index.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

. "$sources/python-libraries.sh"
begin_database
"$python" "$sources/django_journal.py" "$url"
