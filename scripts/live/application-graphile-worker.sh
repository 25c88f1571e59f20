#!/usr/bin/env bash
# Graphile Worker migrates its schema of functions and triggers, and runs jobs that SQL and its API add.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_npm graphile-worker@0.18.1
begin_database
NO_LOG_SUCCESS=1 timeout 300 node "$sources/graphile-worker-jobs.js" "$url"
expect 'select task_identifier, attempts, last_error from graphile_worker.jobs' 'sink|1|it sank'
