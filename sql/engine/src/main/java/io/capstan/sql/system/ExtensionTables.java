package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TEXT;

import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.Extension;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.schema.SchemaDefinition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The tables of `pg_catalog` about extensions.
final class ExtensionTables {
    private static final InstalledExtension PLPGSQL =
            new InstalledExtension(
                    13_560,
                    Oids.PG_CATALOG,
                    Extension.PLPGSQL.sqlName(),
                    Extension.PLPGSQL.version());

    private ExtensionTables() {}

    static List<SystemTable<?>> all() {
        return List.of(pgExtension(), pgAvailableExtensions(), pgAvailableExtensionVersions());
    }

    static void register(FunctionRegistry registry) {
        registry.setReturning(
                "pg_available_extensions() (name name, default_version text, comment text)",
                a ->
                        Stream.of(Extension.values())
                                .map(each ->
                                        a.record(each.sqlName(), each.version(), each.comment()))
                                .iterator());
        registry.setReturning(
                "pg_available_extension_versions() (name name, version text, superuser bool, trusted bool, relocatable bool, schema name, requires name[], comment text)",
                a ->
                        Stream.of(Extension.values())
                                .map(each ->
                                        a.record(
                                                each.sqlName(),
                                                each.version(),
                                                true,
                                                true,
                                                each != Extension.PLPGSQL,
                                                fixedSchema(each),
                                                null,
                                                each.comment()))
                                .iterator());
    }

    private static @Nullable String fixedSchema(Extension extension) {
        return extension == Extension.PLPGSQL ? CatalogObjects.PG_CATALOG.name() : null;
    }

    /// The comments that a new database of PostgreSQL has. `pg_dump` would record their absence.
    static Stream<AddedRows.Row> initialComments(CatalogObjects objects) {
        int schema = SchemaDefinition.PUBLIC.oid();
        boolean isInitial =
                objects.catalog().entry(schema).isPresent()
                        && objects.catalog().commentsOn(schema).isEmpty();
        return Stream.concat(
                Stream.of(
                        comment(
                                PLPGSQL.oid(),
                                PLPGSQL.kind().systemTableOid(),
                                Extension.PLPGSQL.comment())),
                isInitial
                        ? Stream.of(comment(schema, Oids.PG_NAMESPACE, "standard public schema"))
                        : Stream.empty());
    }

    static Optional<String> initialComment(CatalogObjects objects, long oid) {
        return initialComments(objects)
                .filter(row -> Objects.equals(row.values.get("objoid"), (int) oid))
                .findFirst()
                .map(row -> String.valueOf(row.values.get("description")));
    }

    private static AddedRows.Row comment(int oid, int systemTable, String text) {
        return new AddedRows.Row()
                .with("objoid", oid)
                .with("classoid", systemTable)
                .with("objsubid", 0)
                .with("description", text);
    }

    private static Stream<InstalledExtension> installed(CatalogObjects objects) {
        return Stream.concat(
                Stream.of(PLPGSQL), objects.catalog().objects(InstalledExtension.class).stream());
    }

    private static boolean isInstalled(CatalogObjects objects, Extension extension) {
        return installed(objects).anyMatch(found -> found.name().equals(extension.sqlName()));
    }

    private static SystemTable<?> pgExtension() {
        return inPgCatalog("pg_extension", 3079, ExtensionTables::installed)
                .column("oid", OID, InstalledExtension::oid)
                .column("extname", NAME, InstalledExtension::name)
                .constant("extowner", OID, Oids.OWNER)
                .column("extnamespace", OID, InstalledExtension::schemaOid)
                .column("extrelocatable", BOOL, row -> !row.equals(PLPGSQL))
                .column("extversion", TEXT, InstalledExtension::version)
                .nulls(OID.array(), "extconfig")
                .nulls(TEXT.array(), "extcondition")
                .build();
    }

    private static SystemTable<?> pgAvailableExtensions() {
        return inPgCatalog("pg_available_extensions", 12_081, _ -> Stream.of(Extension.values()))
                .column("name", NAME, Extension::sqlName)
                .column("default_version", TEXT, Extension::version)
                .lookup(
                        "installed_version",
                        TEXT,
                        (objects, row) -> isInstalled(objects, row) ? row.version() : null)
                .column("comment", TEXT, Extension::comment)
                .build();
    }

    private static SystemTable<?> pgAvailableExtensionVersions() {
        return inPgCatalog(
                        "pg_available_extension_versions",
                        12_085,
                        _ -> Stream.of(Extension.values()))
                .column("name", NAME, Extension::sqlName)
                .column("version", TEXT, Extension::version)
                .lookup("installed", BOOL, ExtensionTables::isInstalled)
                .flags(true, "superuser", "trusted")
                .column("relocatable", BOOL, row -> row != Extension.PLPGSQL)
                .column("schema", NAME, ExtensionTables::fixedSchema)
                .nulls(NAME.array(), "requires")
                .column("comment", TEXT, Extension::comment)
                .build();
    }
}
