package io.capstan.sql.system;

import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.CollationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.SqlType;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Anything with a row in `pg_collation`.
record CollationInfo(SchemaDefinition schema, CollationDefinition definition)
        implements SchemaMember {
    private static final int ANY_ENCODING = -1;
    private static final int UTF8 = 6;

    static SystemTable<?> pgCollation() {
        return SystemTable.inPgCatalog("pg_collation", 3456, CollationInfo::all)
                .column("oid", SqlType.OID, row -> row.definition.oid())
                .column("collname", SqlType.NAME, CollationInfo::name)
                .column("collnamespace", SqlType.OID, row -> row.schema.oid())
                .constant("collowner", SqlType.OID, Oids.OWNER)
                .column("collprovider", SqlType.CHAR, row -> row.definition.provider())
                .column(
                        "collisdeterministic",
                        SqlType.BOOL,
                        row -> row.definition.isDeterministic())
                .column(
                        "collencoding",
                        SqlType.INT4,
                        row ->
                                row.isOf('c') && row.definition.oid() > Oids.POSIX_COLLATION
                                        ? UTF8
                                        : ANY_ENCODING)
                .column(
                        "collcollate",
                        SqlType.TEXT,
                        row -> row.isOf('c') ? row.definition.locale() : null)
                .column(
                        "collctype",
                        SqlType.TEXT,
                        row -> row.isOf('c') ? row.definition.characterLocale() : null)
                .column(
                        "colliculocale",
                        SqlType.TEXT,
                        row -> row.isOf('i') ? row.definition.locale() : null)
                .nulls(SqlType.TEXT, "collversion")
                .build();
    }

    static SystemTable<?> standardView() {
        return SystemTable.inInformationSchema("collations", 13_026, CollationInfo::all)
                .fullName("collation", row -> row)
                .constant("pad_attribute", SqlType.VARCHAR, "NO PAD")
                .build();
    }

    static void register(FunctionRegistry registry) {
        registry.acceptingNulls().scalar("pg_collation_for(any) text", CollationInfo::collationFor);
        registry.scalar(
                "pg_collation_is_visible(oid) bool",
                a -> {
                    CatalogObjects objects = CatalogObjects.of(a.context());
                    return find(objects, a.int8(0))
                            .map(found -> found.isVisible(objects))
                            .orElse(null);
                });
    }

    static Optional<CollationInfo> find(CatalogObjects objects, long oid) {
        return objects.catalog()
                .object(CollationDefinition.class, (int) oid)
                .map(found -> of(objects, found))
                .or(() -> BuiltInCollation.find(each -> each.oid() == oid).map(CollationInfo::of));
    }

    /// Empty for the default.
    static Optional<CollationInfo> of(CatalogObjects objects, SqlType type) {
        return Optional.ofNullable(type.collation())
                .filter(collation -> !collation.isDefault())
                .flatMap(collation -> find(objects, collation.oid()));
    }

    @Override
    public String name() {
        return definition.name();
    }

    String shortName(CatalogObjects objects) {
        return isVisible(objects) ? Identifiers.quote(name()) : qualifiedName();
    }

    private boolean isVisible(CatalogObjects objects) {
        return objects.session().searchPath().contains(schema.name());
    }

    private boolean isOf(char provider) {
        return definition.provider() == provider;
    }

    private static @Nullable String collationFor(Arguments a) {
        SqlType type = a.type(0);
        if (type.isUnknown()) return null;
        if (!type.isCollatable()) throw TypeResolver.notCollatable(type);
        CatalogObjects objects = CatalogObjects.of(a.context());
        return find(objects, TypeProperties.collation(type))
                .map(found -> found.shortName(objects))
                .orElse(null);
    }

    private static Stream<CollationInfo> all(CatalogObjects objects) {
        Set<Integer> listed = objects.listedOids();
        if (listed != null)
            return listed.stream()
                    .filter(oid -> oid != 0)
                    .flatMap(oid -> find(objects, oid).stream());
        return Stream.concat(
                BuiltInCollation.all().map(CollationInfo::of),
                objects.catalog().objects(CollationDefinition.class).stream()
                        .map(each -> of(objects, each)));
    }

    private static CollationInfo of(CatalogObjects objects, CollationDefinition definition) {
        return new CollationInfo(objects.catalog().schema(definition.schemaOid()), definition);
    }

    private static CollationInfo of(BuiltInCollation builtIn) {
        return new CollationInfo(
                CatalogObjects.PG_CATALOG,
                new CollationDefinition(
                        builtIn.oid(),
                        Oids.PG_CATALOG,
                        builtIn.name(),
                        builtIn.provider(),
                        builtIn.locale(),
                        builtIn.locale(),
                        true));
    }
}
