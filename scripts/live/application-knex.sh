#!/usr/bin/env bash
# Knex migrates a schema with a native enum in both directions, and queries JSON by path.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_npm pg@8.23.1 knex@3.3.0
begin_database
node "$sources/knex-library.js" "$url"
