#!/usr/bin/env bash
# postgres.js pipelines queries, reads a cursor, and hears a notification at its commit.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_npm postgres@4.4.0
begin_database
node "$sources/postgres-js-signals.js" "$url"
