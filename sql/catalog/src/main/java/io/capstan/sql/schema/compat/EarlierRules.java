package io.capstan.sql.schema.compat;

import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TypeDefinition;
import java.util.ArrayList;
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
    public static boolean hidesBuiltIn(SqlCatalog catalog, String schema, String name) {
        int schemaOid = catalog.schema(schema).map(SchemaDefinition::oid).orElse(0);
        return Stream.of(name, name.replaceFirst("^_", ""))
                .flatMap(each ->
                        Stream.<CatalogEntry>concat(
                                catalog.relation(schemaOid, each).stream(),
                                catalog.named(TypeDefinition.class, schemaOid, each).stream()))
                .allMatch(entry -> hidesBuiltIn(catalog, entry.oid()));
    }

    /// The search path for a name that earlier releases left to users. A temporary schema that
    /// comes after `pg_catalog` stays there: that is how a function keeps its caller's tables out.
    /// So does a schema whose object is younger than the built-in one.
    public static List<String> pathForLaterBuiltIn(
            String object, List<String> path, SqlCatalog catalog) {
        int system = path.indexOf("pg_catalog");
        List<String> first = new ArrayList<>();
        List<String> last = new ArrayList<>();
        for (int i = 0; i < path.size(); i++) {
            String name = path.get(i);
            boolean yields =
                    name.equals("pg_catalog")
                            || name.equals("information_schema")
                            || (i > system
                                    && (SchemaDefinition.namesTemporary(name)
                                            || !hidesBuiltIn(catalog, name, object)));
            (yields ? last : first).add(name);
        }
        first.addAll(last);
        return first;
    }
}
