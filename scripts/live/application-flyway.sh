#!/usr/bin/env bash
# Flyway migrates, validates and cleans a schema with a type, a function and a trigger.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_maven org.flywaydb:flyway-{core,database-postgresql}:13.13.0 org.postgresql:postgresql:42.7.15
begin_database
mkdir migrations
cp "$sources/harbour.sql" migrations/V1__harbour.sql
echo "insert into ships (name) values ('Tern')" >migrations/V2__first_ship.sql
cat >Run.java <<'END'
void main(String[] arguments) {
    var flyway = org.flywaydb.core.Flyway.configure().dataSource(arguments[0], "capstan", "")
            .locations("filesystem:migrations").cleanDisabled(false).load();
    if (arguments[1].equals("clean")) flyway.clean();
    else if (flyway.migrate().migrationsExecuted == 2) flyway.validate();
    else System.exit(1);
}
END
flyway() { REDGATE_DISABLE_TELEMETRY=true quietly "$JDK25/bin/java" -cp "$installed/*" Run.java "$jdbc_url" "$1"; }
flyway migrate
expect 'select * from arrivals' 'Tern|sloop'
flyway clean
expect "select count(*) from pg_type where typnamespace = 'public'::regnamespace" 0
