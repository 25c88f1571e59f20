package io.capstan.sql.system;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Role;
import io.capstan.core.access.Roles;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `has_table_privilege` and its like. For databases and system objects, the answer is true once
/// they are known to exist.
final class PrivilegeFunctions {
    private PrivilegeFunctions() {}

    static void register(FunctionRegistry registry) {
        add(
                registry,
                "has_table_privilege",
                TypeKind.REGCLASS,
                "select|insert|update|delete|truncate|references|trigger");
        add(
                registry,
                "has_any_column_privilege",
                TypeKind.REGCLASS,
                "select|insert|update|references");
        add(registry, "has_sequence_privilege", TypeKind.REGCLASS, "usage|select|update");
        add(registry, "has_schema_privilege", TypeKind.REGNAMESPACE, "create|usage");
        add(registry, "pg_has_role", TypeKind.REGROLE, "member|usage");
        registry.scalar("has_database_privilege(text, text) bool", PrivilegeFunctions::onDatabase);
        registry.scalar(
                "has_database_privilege(name, text, text) bool", PrivilegeFunctions::onDatabase);
    }

    private static void add(
            FunctionRegistry registry, String name, TypeKind kind, String privileges) {
        for (String parameters : List.of("text", "oid", "name, text", "name, oid")) {
            registry.scalar(
                    name + "(" + parameters + ", text) bool", a -> onObject(a, kind, privileges));
        }
    }

    private static @Nullable Boolean onObject(Arguments a, TypeKind kind, String privileges) {
        CatalogObjects objects = CatalogObjects.of(a.context());
        checkRoleAndPrivileges(objects.session(), a, privileges);
        Object object = a.value(a.count() - 2);
        String role = a.count() == 3 ? a.text(0) : objects.session().user();
        if (kind == TypeKind.REGROLE && object instanceof String other)
            return isMember(objects.session().roles(), role, other);
        long oid =
                object instanceof String name
                        ? ObjectNames.oid(
                                objects.session(),
                                kind,
                                kind == TypeKind.REGCLASS ? name : Identifiers.quote(name))
                        : (Long) object;
        if (ObjectNames.findName(objects, kind, oid).isEmpty()) return null;
        // Only the session's user can be found by its oid.
        if (kind == TypeKind.REGROLE)
            return isMember(objects.session().roles(), role, objects.session().user());
        CatalogEntry entry = objects.session().catalog().entry((int) oid).orElse(null);
        return entry == null
                || Stream.of(a.text(a.count() - 1).split(",", -1))
                        .anyMatch(word -> has(objects.session(), role, word.strip(), entry));
    }

    private static boolean isMember(Roles roles, String role, String other) {
        Role wanted =
                roles.find(other)
                        .orElseThrow(() ->
                                ObjectNames.missing(SqlState.UNDEFINED_OBJECT, "role", other));
        return roles.withInherited(role).contains(wanted)
                || roles.permissions(role).include(Grant.EVERYTHING);
    }

    private static boolean has(
            SystemSession session, String role, String word, CatalogEntry entry) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "select" -> session.has(role, Privilege.READ, entry);
            case "create" -> session.has(role, Privilege.CREATE, entry);
            case "insert", "update", "delete", "references" ->
                    session.has(role, Privilege.WRITE, entry);
            case "usage" ->
                    entry instanceof SchemaDefinition || session.has(role, Privilege.WRITE, entry);
            default -> session.has(role, Privilege.ADMINISTER, entry);
        };
    }

    private static boolean onDatabase(Arguments a) {
        SystemSession session = a.context().service(SystemSession.class);
        checkRoleAndPrivileges(session, a, "create|connect|temp|temporary");
        String name = a.text(a.count() - 2);
        if (!session.databases().contains(name)) {
            throw ObjectNames.missing(SqlState.INVALID_CATALOG_NAME, "database", name);
        }
        return true;
    }

    private static void checkRoleAndPrivileges(SystemSession session, Arguments a, String known) {
        if (a.count() == 3 && session.roles().find(a.text(0)).isEmpty()) {
            throw ObjectNames.missing(SqlState.UNDEFINED_OBJECT, "role", a.text(0));
        }
        for (String privilege : a.text(a.count() - 1).split(",", -1)) {
            if (!privilege.strip().matches("(?i)(" + known + ")( with grant option)?")) {
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "unrecognized privilege type: \"" + privilege.strip() + '"');
            }
        }
    }
}
