package io.capstan.transfer.postgres;

import static io.capstan.transfer.postgres.SqlText.literal;

import io.capstan.transfer.postgres.Session.Row;
import io.capstan.transfer.postgres.Step.Stage;
import java.util.List;

/// Makes a materialized view get the rows that it would get in the source: in that time zone, and
/// under its owner's row security.
///
/// @param exemptOwners the owners of views and functions to whom no policy applies in the source
record RefreshSettings(String timeZone, List<String> exemptOwners) {
    /// The driver's own zone hides the server's. `initdb` gives `log_timezone` the same value.
    private static final String QUERY =
            """
            SELECT coalesce((SELECT split_part(setting, '=', 2) FROM pg_db_role_setting, unnest(setconfig) setting
                              WHERE setrole = 0 AND setdatabase IN (0, d.oid) AND setting ILIKE 'timezone=%'
                              ORDER BY setdatabase DESC LIMIT 1), current_setting('log_timezone'))
              FROM pg_database d WHERE datname = current_database()
            """;

    private static final String EXEMPT_OWNERS =
            """
            SELECT rolname, format('ALTER ROLE %I %s', rolname, CASE WHEN rolsuper THEN 'SUPERUSER' ELSE 'BYPASSRLS' END)
              FROM pg_roles WHERE (rolsuper OR rolbypassrls) AND oid IN (
                SELECT relowner FROM pg_class WHERE relkind IN ('v', 'm') AND oid >= 16384
                UNION SELECT proowner FROM pg_proc WHERE prosecdef AND oid >= 16384)
            """;

    static RefreshSettings read(Session source, Report report) {
        String name = source.texts(QUERY).getFirst();
        if (!name.matches("(?i)(Etc/)?(UTC|GMT)"))
            report.note(
                    "the source's time zone is "
                            + name
                            + "; sessions of Capstan have UTC unless TimeZone is stored with ALTER DATABASE");
        List<Row> owners = source.query(EXEMPT_OWNERS);
        for (Row owner : owners)
            report.note(
                    "views or functions run with the rights of role "
                            + owner.text(0)
                            + "; they may fail or see fewer rows in Capstan without "
                            + owner.text(1));
        return new RefreshSettings(name, owners.stream().map(row -> row.text(0)).toList());
    }

    Step applyTo(Step step) {
        if (step.stage() != Stage.REFRESH) return step;
        // While an exempt owner is not so at the target, a policy must fail instead of hiding rows.
        String settings =
                """
                SET LOCAL TimeZone = %s;
                SELECT set_config('row_security', (count(*) = 0)::text, true) FROM pg_roles
                 WHERE rolname = ANY (ARRAY[%s]::name[]) AND NOT (rolsuper OR rolbypassrls);
                """
                        .formatted(
                                literal(timeZone), SqlText.commas(exemptOwners, SqlText::literal));
        return new Step(step.stage(), step.kind(), step.name(), settings + step.sql());
    }
}
