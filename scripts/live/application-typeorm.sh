#!/usr/bin/env bash
# TypeORM synchronizes a schema with an enum, changes the enum, and then finds nothing left to change.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_npm pg@8.23.1 typeorm@1.1.4 reflect-metadata@0.2.2
begin_database
node "$sources/typeorm-tickets.js" "$url"
