#!/usr/bin/env bash
# Liquibase applies a changelog, takes a snapshot, and writes a changelog from the schema.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_maven org.liquibase:liquibase-core:4.33.0 info.picocli:picocli:4.7.7 org.postgresql:postgresql:42.7.15
begin_database
{ printf -- '--liquibase formatted sql\n--changeset ada:1 splitStatements:false\n' && cat "$sources/harbour.sql"; } >changes.sql
liquibase() {
    LIQUIBASE_ANALYTICS_ENABLED=false quietly "$JDK25/bin/java" -cp "$installed/*" \
        liquibase.integration.commandline.LiquibaseCommandLine --url "$jdbc_url" --username capstan "$@"
}
liquibase update --changelog-file changes.sql
expect 'select author, exectype from databasechangelog' 'ada|EXECUTED'
liquibase snapshot
grep -q ships_name_key output || fail "the snapshot lacks a constraint"
liquibase generate-changelog --changelog-file found.xml
grep -q 'viewName="arrivals"' found.xml && grep -q visits_ship_fkey found.xml || fail "the changelog lacks a view or key"
