package io.capstan.transfer.postgres;

import io.capstan.transfer.postgres.Session.Row;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Finds what would give a role access at the target that the source denies.
record AccessChecks(Session source, Session target, Report report) {
    private static final String DEFAULT_GRANTS =
            """
            SELECT DISTINCT coalesce(nspname, ''), coalesce(rolname, 'PUBLIC')
              FROM pg_default_acl CROSS JOIN aclexplode(defaclacl) a
              LEFT JOIN pg_namespace n ON n.oid = defaclnamespace LEFT JOIN pg_roles r ON r.oid = a.grantee
             WHERE pg_get_userbyid(defaclrole) = current_user AND a.grantee <> defaclrole
               AND NOT (a.grantee = 0 AND defaclobjtype IN ('f', 'T')) ORDER BY 1, 2
            """;

    /// For each role of a restrictive policy: those who inherit it, and all roles of the policy.
    private static final String RESTRICTED =
            """
            SELECT schemaname || '.' || tablename || ' ' || policyname, r.rolname, array_agg(m.rolname)::text, roles::text
              FROM pg_policies JOIN pg_roles r ON r.rolname = ANY (roles)
              JOIN pg_roles m ON pg_has_role(m.oid, r.oid, 'USAGE') AND NOT (m.rolsuper OR m.rolbypassrls)
             WHERE permissive = 'RESTRICTIVE' GROUP BY 1, 2, 4 ORDER BY 1, 2
            """;

    /// The target's user creates every object, whoever owns it afterwards.
    void checkDefaultPrivileges() {
        List<String> schemas = source.texts("SELECT nspname FROM pg_namespace");
        for (Row row : target.query(DEFAULT_GRANTS))
            if (row.text(0).isEmpty() || schemas.contains(row.text(0)))
                report.problem(
                        "your default privileges in Capstan would give %s rights on the moved objects; remove them for the move with ALTER DEFAULT PRIVILEGES%s REVOKE (psql lists them with \\ddp)"
                                .formatted(
                                        row.text(1),
                                        row.text(0).isEmpty()
                                                ? ""
                                                : " IN SCHEMA " + SqlText.identifier(row.text(0))));
    }

    /// A membership that stays behind frees its member from restrictive policies. Call it while the
    /// target has the objects of these steps.
    void checkRestrictivePolicies(List<Step> created) {
        List<String> policies =
                created.stream()
                        .filter(step -> step.kind().equals("policy"))
                        .map(Step::name)
                        .toList();
        Set<String> reported = new TreeSet<>();
        for (Row policy : source.query(RESTRICTED)) {
            if (!policies.contains(policy.text(0))) continue;
            for (Row member : unrestricted(policy.text(2), policy.text(3))) {
                String remedy = remedy(policy.text(1), member, created);
                if (reported.add(remedy))
                    report.problem(
                            "the restrictive policy %s would no longer bind %s; name that role in the policy, or run in Capstan: %s"
                                    .formatted(policy.text(0), member.text(0), remedy));
            }
        }
    }

    private List<Row> unrestricted(String members, String roles) {
        return target.query(
                """
                SELECT rolname, rolinherit FROM pg_roles WHERE rolname = ANY (%s::name[])
                   AND NOT EXISTS (SELECT 1 FROM unnest(%s::name[]) r WHERE pg_has_role(rolname, r, 'USAGE')) ORDER BY 1
                """
                        .formatted(SqlText.literal(members), SqlText.literal(roles)));
    }

    private static String remedy(String role, Row member, List<Step> created) {
        String name = SqlText.identifier(member.text(0));
        return creation(role, created)
                + creation(member.text(0), created)
                + (member.isTrue(1) ? "" : "ALTER ROLE " + name + " INHERIT; ")
                + "GRANT %s TO %s".formatted(SqlText.identifier(role), name);
    }

    /// A new role's first step creates it.
    private static String creation(String role, List<Step> created) {
        return created.stream()
                .filter(step -> step.kind().equals("role") && step.name().equals(role))
                .map(step -> step.sql() + "; ")
                .findFirst()
                .orElse("");
    }
}
