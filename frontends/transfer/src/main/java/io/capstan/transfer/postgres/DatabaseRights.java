package io.capstan.transfer.postgres;

import static io.capstan.transfer.postgres.SqlText.literal;

import io.capstan.transfer.postgres.Step.Stage;
import java.util.List;

/// Plans the owner and the privileges of the database itself, which a dump of its schema lacks.
/// Without them, a database that was closed to other roles would be open.
final class DatabaseRights {
    /// Each statement with the role that it concerns.
    private static final String STATEMENTS =
            """
            SELECT coalesce(rolname, 'PUBLIC'),
                   format(statement, privilege, target, coalesce(quote_ident(rolname), 'PUBLIC'))
              FROM names, pg_database d, LATERAL (
                SELECT 1, 'ALTER %s %I OWNER TO %s', 'DATABASE', datdba
                UNION SELECT 2, 'REVOKE %s ON DATABASE %I FROM %s', usual, 0
                  FROM unnest('{CONNECT, TEMPORARY}'::text[]) usual
                 WHERE NOT has_database_privilege('public', d.oid, usual)
                UNION SELECT 3, 'GRANT %s ON DATABASE %I TO %s'
                                || CASE WHEN is_grantable THEN ' WITH GRANT OPTION' ELSE '' END,
                             privilege_type, grantee
                  FROM aclexplode(datacl)
                 WHERE grantee <> datdba AND (grantee <> 0 OR privilege_type = 'CREATE')
              ) rights (turn, statement, privilege, role_id) LEFT JOIN pg_roles r ON r.oid = role_id
             WHERE datname = current_database() ORDER BY turn, 2
            """;

    /// Key-value tables appear in every database, but without a row type.
    static final String HAS_TABLES =
            "EXISTS (SELECT 1 FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace"
                    + " WHERE relkind IN ('r', 'p') AND reltype <> 0 AND "
                    + SourceTable.IN_USER_SCHEMA
                    + ")";

    private DatabaseRights() {}

    /// A target with other tables keeps its rights: a new owner could drop those, and their users
    /// could be locked out.
    static List<Step> plan(Session source, Session target, Report report) {
        String database = target.texts("SELECT current_database()").getFirst();
        List<Step> steps =
                source
                        .query(
                                "WITH names (target) AS (SELECT "
                                        + literal(database)
                                        + ") "
                                        + STATEMENTS)
                        .stream()
                        .map(row ->
                                new Step(
                                        Stage.BEFORE_COPY,
                                        "a database right of",
                                        row.text(0),
                                        row.text(1)))
                        .toList();
        if (!target.holds(HAS_TABLES)) return steps;
        for (Step step : steps)
            report.note("the target has other tables, so this is left to you: " + step.sql());
        return List.of();
    }
}
