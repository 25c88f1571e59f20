#!/usr/bin/env bash
# asyncpg looks up a user's types, copies rows in binary, and listens.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

. "$sources/python-libraries.sh"
begin_database
"$python" "$sources/asyncpg_fleet.py" "$url"
