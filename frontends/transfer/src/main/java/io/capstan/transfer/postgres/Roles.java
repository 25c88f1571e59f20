package io.capstan.transfer.postgres;

import io.capstan.transfer.postgres.Session.Row;
import io.capstan.transfer.postgres.Step.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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

    /// Before PostgreSQL 16, as in Capstan, each membership allows SET ROLE, and the member's
    /// attribute says whether it inherits.
    private static final String MEMBERSHIPS =
            """
            SELECT pg_get_userbyid(roleid), rolname, bool_or(admin_option), rolinherit,
                coalesce(bool_or((to_jsonb(m) ->> 'inherit_option')::bool), rolinherit),
                coalesce(bool_or((to_jsonb(m) ->> 'set_option')::bool), true)
            FROM pg_auth_members m JOIN pg_roles r ON r.oid = member
            GROUP BY roleid, rolname, rolinherit ORDER BY 1, 2
            """;

    /// Their members use the database although it does not name them.
    private static final List<String> ALL_DATA = List.of("pg_read_all_data", "pg_write_all_data");

    private Roles() {}

    static List<Step> plan(Session source, Session target, Skips skips, Report report) {
        List<String> existing = target.texts("SELECT rolname FROM pg_roles");
        List<Step> steps = new ArrayList<>();
        for (Row role : source.query(USED))
            if (!existing.contains(role.text(0)) && !skips.contains(role.text(0)))
                steps.add(create(role));
        reportFurtherMembers(source, target, report);
        List<String> created = steps.stream().map(Step::name).toList();
        if (!created.isEmpty())
            report.note(
                    "these roles are created without passwords or attributes such as SUPERUSER: "
                            + String.join(", ", created));
        for (Row row : source.query(MEMBERSHIPS))
            if (created.contains(row.text(0))
                    || created.contains(row.text(1))
                    || ALL_DATA.contains(row.text(0)))
                membership(row, created, report).ifPresent(steps::add);
        return steps;
    }

    /// An earlier move may have left a membership in the target that the source has since revoked.
    /// Members that only the target has are the operator's own, and so is the one that migrates.
    private static void reportFurtherMembers(Session source, Session target, Report report) {
        List<String> used = source.query(USED).stream().map(row -> row.text(0)).toList();
        List<String> known = new ArrayList<>(source.texts("SELECT rolname FROM pg_roles"));
        known.removeAll(target.texts("SELECT current_user"));
        List<List<String>> ofSource =
                source.query(MEMBERSHIPS).stream().map(Roles::roleAndMember).toList();
        for (Row row : target.query(MEMBERSHIPS))
            if (used.contains(row.text(0))
                    && known.contains(row.text(1))
                    && !ofSource.contains(roleAndMember(row)))
                report.problem(
                        "%2$s is a member of %1$s only in Capstan, and would get its rights on what moves. Grant that in the source too, or run in Capstan: REVOKE %1$s FROM %2$s"
                                .formatted(
                                        SqlText.identifier(row.text(0)),
                                        SqlText.identifier(row.text(1))));
    }

    private static List<String> roleAndMember(Row membership) {
        return List.of(membership.text(0), membership.text(1));
    }

    private static Optional<Step> membership(Row row, List<String> created, Report report) {
        String role = SqlText.identifier(row.text(0));
        String member = SqlText.identifier(row.text(1));
        String grant =
                "GRANT " + role + " TO " + member + (row.isTrue(2) ? " WITH ADMIN OPTION" : "");
        boolean willInherit = row.isTrue(3);
        boolean inherits = row.isTrue(4);
        boolean maySet = row.isTrue(5);
        if (!maySet || (willInherit && !inherits)) {
            report.note(
                    "the membership of %s in %s does not move: it has %s FALSE, so a grant here would give more rights"
                            .formatted(member, role, maySet ? "INHERIT" : "SET"));
            return Optional.empty();
        }
        if (!created.contains(row.text(0)) || !created.contains(row.text(1))) {
            report.note("this membership does not move: " + grant);
            return Optional.empty();
        }
        if (inherits && !willInherit)
            report.note(
                    "%s is NOINHERIT, and will need SET ROLE for the rights of %s"
                            .formatted(member, role));
        return Optional.of(new Step(Stage.BEFORE_COPY, "role", row.text(1), grant));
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
