package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inInformationSchema;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.VARCHAR;

import io.capstan.sql.access.EditRules;
import io.capstan.sql.access.Identity;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.Securable;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/// The views of `information_schema` about privileges and roles. They show what has been granted by
/// or to a role that the user has the privileges of, and not the grants by name.
final class StandardPrivilegeViews {
    private static final SqlType YES_OR_NO = VARCHAR.withTypmod(7);

    private record Granted(
            String grantor,
            String grantee,
            String schema,
            CatalogEntry entry,
            String name,
            String column,
            SqlPrivilege privilege,
            boolean isGrantable) {}

    private record Applicable(String grantee, String role, boolean isGrantable) {}

    private StandardPrivilegeViews() {}

    static List<SystemTable<?>> all() {
        return List.of(
                tables("table_privileges", 13_550, true),
                tables("role_table_grants", 13_551, false),
                columns("column_privileges", 13_552, true),
                columns("role_column_grants", 13_553, false),
                routines("routine_privileges", 13_554, true),
                routines("role_routine_grants", 13_555, false),
                usage("usage_privileges", 13_556, true),
                usage("role_usage_grants", 13_557, false),
                types("udt_privileges", 13_558, true),
                types("role_udt_grants", 13_559, false),
                enabledRoles(),
                applicable("applicable_roles", 13_561, false),
                applicable("administrable_role_authorizations", 13_562, true));
    }

    private static SystemTable<?> tables(String name, int oid, boolean withPublic) {
        return finish(
                        named(
                                start(
                                        name,
                                        oid,
                                        withPublic,
                                        objects -> granted(objects, PrivilegeClass.TABLE)),
                                "table"))
                .column("with_hierarchy", YES_OR_NO, row -> row.privilege() == SqlPrivilege.SELECT)
                .build();
    }

    private static SystemTable<?> columns(String name, int oid, boolean withPublic) {
        return finish(
                        named(
                                        start(
                                                name,
                                                oid,
                                                withPublic,
                                                StandardPrivilegeViews::onColumns),
                                        "table")
                                .column("column_name", NAME, Granted::column))
                .build();
    }

    private static SystemTable<?> routines(String name, int oid, boolean withPublic) {
        return finish(
                        named(
                                start(
                                                name,
                                                oid,
                                                withPublic,
                                                objects ->
                                                        granted(objects, PrivilegeClass.FUNCTION))
                                        .databaseName("specific_catalog")
                                        .column("specific_schema", NAME, Granted::schema)
                                        .column(
                                                "specific_name",
                                                NAME,
                                                row -> row.name() + "_" + row.entry().oid()),
                                "routine"))
                .build();
    }

    private static SystemTable<?> usage(String name, int oid, boolean withPublic) {
        return finish(
                        named(
                                        start(
                                                name,
                                                oid,
                                                withPublic,
                                                objects ->
                                                        Stream.concat(
                                                                        granted(
                                                                                objects,
                                                                                PrivilegeClass
                                                                                        .SEQUENCE),
                                                                        granted(
                                                                                        objects,
                                                                                        PrivilegeClass
                                                                                                .TYPE)
                                                                                .filter(
                                                                                        StandardPrivilegeViews
                                                                                                ::isDomain))
                                                                .filter(row ->
                                                                        row.privilege()
                                                                                == SqlPrivilege
                                                                                        .USAGE)),
                                        "object")
                                .column(
                                        "object_type",
                                        VARCHAR,
                                        row -> isDomain(row) ? "DOMAIN" : "SEQUENCE"))
                .build();
    }

    private static SystemTable<?> types(String name, int oid, boolean withPublic) {
        return named(
                        start(
                                name,
                                oid,
                                withPublic,
                                objects ->
                                        granted(objects, PrivilegeClass.TYPE)
                                                .filter(row -> !isDomain(row))),
                        "udt")
                .constant("privilege_type", VARCHAR, "TYPE USAGE")
                .column("is_grantable", YES_OR_NO, Granted::isGrantable)
                .build();
    }

    private static boolean isDomain(Granted row) {
        return row.entry() instanceof SchemaObject object
                && object.kind() == SchemaObjectKind.DOMAIN;
    }

    private static SystemTable.Builder<Granted> start(
            String name,
            int oid,
            boolean withPublic,
            Function<CatalogObjects, Stream<Granted>> source) {
        return inInformationSchema(
                        name,
                        oid,
                        objects -> {
                            Identity user = objects.session().access().identity();
                            return source.apply(objects)
                                    .filter(row ->
                                            user.hasPrivilegesOf(row.grantor())
                                                    || (row.grantee().isEmpty()
                                                            ? withPublic
                                                            : user.hasPrivilegesOf(row.grantee())));
                        })
                .lookup("grantor", NAME, (objects, row) -> shown(objects, row.grantor()))
                .lookup("grantee", NAME, (objects, row) -> shown(objects, row.grantee()));
    }

