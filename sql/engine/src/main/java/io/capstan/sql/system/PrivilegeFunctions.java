package io.capstan.sql.system;

import io.capstan.sql.access.Acls;
import io.capstan.sql.access.Rights;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.Securable;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `has_table_privilege` and its like. A role and an object can each be given by name or by oid; an
/// unknown name is an error, and an unknown oid of an object gives NULL.
record PrivilegeFunctions(CatalogObjects objects, Arguments a, Rights rights, int objectIndex) {
    /// Bits of privileges, and of grant options. One of them is enough.
    private record Wanted(int privileges, int options) {}

    static void register(FunctionRegistry registry) {
        add(registry, "has_table_privilege", "", call -> call.onRelation(PrivilegeClass.TABLE));
        add(
                registry,
                "has_sequence_privilege",
                "",
                call -> call.onRelation(PrivilegeClass.SEQUENCE));
        add(
                registry,
                "has_any_column_privilege",
                "",
                call -> call.onRelation(PrivilegeClass.COLUMN));
        add(registry, "has_column_privilege", ", text", PrivilegeFunctions::onColumn);
        add(registry, "has_column_privilege", ", int2", PrivilegeFunctions::onColumn);
        add(
                registry,
                "has_schema_privilege",
                "",
                call -> call.onObject(TypeKind.REGNAMESPACE, PrivilegeClass.SCHEMA));
        add(
                registry,
                "has_function_privilege",
                "",
                call -> call.onObject(TypeKind.REGPROCEDURE, PrivilegeClass.FUNCTION));
        add(registry, "has_type_privilege", "", PrivilegeFunctions::onType);
        add(registry, "has_database_privilege", "", PrivilegeFunctions::onDatabase);
        add(registry, "has_language_privilege", "", PrivilegeFunctions::onLanguage);
        add(registry, "has_tablespace_privilege", "", PrivilegeFunctions::onTablespace);
        for (String user : List.of("", "name, ", "oid, "))
            for (String role : List.of("name", "oid"))
                registry.scalar(
                        "pg_has_role(" + user + role + ", text) bool",
                        a -> of(a, !user.isEmpty()).hasRole());
        add(registry, "has_server_privilege", "", call -> call.onNothing("server"));
        add(
                registry,
                "has_foreign_data_wrapper_privilege",
                "",
                call -> call.onNothing("foreign-data wrapper"));
        registry.forTypes("", "name, ", "oid, ")
                .scalar(
                        "has_parameter_privilege(Ttext, text) bool",
                        a -> of(a, a.count() == 3).onParameter());
        AclText.register(registry);
        PolicyTables.register(registry);
    }

    private static void add(
            FunctionRegistry registry,
            String name,
            String column,
            Function<PrivilegeFunctions, @Nullable Boolean> body) {
        for (String user : List.of("", "name, ", "oid, "))
            for (String object : List.of("text", "oid"))
                registry.scalar(
                        name + "(" + user + object + column + ", text) bool",
                        a -> body.apply(of(a, !user.isEmpty())));
    }

    private static PrivilegeFunctions of(Arguments a, boolean namesUser) {
        CatalogObjects objects = CatalogObjects.of(a.context());
        SessionAccess access = objects.session().access();
        return new PrivilegeFunctions(
                objects,
                a,
                namesUser
                        ? access.rights().of(access.identityOf(role(objects, a.value(0))))
                        : access.rights(),
                namesUser ? 1 : 0);
    }

    /// An unknown oid has what PUBLIC has.
    private static String role(CatalogObjects objects, Object given) {
        return given instanceof String name
                ? objects.session().access().resolveOrPublic(RoleName.of(name))
                : RoleTables.withOid(objects.session(), (Long) given).orElse(AclItem.PUBLIC);
    }

    private @Nullable Boolean onRelation(PrivilegeClass kind) {
        RelationInfo relation = objects.relation(oid(TypeKind.REGCLASS)).orElse(null);
        Wanted wanted = wanted(kind.all());
        if (relation == null) return null;
        if (kind == PrivilegeClass.SEQUENCE && !(relation instanceof RelationInfo.Sequence))
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a sequence", relation.name());
        return holds(relation, wanted)
                || (kind == PrivilegeClass.COLUMN
                        && objects.catalog().childrenOf(AccessList.class, relation.oid()).stream()
                                .anyMatch(list -> list.parentColumn() != 0 && holds(list, wanted)));
    }

