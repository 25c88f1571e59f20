#!/usr/bin/env bash
# pg-boss installs its partitioned schema; workers run each job once, retry one, and maintenance runs.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_npm pg-boss@12.45.0
begin_database
timeout 300 node "$sources/pg-boss-jobs.js" "$url"