    private static SystemTable.Builder<Granted> named(
            SystemTable.Builder<Granted> view, String prefix) {
        return view.databaseName(prefix + "_catalog")
                .column(prefix + "_schema", NAME, Granted::schema)
                .column(prefix + "_name", NAME, Granted::name);
    }

    private static SystemTable.Builder<Granted> finish(SystemTable.Builder<Granted> view) {
        return view.column("privilege_type", VARCHAR, row -> row.privilege().keywords())
                .column("is_grantable", YES_OR_NO, Granted::isGrantable);
    }

    private static Stream<Granted> granted(CatalogObjects objects, PrivilegeClass kind) {
        return objects.entries(CatalogEntry.class)
                .flatMap(entry ->
                        Securable.of(objects.catalog(), entry)
                                .filter(object -> object.kind() == kind)
                                .stream()
                                .flatMap(object ->
                                        explode(objects, entry, object, "", object.items())));
    }

    private static Stream<Granted> onColumns(CatalogObjects objects) {
        return objects.entries(RelationDefinition.class)
                .flatMap(relation -> {
                    Securable object = Securable.of(objects.catalog(), relation).orElseThrow();
                    return AccessColumns.columnsOf(relation).stream()
                            .flatMap(column ->
                                    explode(
                                                    objects,
                                                    relation,
                                                    object,
                                                    column.name(),
                                                    Stream.concat(
                                                                    object.items().stream(),
                                                                    Objects.requireNonNullElse(
                                                                            AccessList.of(
                                                                                            objects
                                                                                                    .catalog(),
                                                                                            relation
                                                                                                    .oid(),
                                                                                            column
                                                                                                    .number())
                                                                                    .items(),
                                                                            List.<AclItem>of())
                                                                            .stream())
                                                            .toList())
                                            .distinct());
                })
                .filter(row -> (row.privilege().bit() & PrivilegeClass.COLUMN.all()) != 0);
    }

    private static Stream<Granted> explode(
            CatalogObjects objects,
            CatalogEntry entry,
            Securable object,
            String column,
            List<AclItem> items) {
        String schema =
                objects.schema(EditRules.schemaOid(entry)).map(SchemaDefinition::name).orElse("");
        return items.stream()
                .flatMap(item -> {
                    boolean isOwner =
                            objects.session()
                                    .access()
                                    .identityOf(item.grantee())
                                    .hasPrivilegesOf(object.owner());
                    return SqlPrivilege.in(item.privileges()).stream()
                            .map(each ->
                                    new Granted(
                                            item.grantor(),
                                            item.grantee(),
                                            schema,
                                            entry,
                                            object.name(),
                                            column,
                                            each,
                                            isOwner || (item.options() & each.bit()) != 0));
                });
    }

    private static SystemTable<?> enabledRoles() {
        return inInformationSchema("enabled_roles", 13_560, StandardPrivilegeViews::enabled)
                .lookup("role_name", NAME, StandardPrivilegeViews::shown)
                .build();
    }

    private static Stream<String> enabled(CatalogObjects objects) {
        SessionAccess access = objects.session().access();
        return access.roles().newest().all().stream().filter(access.rights()::actsAs);
    }

    private static SystemTable<?> applicable(String name, int oid, boolean onlyGrantable) {
        return inInformationSchema(
                        name,
                        oid,
                        objects -> {
                            RoleGraph graph = objects.session().access().roles().graph();
                            return enabled(objects)
                                    .flatMap(member ->
                                            graph.memberOf(member).stream()
                                                    .map(role ->
                                                            new Applicable(
                                                                    member,
                                                                    role,
                                                                    graph.hasAdminOption(
                                                                            member, role))))
                                    .filter(row -> row.isGrantable() || !onlyGrantable);
                        })
                .lookup("grantee", NAME, (objects, row) -> shown(objects, row.grantee()))
                .lookup("role_name", NAME, (objects, row) -> shown(objects, row.role()))
                .column("is_grantable", YES_OR_NO, Applicable::isGrantable)
                .build();
    }

    private static String shown(CatalogObjects objects, String role) {
        return role.equals(AclItem.PUBLIC)
                ? "PUBLIC"
                : objects.session().access().roles().shown(role);
    }
}
