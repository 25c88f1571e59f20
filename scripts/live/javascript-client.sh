#!/usr/bin/env bash
# Uses three nodes through node-postgres, which npm installs into a temporary folder.
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

npm install --silent --no-audit --ignore-scripts --prefix "$work/npm" pg@8.16.3 pg-cursor@2.15.3 ||
    skip "npm cannot install node-postgres"
begin_cluster
NODE_PATH=$work/npm/node_modules node "$root/scripts/live/clients/orders.js" "$(sql_url 1)"
