package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.CatalogTypes;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Finds the schemas, types, routines and other entries on which a definition relies, directly or
/// through the types of what it uses.
///
/// SQL without recorded bindings is not bound for this. A name in it that has no schema counts for
/// all schemas, which can only cause a wait.
final class UsedObjects {
    private final SqlCatalog catalog;
    private final Set<Integer> oids = new TreeSet<>();

    private UsedObjects(SqlCatalog catalog) {
        this.catalog = catalog;
    }

    static Set<Integer> of(CatalogEntry user, SqlCatalog catalog) {
        var used = new UsedObjects(catalog);
        used.add(user.oid());
        CatalogEdits.referencesOf(user, catalog).forEach(used::add);
        // Their functions and operator classes have no entries.
        catalog.objects(InstalledExtension.class).forEach(each -> used.add(each.oid()));
        List<String> unbound = new ArrayList<>();
        for (StoredText text : StoredText.in(user, catalog)) {
            text.bindings().objects().forEach(used::add);
            if (!text.bindings().areRecorded()) unbound.add(text.sql());
        }
        String sql = folded(String.join(" ; ", unbound));
        if (!sql.isEmpty())
            for (CatalogEntry entry : catalog.entries())
                if (used.isNamedIn(sql, entry)) used.add(entry.oid());
        return used.oids;
    }

    private void add(int oid) {
        if (!oids.add(oid)) return;
        CatalogEntry entry = catalog.entry(oid).orElse(null);
        if (entry == null)
            catalog.types()
                    .find(Integer.toUnsignedLong(oid))
                    .flatMap(catalog.types()::entryOf)
                    .ifPresent(element -> add(element.oid()));
        if (entry instanceof RelationDefinition relation) add(relation.schemaOid());
        if (entry instanceof SchemaObject object) {
            add(object.schemaOid());
            add(object.parentOid());
            object.dependencies().forEach(each -> add(each.oid()));
        }
        for (TableColumn column : CatalogTypes.columnsOf(entry))
            SchemaObject.Dependency.onAll(column.type()).forEach(each -> add(each.oid()));
    }

    private boolean isNamedIn(String sql, CatalogEntry entry) {
        return switch (entry) {
            case SchemaDefinition schema -> has(sql, 0, schema.name(), "\\s*\\.");
            case SequenceDefinition sequence ->
                    has(sql, sequence.schemaOid(), sequence.name(), "'");
            case RoutineDefinition routine ->
                    has(sql, routine.schemaOid(), routine.name(), "\\s*\\(");
            case OperatorDefinition operator -> sql.contains(operator.name());
            case SchemaObject object ->
                    object.schemaOid() != 0
                            && has(sql, object.schemaOid(), object.name(), "(?!\\w)");
            case RelationDefinition _, ObjectComment _ -> false;
        };
    }

    /// Whether the text has the name, with no other schema before it and with the pattern `next`
    /// after it. A leading underscore names an array type.
    private boolean has(String sql, int schemaOid, String name, String next) {
        if (!sql.contains(folded(name))) return false;
        String schema =
                catalog.object(SchemaDefinition.class, schemaOid)
                        .map(each -> folded(each.name()))
                        .orElse("");
        return Pattern.compile(
                        "(?:(?<![\\w.])|(?<!\\w)"
                                + Pattern.quote(schema)
                                + "\\s*\\.)_?"
                                + Pattern.quote(folded(name))
                                + next)
                .matcher(sql)
                .find();
    }

    private static String folded(String text) {
        return text.toLowerCase(Locale.ROOT).replace("\"", "").replace("''", "'");
    }
}
