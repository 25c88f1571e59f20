package io.capstan.sql.system;

import io.capstan.core.access.Privilege;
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

/// `has_table_privilege` and its like. They answer for the session's user. For databases, roles and
/// system objects, the answer is true once they are known to exist.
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
        long oid =
                object instanceof String name
                        ? ObjectNames.oid(
                                objects.session(),
                                kind,
                                kind == TypeKind.REGCLASS ? name : Identifiers.quote(name))
                        : (Long) object;
        if (ObjectNames.findName(objects, kind, oid).isEmpty()) return null;
        CatalogEntry entry = objects.session().catalog().entry((int) oid).orElse(null);
        return entry == null
                || Stream.of(a.text(a.count() - 1).split(",", -1))
                        .anyMatch(word -> has(objects.session(), word.strip(), entry));
    }

    private static boolean has(SystemSession session, String word, CatalogEntry entry) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "select" -> session.has(Privilege.READ, entry);
            case "create" -> session.has(Privilege.CREATE, entry);
            case "insert", "update", "delete", "references" -> session.has(Privilege.WRITE, entry);
            case "usage" ->
                    entry instanceof SchemaDefinition || session.has(Privilege.WRITE, entry);
            default -> session.has(Privilege.ADMINISTER, entry);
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
        if (a.count() == 3 && !a.text(0).equals(session.user())) {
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
