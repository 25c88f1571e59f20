package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.ACLITEM;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TEXT;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;

import io.capstan.core.access.Role;
import io.capstan.sql.access.RoleDefinitions;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.Securable;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.DefaultPrivileges;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The tables of `pg_catalog` about roles.
final class RoleTables {
    private static final int PG_AUTHID = 1260;
    private static final int PG_DEFAULT_ACL = 826;

    /// `role` is the stored name.
    private record Row(RoleGraph graph, String role, @Nullable List<String> settings) {
        String name() {
            return graph.shown(role);
        }

        int oid() {
            return RoleGraph.oid(role);
        }

        /// Every name that is no role is a superuser of an insecure cluster.
        boolean isSuperuser() {
            return !graph.exists(role) || graph.isSuperuser(role);
        }

        boolean canLogIn() {
            return !graph.exists(role) || graph.canLogIn(role);
        }

        boolean has(String flag) {
            return graph.has(role, flag);
        }

        int connectionLimit() {
            return graph.attribute(role, RoleDefinitions.CONNECTION_LIMIT)
                    .map(Integer::valueOf)
                    .orElse(-1);
        }

        @Nullable Long validUntil() {
            return graph.attribute(role, RoleDefinitions.VALID_UNTIL)
                    .map(Long::valueOf)
                    .orElse(null);
        }

        /// In the notation that CREATE ROLE accepts.
        @Nullable String verifier() {
            Base64.Encoder base64 = Base64.getEncoder();
            return graph.roles()
                    .find(role)
                    .flatMap(Role::password)
                    .map(stored ->
                            "SCRAM-SHA-256$"
                                    + stored.iterations()
                                    + ":"
                                    + base64.encodeToString(stored.salt().toArray())
                                    + "$"
                                    + base64.encodeToString(stored.storedKey().toArray())
                                    + ":"
                                    + base64.encodeToString(stored.serverKey().toArray()))
                    .orElse(null);
        }
    }

    /// `type` is `o` for an owner, `a` for a privilege and `r` for a policy.
    private record Use(int table, int oid, int column, String role, char type) {}

    private record Membership(String member, String role, boolean isAdmin) {}

    private RoleTables() {}

    static List<SystemTable<?>> all() {
        return List.of(
                pgRoles(),
                pgAuthid(),
                users("pg_user", 12_014, _ -> "********"),
                users("pg_shadow", 12_005, Row::verifier),
                pgGroup(),
                pgAuthMembers(),
                pgDefaultAcl(),
                pgShdescription(),
                pgShdepend());
    }

    /// The stored name.
    static Optional<String> withOid(SystemSession session, long oid) {
        return oid == RoleGraph.FIRST_OID
                ? Optional.of(RoleGraph.FIRST)
                : session.access().roles().graph().withOid(oid);
    }

    static Optional<String> nameOf(SystemSession session, long oid) {
        return withOid(session, oid).map(session.access().roles()::shown);
    }

    static Optional<String> comment(CatalogObjects objects, long oid, String table) {
        return withOid(objects.session(), oid)
                .filter(_ -> table.equals("pg_authid"))
                .flatMap(role ->
                        objects.session()
                                .access()
                                .roles()
                                .graph()
                                .attribute(role, RoleDefinitions.COMMENT));
    }

    private static RoleGraph graph(CatalogObjects objects) {
        return objects.session().access().roles().newest();
    }

    private static Stream<Row> roles(CatalogObjects objects) {
        List<SystemSession.StoredSetting> stored = objects.session().storedSettingsAtHand();
        RoleGraph graph = graph(objects);
        Set<String> roles = new LinkedHashSet<>(graph.all());
        // psql's \drds looks up the names of all stored settings here.
        if (!objects.session().isSecure())
            stored.forEach(setting -> roles.add(graph.stored(setting.role())));
        roles.remove("");
        return roles.stream()
                .map(role -> {
                    List<String> settings =
                            stored.stream()
                                    .filter(each ->
                                            each.database().isEmpty()
                                                    && each.role().equals(graph.shown(role)))
                                    .map(SystemSession.StoredSetting::assignment)
                                    .toList();
                    return new Row(graph, role, settings.isEmpty() ? null : settings);
                });
    }