    private @Nullable Boolean onColumn() {
        RelationInfo relation = objects.relation(oid(TypeKind.REGCLASS)).orElse(null);
        Wanted wanted = wanted(PrivilegeClass.COLUMN.all());
        if (relation == null) return null;
        Object given = a.value(objectIndex + 1);
        PgAttributeRow column =
                PgAttributeRow.of(objects, relation)
                        .filter(each ->
                                given.equals(each.name()) || given.equals((long) each.number()))
                        .findFirst()
                        .orElse(null);
        if (column != null)
            return holds(relation, wanted)
                    || holds(
                            AccessList.of(objects.catalog(), relation.oid(), column.number()),
                            wanted);
        if (given instanceof Long number
                ? number < 0 && number >= -6
                : given.toString().matches("ctid|tableoid|[xc]m(in|ax)"))
            return holds(relation, wanted);
        if (given instanceof String name)
            throw SqlErrors.of(
                    SqlState.UNDEFINED_COLUMN,
                    "column \"%s\" of relation \"%s\" does not exist",
                    name,
                    relation.name());
        return null;
    }

    private boolean holds(RelationInfo relation, Wanted wanted) {
        if (relation instanceof RelationInfo.Defined defined)
            return holds(defined.definition(), wanted);
        if (relation instanceof RelationInfo.Index index)
            return rights.owns(index.table().definition());
        return holdsOnBuiltIn(
                relation.name().matches("pg_(authid|shadow)") ? 0 : SqlPrivilege.SELECT.bit(),
                wanted);
    }

    private boolean holds(CatalogEntry entry, Wanted wanted) {
        return (wanted.privileges() != 0 && rights.hasAny(entry, wanted.privileges()))
                || Securable.of(objects.catalog(), entry)
                        .filter(object -> (rights.options(object) & wanted.options()) != 0)
                        .isPresent();
    }

    private boolean holds(AccessList column, Wanted wanted) {
        List<AclItem> items = Objects.requireNonNullElse(column.items(), List.of());
        return ((Acls.privileges(items, rights.who().inherited()) & wanted.privileges())
                        | (Acls.options(items, rights.who().inherited()) & wanted.options()))
                != 0;
    }

    private boolean holdsOnBuiltIn(int ofPublic, Wanted wanted) {
        return rights.who().isSuperuser() || (wanted.privileges() & ofPublic) != 0;
    }

    private @Nullable Boolean onObject(TypeKind reference, PrivilegeClass kind) {
        long oid = oid(reference);
        Wanted wanted = wanted(kind.all());
        if (ObjectNames.findName(objects, reference, oid).isEmpty()) return null;
        return objects.catalog()
                .entry((int) oid)
                .or(() ->
                        FunctionInfo.entry(objects, oid)
                                .filter(_ -> kind == PrivilegeClass.FUNCTION))
                .map(entry -> holds(entry, wanted))
                .orElse(holdsOnBuiltIn(SqlPrivilege.bits("UX"), wanted));
    }

    private @Nullable Boolean onType() {
        Wanted wanted = wanted(PrivilegeClass.TYPE.all());
        int oid =
                (int)
                        (a.value(objectIndex) instanceof String name
                                ? (long) TextFormat.parse(SqlType.REGTYPE, name, a.context())
                                : a.int8(objectIndex));
        if (TextFormat.format(SqlType.REGTYPE, Integer.toUnsignedLong(oid), a.context())
                .matches("-|\\d+")) return null;
        return objects.catalog().objects().stream()
                .filter(type -> type.oid() == oid || type.partOids().contains(oid))
                .findFirst()
                .map(type -> holds((CatalogEntry) type, wanted))
                .orElse(holdsOnBuiltIn(SqlPrivilege.USAGE.bit(), wanted));
    }

