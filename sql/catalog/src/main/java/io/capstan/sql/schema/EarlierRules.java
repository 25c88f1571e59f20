package io.capstan.sql.schema;

import java.util.List;
import java.util.stream.Stream;

/// Where the rules of releases before 0.5 still apply instead of PostgreSQL's.
///
/// What is created from cluster version 15 on gets a mark, and all else is old. So neither an
/// upgrade nor the restore of an older backup has a step that could be missed or interrupted.
public final class EarlierRules {
    /// The setting of a database that keeps the meaning of its set-up scripts.
    public static final String SETTING = "capstan.earlier_rules";

    /// Of the entry that holds the setting. No built-in object has it.
    private static final int OID = 99;

    private static final ObjectComment OFF = setting(false);

    private EarlierRules() {}

    public static ObjectComment setting(boolean isOn) {
        return ObjectProperty.EARLIER_RULES.entry(OID, 0, List.of(isOn ? "on" : "off"));
    }

    public static boolean areOn(SqlCatalog catalog) {
        return catalog.entry(OID)
                .map(entry -> !entry.equals(OFF))
                .orElseGet(() -> hasContent(catalog));
    }

    /// For a catalog that may be the edited one of its database's first transaction, at cluster
    /// version 15.
    public static boolean areOnOnceCommitted(SqlCatalog catalog) {
        return (catalog.version() != 0 || hasSetting(catalog)) && areOn(catalog);
    }

    public static boolean hasSetting(SqlCatalog catalog) {
        return catalog.entry(OID).isPresent();
    }

    private static boolean hasContent(SqlCatalog catalog) {
        return catalog.hasObjects() || catalog.hasRelations() || catalog.schemas().size() > 1;
    }

    /// The entry which says that an object is younger than the built-in one of its name.
    public static ObjectComment markAsNew(int oid, int objectOid) {
        return ObjectProperty.EARLIER_RULES.entry(oid, objectOid, List.of("off"));
    }

    /// Whether the object comes before one of the `LaterBuiltIns` with its name.
    public static boolean hidesBuiltIn(SqlCatalog catalog, int objectOid) {
        return ObjectProperty.EARLIER_RULES.of(catalog, objectOid).isEmpty();
    }

    /// The same for the relation or type of this name; also true if the schema has none.
    static boolean hidesBuiltIn(SqlCatalog catalog, String schema, String name) {
        int schemaOid = catalog.schema(schema).map(SchemaDefinition::oid).orElse(0);
        return Stream.of(name, name.replaceFirst("^_", ""))
                .flatMap(each ->
                        Stream.<CatalogEntry>concat(
                                catalog.relation(schemaOid, each).stream(),
                                catalog.named(TypeDefinition.class, schemaOid, each).stream()))
                .allMatch(entry -> hidesBuiltIn(catalog, entry.oid()));
    }
}
