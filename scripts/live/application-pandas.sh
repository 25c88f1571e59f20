#!/usr/bin/env bash
# pandas writes a frame to a table, and reads the same frame back.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

. "$sources/python-libraries.sh"
begin_database
"$python" "$sources/pandas_tides.py" "$url"