    private static SystemTable.Builder<Row> attributes(SystemTable.Builder<Row> table) {
        return table.column("rolname", NAME, Row::name)
                .column("rolsuper", BOOL, Row::isSuperuser)
                .column("rolinherit", BOOL, row -> row.graph().inherits(row.role()))
                .column("rolcreaterole", BOOL, row -> row.has("createrole"))
                .column("rolcreatedb", BOOL, row -> row.has("createdb"))
                .column("rolcanlogin", BOOL, Row::canLogIn)
                .column("rolreplication", BOOL, row -> row.has("replication"));
    }

    private static SystemTable<?> pgRoles() {
        return attributes(inPgCatalog("pg_roles", 12_000, RoleTables::roles))
                .column("rolconnlimit", INT4, Row::connectionLimit)
                .constant("rolpassword", TEXT, "********")
                .column("rolvaliduntil", TIMESTAMPTZ, Row::validUntil)
                .column("rolbypassrls", BOOL, row -> row.has("bypassrls"))
                .column("rolconfig", TEXT.array(), Row::settings)
                .column("oid", OID, Row::oid)
                .build();
    }

    private static SystemTable<?> pgAuthid() {
        return attributes(
                        inPgCatalog("pg_authid", PG_AUTHID, RoleTables::roles)
                                .column("oid", OID, Row::oid))
                .column("rolbypassrls", BOOL, row -> row.has("bypassrls"))
                .column("rolconnlimit", INT4, Row::connectionLimit)
                .column("rolpassword", TEXT, Row::verifier)
                .column("rolvaliduntil", TIMESTAMPTZ, Row::validUntil)
                .build();
    }

    private static SystemTable<?> users(
            String name, int oid, Function<Row, @Nullable Object> password) {
        return inPgCatalog(name, oid, objects -> roles(objects).filter(Row::canLogIn))
                .column("usename", NAME, Row::name)
                .column("usesysid", OID, Row::oid)
                .column("usecreatedb", BOOL, row -> row.has("createdb"))
                .column("usesuper", BOOL, Row::isSuperuser)
                .column("userepl", BOOL, row -> row.has("replication"))
                .column("usebypassrls", BOOL, row -> row.has("bypassrls"))
                .column("passwd", TEXT, password)
                .column("valuntil", TIMESTAMPTZ, Row::validUntil)
                .column("useconfig", TEXT.array(), Row::settings)
                .build();
    }

    private static SystemTable<?> pgGroup() {
        return inPgCatalog(
                        "pg_group",
                        12_010,
                        objects -> roles(objects).filter(row -> !row.canLogIn()))
                .column("groname", NAME, Row::name)
                .column("grosysid", OID, Row::oid)
                .column(
                        "grolist",
                        OID.array(),
                        row ->
                                memberships(row.graph())
                                        .filter(each -> each.role().equals(row.role()))
                                        .map(each -> RoleGraph.oid(each.member()))
                                        .toList())
                .build();
    }

    private static Stream<Membership> memberships(RoleGraph graph) {
        return graph.all().stream()
                .flatMap(member ->
                        graph.memberOf(member).stream()
                                .map(role ->
                                        new Membership(
                                                member, role, graph.hasAdminOption(member, role))));
    }

    private static SystemTable<?> pgAuthMembers() {
        return inPgCatalog("pg_auth_members", 1261, objects -> memberships(graph(objects)))
                .column("roleid", OID, row -> RoleGraph.oid(row.role()))
                .column("member", OID, row -> RoleGraph.oid(row.member()))
                .constant("grantor", OID, RoleGraph.FIRST_OID)
                .column("admin_option", BOOL, Membership::isAdmin)
                .build();
    }

