package io.capstan.sql.table;

import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.inverted.OperatorClasses;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/// Lists the objects that the parts of tables and views use, from the bindings of their texts.
public final class ObjectUses {
    private final CatalogNamespace names;
    private final Set<ObjectUse> found = new LinkedHashSet<>();

    private ObjectUses(CatalogNamespace names) {
        this.names = names;
    }

    public static List<ObjectUse> in(CatalogNamespace names) {
        return in(names, names.catalog().relations());
    }

    private static List<ObjectUse> in(CatalogNamespace names, List<RelationDefinition> users) {
        var uses = new ObjectUses(names);
        for (RelationDefinition relation : users) {
            if (relation instanceof TableDefinition table) uses.addTypesAndClasses(table);
            uses.addTexts(relation, names.catalog().hasObjects());
        }
        return List.copyOf(uses.found);
    }

    /// At least the uses of this relation in literals. It binds few texts that lack recorded
    /// bindings.
    public static List<ObjectUse> ofLiterals(CatalogNamespace names, int relationOid) {
        var uses = new ObjectUses(names);
        names.catalog()
                .usersOf(RelationDefinition.class, relationOid)
                .forEach(relation -> uses.addTexts(relation, false));
        return List.copyOf(uses.found);
    }

    /// All uses by these relations, also of the columns, relations and primary keys that views
    /// need.
    public static List<ObjectUse> withRelations(CatalogNamespace names, List<Integer> userOids) {
        var uses = new ObjectUses(names);
        for (int oid : userOids) names.catalog().storedQuery(oid).ifPresent(uses::addRelations);
        uses.found.addAll(in(names, names.catalog().among(RelationDefinition.class, userOids)));
        return List.copyOf(uses.found);
    }

    private void addRelations(ViewDefinition definition) {
        if (!(names.relation(definition) instanceof View view)) return;
        StatementBinder binder = StatementBinder.forDefinitions(names.forView(view));
        var _ = binds(() -> binder.viewQuery(view));
        for (ViewDefinition.Dependency read : definition.dependencies()) {
            int before = found.size();
            if (names.catalog().entry(read.oid()).orElse(null) instanceof TableDefinition table) {
                for (TableColumn column : table.columns())
                    if (binder.readsColumn(table.oid(), table.position(column.number())))
                        found.add(
                                new ObjectUse(
                                        view.oid(),
                                        ObjectUse.Part.VIEW,
                                        view.oid(),
                                        table.oid(),
                                        column.number()));
                table.primaryKey()
                        .filter(key -> groupsBy(definition, table, key))
                        .ifPresent(key ->
                                add(
                                        definition,
                                        ObjectUse.Part.VIEW,
                                        view.oid(),
                                        List.of(key.constraintOid())));
            }
            if (found.size() == before)
                add(definition, ObjectUse.Part.VIEW, view.oid(), List.of(read.oid()));
        }
    }

    /// Whether the view shows columns that only this key makes unique within its groups.
    private boolean groupsBy(
            ViewDefinition definition, TableDefinition table, IndexDefinition key) {
        if (!definition.sql().toLowerCase(Locale.ROOT).contains("group")) return false;
        CatalogNamespace withoutKey = names.with(names.catalog().with(table.without(key.oid())));
        return withoutKey.relation(definition) instanceof View view
                && !binds(() ->
                        StatementBinder.forDefinitions(withoutKey.forView(view)).viewQuery(view));
    }

    /// The oids of the objects that one view uses.
    public static List<Integer> ofView(CatalogNamespace names, ViewDefinition view) {
        return TextMeaning.objectsOf(StoredText.queryOf(view, names.catalog()), names);
    }

    private void addTypesAndClasses(TableDefinition table) {
        for (TableColumn column : table.columns())
            add(
                    table,
                    ObjectUse.Part.COLUMN,
                    column.number(),
                    SchemaObject.Dependency.onAll(column.type())
                            .map(SchemaObject.Dependency::oid)
                            .toList());
        for (IndexDefinition index : table.indexes())
            for (IndexDefinition.Part part : index.parts())
                OperatorClasses.extensionOf(part.operatorClass(), names.catalog())
                        .ifPresent(extension ->
                                add(
                                        table,
                                        ObjectUse.Part.INDEX,
                                        index.oid(),
                                        List.of(extension.oid())));
    }

    private void addTexts(RelationDefinition relation, boolean bindsAll) {
        for (StoredText text : StoredText.in(relation, names.catalog()))
            if (bindsAll
                    || text.bindings().areRecorded()
                    || text.sql().contains("regclass")
                    || text.sql().contains("val("))
                add(
                        relation,
                        ObjectUse.Part.of(text),
                        text.id(),
                        TextMeaning.objectsOf(text, names));
    }

    private static boolean binds(Supplier<Object> binding) {
        try {
            var _ = binding.get();
            return true;
        } catch (SqlException error) {
            if (error.state() == SqlState.QUERY_CANCELED) throw error;
            return false;
        }
    }

    private void add(
            RelationDefinition relation, ObjectUse.Part part, int id, List<Integer> usedOids) {
        for (int oid : usedOids) {
            if (oid >= SqlCatalog.FIRST_USER_OID)
                found.add(new ObjectUse(relation.oid(), part, id, oid, 0));
        }
    }
}
