package io.capstan.sql.system;

import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.search.SearchObjects;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Converts between oids and names for `regconfig` and `regdictionary`. A built-in name needs no
/// catalog, and no schema of the search path can hide it.
public final class SearchNames {
    private SearchNames() {}

    public static boolean serves(TypeKind kind) {
        return kind == TypeKind.REGCONFIG || kind == TypeKind.REGDICTIONARY;
    }

    static String name(SystemSession session, TypeKind kind, long oid) {
        for (SchemaObject builtIn : SearchObjects.builtIns(kind)) {
            if (builtIn.oid() == oid) return builtIn.name();
        }
        SqlCatalog catalog = session.catalog();
        SchemaObject object =
                SearchObjects.defined(catalog, kind)
                        .filter(candidate -> candidate.oid() == oid)
                        .findFirst()
                        .orElse(null);
        if (object == null) return oid == 0 ? "-" : Long.toString(oid);
        return (isVisible(session, kind, object)
                        ? ""
                        : Identifiers.quote(schemaName(catalog, object)) + ".")
                + Identifiers.quote(object.name());
    }

    static long oid(SystemSession session, TypeKind kind, String text) {
        for (SchemaObject builtIn : SearchObjects.builtIns(kind)) {
            if (text.endsWith(builtIn.name())
                    && (text.equals(builtIn.name()) || text.equals("pg_catalog." + builtIn.name())))
                return builtIn.oid();
        }
        return require(
                        session.catalog(),
                        session.searchPath(),
                        kind,
                        Parser.parseQualifiedName(text))
                .oid();
    }

    public static SchemaObject require(
            SqlCatalog catalog, List<String> searchPath, TypeKind kind, QualifiedName name) {
        String schema = name.schema();
        if (schema != null
                && !schema.equals(CatalogObjects.PG_CATALOG.name())
                && catalog.schema(schema).isEmpty())
            throw ObjectNames.missing(SqlState.INVALID_SCHEMA_NAME, "schema", schema);
        String noun =
                kind == TypeKind.REGCONFIG ? "text search configuration" : "text search dictionary";
        return find(catalog, searchPath, kind, name)
                .orElseThrow(() -> ObjectNames.missing(SqlState.UNDEFINED_OBJECT, noun, name));
    }

    static boolean isVisible(SystemSession session, TypeKind kind, SchemaObject object) {
        return find(
                        session.catalog(),
                        session.searchPath(),
                        kind,
                        QualifiedName.of(object.name(), 0))
                .filter(found -> found.oid() == object.oid())
                .isPresent();
    }

    private static Optional<SchemaObject> find(
            SqlCatalog catalog, List<String> searchPath, TypeKind kind, QualifiedName name) {
        List<SchemaObject> named =
                all(catalog, kind).filter(object -> object.name().equals(name.name())).toList();
        Stream<String> schemas =
                name.schema() != null
                        ? Stream.of(name.schema())
                        : Stream.concat(
                                Stream.of(CatalogObjects.PG_CATALOG.name()), searchPath.stream());
        return schemas.flatMap(schema ->
                        named.stream().filter(object -> schemaName(catalog, object).equals(schema)))
                .findFirst();
    }

    static Stream<SchemaObject> all(SqlCatalog catalog, TypeKind kind) {
        return Stream.concat(
                SearchObjects.builtIns(kind).stream(), SearchObjects.defined(catalog, kind));
    }

    private static String schemaName(SqlCatalog catalog, SchemaObject object) {
        return (object.schemaOid() == Oids.PG_CATALOG
                        ? CatalogObjects.PG_CATALOG
                        : catalog.schema(object.schemaOid()))
                .name();
    }
}
