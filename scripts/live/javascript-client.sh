#!/usr/bin/env bash
# Uses three nodes through node-postgres.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/applications/install.sh"

from_npm pg@8.23.1 pg-cursor@2.22.1
begin_cluster
node "$root/scripts/live/clients/orders.js" "$(sql_url 1)"
