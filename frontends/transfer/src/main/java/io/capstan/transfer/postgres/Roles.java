package io.capstan.transfer.postgres;

import io.capstan.transfer.postgres.Session.Row;
import io.capstan.transfer.postgres.Step.Stage;
import java.util.ArrayList;
import java.util.List;

/// Plans the roles that the source's database names and the target lacks, with their members.
///
/// Roles belong to the whole cluster, so a migration must not hand out rights beyond its database:
/// a new role has no password, no special attribute, and no membership in a role that existed.
final class Roles {
    /// PostgreSQL records no dependencies on its first superuser, whose oid is 10.
    private static final String USED =
            """
            WITH RECURSIVE used (id) AS (
              SELECT 10::oid
              UNION SELECT refobjid FROM pg_shdepend JOIN pg_database d
                        ON d.oid = dbid OR (classid = 'pg_database'::regclass AND objid = d.oid)
                     WHERE datname = current_database() AND refclassid = 'pg_authid'::regclass
              UNION SELECT member FROM pg_auth_members JOIN used ON roleid = id)
            SELECT rolname, rolcanlogin, rolinherit FROM pg_roles JOIN used ON oid = id
             WHERE rolname !~ '^pg_' ORDER BY 1
            """;

    private static final String MEMBERSHIPS =
            "SELECT DISTINCT pg_get_userbyid(roleid), pg_get_userbyid(member) FROM pg_auth_members";

    private Roles() {}

    static List<Step> plan(Session source, Session target, Skips skips, Report report) {
        List<String> existing = target.texts("SELECT rolname FROM pg_roles");
        List<Step> steps = new ArrayList<>();
        for (Row role : source.query(USED))
            if (!existing.contains(role.text(0)) && !skips.contains(role.text(0)))
                steps.add(create(role));
        List<String> created = steps.stream().map(Step::name).toList();
        if (!created.isEmpty())
            report.note(
                    "these roles are created without passwords and attributes such as SUPERUSER: "
                            + String.join(", ", created));
        for (Row row : source.query(MEMBERSHIPS)) {
            String grant =
                    "GRANT "
                            + SqlText.identifier(row.text(0))
                            + " TO "
                            + SqlText.identifier(row.text(1));
            if (created.contains(row.text(0)) && created.contains(row.text(1)))
                steps.add(new Step(Stage.BEFORE_COPY, "role", row.text(1), grant));
            else if (created.contains(row.text(0)) || created.contains(row.text(1)))
                report.note("this membership does not move: " + grant);
        }
        return steps;
    }

    private static Step create(Row role) {
        return new Step(
                Stage.BEFORE_COPY,
                "role",
                role.text(0),
                "CREATE ROLE "
                        + SqlText.identifier(role.text(0))
                        + (role.isTrue(1) ? " LOGIN" : "")
                        + (role.isTrue(2) ? "" : " NOINHERIT"));
    }
}
