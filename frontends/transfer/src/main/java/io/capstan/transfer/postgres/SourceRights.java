package io.capstan.transfer.postgres;

import io.capstan.transfer.postgres.Session.Row;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rights that [SchemaDigest] does not cover: those of roles, of the database, of the schema
/// `public`, and default privileges. A migration moves them once, at its beginning. They change in
/// the ordinary life of a server, so a change does not end the migration. But before the switch,
/// the target must have lost each right that the source has taken back.
///
/// @param grantByRevocation the statement that gives each right, by the one that takes it back. It
///   is empty for what every new role has.
record SourceRights(SortedMap<String, String> grantByRevocation) {
    /// It runs in PostgreSQL and in Capstan. A membership counts if [Roles] would move it.
    private static final String QUERY =
            """
            kinds (kind, objects) AS (
              VALUES ('r', 'TABLES'), ('S', 'SEQUENCES'), ('f', 'FUNCTIONS'), ('T', 'TYPES'), ('n', 'SCHEMAS')),
            granted (prefix, object, acl, owner, is_usual) AS (
              SELECT '', format('DATABASE %I', target), coalesce(datacl, acldefault('d', datdba)), datdba, false
                FROM names, pg_database WHERE datname = current_database()
              UNION ALL SELECT '', 'SCHEMA public', nspacl, nspowner, false
                FROM pg_namespace WHERE nspname = 'public'
              UNION ALL SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %I ', rolname), objects,
                               coalesce(defaclacl, acldefault(kind::"char", r.oid)), r.oid, defaclacl IS NULL
                FROM pg_roles r CROSS JOIN kinds LEFT JOIN pg_default_acl
                  ON defaclrole = r.oid AND defaclobjtype::text = kind AND defaclnamespace = 0
               WHERE defaclacl IS NOT NULL OR (kind IN ('f', 'T') AND rolname !~ '^pg_')
              UNION ALL SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %I IN SCHEMA %I ',
                                      pg_get_userbyid(defaclrole), nspname), objects, defaclacl, defaclrole, false
                FROM pg_default_acl JOIN pg_namespace n ON n.oid = defaclnamespace
                JOIN kinds ON defaclobjtype::text = kind)
            SELECT format('%sREVOKE %s%s ON %s FROM %s', prefix, only_option, privilege_type, object, who),
                   CASE WHEN is_usual THEN ''
                        ELSE format('%sGRANT %s ON %s TO %s%s', prefix, privilege_type, object, who, with_option) END
              FROM granted, aclexplode(acl),
                   LATERAL (SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(grantee)) END) g (who),
                   (VALUES ('', ''), ('GRANT OPTION FOR ', ' WITH GRANT OPTION')) o (only_option, with_option)
             WHERE grantee <> owner AND (is_grantable OR only_option = '')
            UNION ALL SELECT format('/* and give %s another owner than %I, as noted above */', object, pg_get_userbyid(owner)),
                             format('ALTER %s OWNER TO %I', object, pg_get_userbyid(owner))
              FROM granted WHERE prefix = ''
            UNION ALL SELECT format('ALTER ROLE %I NOLOGIN', rolname), format('ALTER ROLE %I LOGIN', rolname)
              FROM pg_roles WHERE rolcanlogin
            UNION ALL SELECT format('ALTER ROLE %I NOINHERIT', rolname), '' FROM pg_roles WHERE rolinherit
            UNION ALL SELECT format('REVOKE %s%I FROM %I', only_option, pg_get_userbyid(roleid), rolname),
                             format('GRANT %I TO %I%s', pg_get_userbyid(roleid), rolname, with_option)
              FROM pg_auth_members m JOIN pg_roles r ON r.oid = member,
                   (VALUES ('', ''), ('ADMIN OPTION FOR ', ' WITH ADMIN OPTION')) o (only_option, with_option)
             WHERE (admin_option OR only_option = '') AND coalesce((to_jsonb(m) ->> 'set_option')::bool, true)
               AND coalesce((to_jsonb(m) ->> 'inherit_option')::bool OR NOT rolinherit, true)
            """;

    /// The statements name the target's database, whichever server is read.
    static SourceRights read(Session server, Session target) {
        String database = target.texts("SELECT current_database()").getFirst();
        return of(
                server.query(
                        "WITH names (target) AS (SELECT "
                                + SqlText.literal(database)
                                + "), "
                                + QUERY));
    }

    static SourceRights of(List<Row> revocationsAndGrants) {
        SortedMap<String, String> rights = new TreeMap<>();
        for (Row row : revocationsAndGrants) rights.put(row.text(0), row.text(1));
        return new SourceRights(rights);
    }

    /// Fails if the target still gives one of these rights, and the source no longer does.
    void requireRevokedAlike(Session source, Session target) {
        List<String> revoked = revocationsBeyond(read(source, target));
        if (revoked.isEmpty()) return;
        Map<String, String> ofTarget = read(target, target).grantByRevocation;
        List<String> missing = revoked.stream().filter(ofTarget::containsKey).toList();
        if (!missing.isEmpty())
            throw new MigrationFailure(
                    "the source has taken back rights that Capstan still gives. Run this in Capstan, and repeat the command: "
                            + String.join("; ", missing));
    }

    /// Names the rights that the source has given since these, and that the target lacks.
    void reportLaterGrants(Session source, Session target, Report report) {
        SourceRights now = read(source, target);
        List<String> later = now.revocationsBeyond(this);
        if (later.isEmpty()) return;
        Map<String, String> ofTarget = read(target, target).grantByRevocation;
        for (String right : later) {
            String grant = now.grantByRevocation.getOrDefault(right, "");
            if (!grant.isEmpty() && !ofTarget.containsKey(right))
                report.note("this came during the migration, and does not move: " + grant);
        }
    }

    private List<String> revocationsBeyond(SourceRights other) {
        return grantByRevocation.keySet().stream()
                .filter(right -> !other.grantByRevocation.containsKey(right))
                .toList();
    }
}