    private static SystemTable<?> pgDefaultAcl() {
        return inPgCatalog(
                        "pg_default_acl",
                        PG_DEFAULT_ACL,
                        objects -> objects.catalog().objects(DefaultPrivileges.class).stream())
                .column("oid", OID, DefaultPrivileges::oid)
                .column("defaclrole", OID, row -> RoleGraph.oid(row.role()))
                .column("defaclnamespace", OID, DefaultPrivileges::parentOid)
                .column("defaclobjtype", CHAR, DefaultPrivileges::code)
                .lookup(
                        "defaclacl",
                        ACLITEM.array(),
                        (objects, row) ->
                                AclText.array(row.items(), objects.session().access().roles()))
                .build();
    }

    /// Only for the session's database.
    private static SystemTable<?> pgShdepend() {
        return inPgCatalog(
                        "pg_shdepend",
                        1214,
                        objects ->
                                objects.catalog().objects().stream()
                                        .flatMap(object -> uses(objects, object))
                                        .filter(use ->
                                                !use.role().isEmpty()
                                                        && RoleGraph.oid(use.role())
                                                                >= SqlCatalog.FIRST_USER_OID)
                                        .distinct())
                .lookup(
                        "dbid",
                        OID,
                        (objects, _) -> ServerTables.databaseOid(objects.session().database()))
                .column("classid", OID, Use::table)
                .column("objid", OID, Use::oid)
                .column("objsubid", INT4, Use::column)
                .constant("refclassid", OID, PG_AUTHID)
                .column("refobjid", OID, use -> RoleGraph.oid(use.role()))
                .column("deptype", CHAR, Use::type)
                .build();
    }

    private static Stream<Use> uses(CatalogObjects objects, SchemaObject object) {
        return switch (object) {
            case RowPolicy policy ->
                    policy.roles().stream()
                            .map(role ->
                                    new Use(
                                            policy.kind().systemTableOid(),
                                            policy.oid(),
                                            0,
                                            role,
                                            'r'));
            case DefaultPrivileges defaults ->
                    uses(
                            new Use(PG_DEFAULT_ACL, defaults.oid(), 0, defaults.role(), 'o'),
                            defaults.items());
            case AccessList list ->
                    uses(
                                    new Use(
                                            objects.systemTableOf(
                                                    new ObjectComment(0, list.parentOid(), 0, "")),
                                            list.parentOid(),
                                            list.parentColumn(),
                                            Securable.ownerOf(objects.catalog(), list.parentOid()),
                                            'o'),
                                    Objects.requireNonNullElse(list.items(), List.of()))
                            .filter(use -> use.column() == 0 || use.type() != 'o');
            default -> Stream.empty();
        };
    }

    private static Stream<Use> uses(Use owner, List<AclItem> items) {
        return Stream.concat(
                Stream.of(owner),
                items.stream()
                        .flatMap(item -> Stream.of(item.grantee(), item.grantor()))
                        .filter(role -> !role.equals(owner.role()))
                        .map(role ->
                                new Use(owner.table(), owner.oid(), owner.column(), role, 'a')));
    }

    private static SystemTable<?> pgShdescription() {
        return inPgCatalog(
                        "pg_shdescription",
                        2396,
                        objects ->
                                roles(objects)
                                        .filter(row ->
                                                row.graph()
                                                        .attribute(
                                                                row.role(), RoleDefinitions.COMMENT)
                                                        .isPresent()))
                .column("objoid", OID, Row::oid)
                .constant("classoid", OID, PG_AUTHID)
                .column(
                        "description",
                        TEXT,
                        row ->
                                row.graph()
                                        .attribute(row.role(), RoleDefinitions.COMMENT)
                                        .orElse(null))
                .build();
    }
}