    private @Nullable Boolean onDatabase() {
        Object given = a.value(objectIndex);
        String name =
                objects.session().databases().stream()
                        .filter(each ->
                                given.equals(each)
                                        || given.equals((long) ServerTables.databaseOid(each)))
                        .findFirst()
                        .orElse(null);
        if (name == null && given instanceof String)
            throw ObjectNames.missing(SqlState.INVALID_CATALOG_NAME, "database", given);
        Wanted wanted = wanted(PrivilegeClass.DATABASE.all());
        if (name == null) return null;
        if (rights.who().isSuperuser()) return true;
        Securable database = objects.session().access().databaseAtHand(name);
        return SqlPrivilege.in(wanted.privileges()).stream()
                        .anyMatch(each -> rights.hasOnDatabase(database, each))
                || (rights.options(database) & wanted.options()) != 0;
    }

    private Boolean onLanguage() {
        if (a.value(objectIndex) instanceof String name
                && !List.of("internal", "c", "sql", "plpgsql").contains(name))
            throw ObjectNames.missing(SqlState.UNDEFINED_OBJECT, "language", name);
        return holdsOnBuiltIn(SqlPrivilege.USAGE.bit(), wanted(SqlPrivilege.USAGE.bit()));
    }

    private Boolean onTablespace() {
        if (a.value(objectIndex) instanceof String name
                && !List.of("pg_default", "pg_global").contains(name))
            throw ObjectNames.missing(SqlState.UNDEFINED_OBJECT, "tablespace", name);
        return holdsOnBuiltIn(0, wanted(SqlPrivilege.CREATE.bit()));
    }

    /// No privilege on a setting can be granted.
    private boolean onParameter() {
        for (String word : words())
            if (!word.matches("(?i)(set|alter system)( with grant option)?"))
                throw unrecognized(word);
        return rights.who().isSuperuser();
    }

    /// For a kind of object that cannot be created.
    private @Nullable Boolean onNothing(String noun) {
        if (a.value(objectIndex) instanceof String name)
            throw ObjectNames.missing(SqlState.UNDEFINED_OBJECT, noun, name);
        return null;
    }

    private boolean hasRole() {
        SessionAccess access = objects.session().access();
        String role =
                a.value(objectIndex) instanceof String name
                        ? access.resolve(RoleName.of(name))
                        : role(objects, a.value(objectIndex));
        RoleGraph graph = access.roles().graph();
        boolean holds = false;
        for (String word : words())
            holds |=
                    switch (word.toLowerCase(Locale.ROOT)) {
                        case "usage" -> rights.actsAs(role);
                        case "member" ->
                                graph.isMember(rights.who().role(), role) || rights.actsAs(role);
                        case "usage with admin option",
                                "usage with grant option",
                                "member with admin option",
                                "member with grant option" ->
                                graph.isAdmin(rights.who().role(), role);
                        default -> throw unrecognized(word);
                    };
        return holds && (!role.equals(AclItem.PUBLIC) || rights.who().isSuperuser());
    }

    private long oid(TypeKind kind) {
        return a.value(objectIndex) instanceof String name
                ? ObjectNames.oid(
                        objects.session(),
                        kind,
                        kind == TypeKind.REGNAMESPACE ? Identifiers.quote(name) : name)
                : a.int8(objectIndex);
    }

    private Wanted wanted(int allowed) {
        int privileges = 0;
        int options = 0;
        for (String word : words()) {
            String plain = word.replaceFirst("(?i) with grant option$", "");
            if (plain.equalsIgnoreCase("rule") && allowed == PrivilegeClass.TABLE.all()) continue;
            int bit =
                    SqlPrivilege.named(plain)
                            .map(SqlPrivilege::bit)
                            .filter(found -> (found & allowed) != 0)
                            .orElseThrow(() -> unrecognized(word));
            if (plain.equals(word)) privileges |= bit;
            else options |= bit;
        }
        return new Wanted(privileges, options);
    }

    private List<String> words() {
        return Stream.of(a.text(a.count() - 1).split(",", -1)).map(String::strip).toList();
    }

    static SqlException unrecognized(String word) {
        return new SqlException(
                SqlState.INVALID_PARAMETER_VALUE, "unrecognized privilege type: \"" + word + '"');
    }
}
