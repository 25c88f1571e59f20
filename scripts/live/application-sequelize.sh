#!/usr/bin/env bash
# Sequelize creates and alters a schema with enums and ranges, and uses `findOrCreate`, which needs a temporary function.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_npm pg@8.23.1 pg-hstore@2.3.4 sequelize@6.37.8
begin_database
node "$sources/sequelize-berths.js" "$url"
