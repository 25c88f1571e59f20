package io.capstan.sql.table;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.inverted.OperatorClasses;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StatisticsObject;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/// Finds the types and routines that tables and views use. Their expressions are stored as text, so
/// it binds them again; nothing is stored that a schema change could leave out of date.
public final class ObjectUses {
    private final CatalogNamespace names;
    private final Set<ObjectUse> found = new LinkedHashSet<>();

    private ObjectUses(CatalogNamespace names) {
        this.names = names;
    }

    public static List<ObjectUse> in(CatalogNamespace names) {
        var uses = new ObjectUses(names);
        boolean anyObject =
                names.catalog().objects().stream().anyMatch(object -> object.schemaOid() != 0);
        for (TableDefinition table : names.catalog().tables()) {
            for (TableColumn column : table.columns())
                uses.add(
                        table,
                        ObjectUse.Part.COLUMN,
                        column.number(),
                        SchemaObject.Dependency.onAll(column.type())
                                .map(SchemaObject.Dependency::oid)
                                .toList());
            if (anyObject) uses.addExpressions(table);
        }
        if (anyObject) names.catalog().storedQueries().forEach(uses::addQuery);
        return List.copyOf(uses.found);
    }

    /// The same, and the columns, relations and primary keys that views need.
    public static List<ObjectUse> withRelations(CatalogNamespace names) {
        var uses = new ObjectUses(names);
        names.catalog().storedQueries().forEach(uses::addRelations);
        uses.found.addAll(in(names));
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
        var uses = new ObjectUses(names);
        uses.addQuery(view);
        return uses.found.stream().map(ObjectUse::usedOid).toList();
    }

    /// The oids of the objects that the expressions of a statistics object use.
    public static List<Integer> ofStatistics(CatalogNamespace names, StatisticsObject statistics) {
        TableDefinition table = names.catalog().table(statistics.tableOid());
        return statistics.expressions().stream()
                .flatMap(expression -> new ObjectUses(names).usedBy(table, expression).stream())
                .toList();
    }

    private void addExpressions(TableDefinition table) {
        for (TableColumn column : table.columns()) {
            if (column.defaultValue() instanceof ColumnDefault.Value value
                    && value.sequenceOid() == 0)
                add(
                        table,
                        ObjectUse.Part.DEFAULT,
                        column.number(),
                        usedBy(table, value.expression()));
            if (column.defaultValue() instanceof ColumnDefault.Generated generated)
                add(
                        table,
                        ObjectUse.Part.COLUMN,
                        column.number(),
                        usedBy(table, generated.expression()));
        }
        for (CheckConstraint check : table.checks())
            add(table, ObjectUse.Part.CHECK, check.oid(), usedBy(table, check.condition()));
        for (IndexDefinition index : table.indexes()) {
            for (IndexDefinition.Part part : index.parts())
                OperatorClasses.extensionOf(part.operatorClass(), names.catalog())
                        .ifPresent(extension ->
                                add(
                                        table,
                                        ObjectUse.Part.INDEX,
                                        index.oid(),
                                        List.of(extension.oid())));
            var _ =
                    index.mapExpressions(expression -> {
                        add(table, ObjectUse.Part.INDEX, index.oid(), usedBy(table, expression));
                        return expression;
                    });
        }
    }

    private void addQuery(ViewDefinition definition) {
        if (!(names.relation(definition) instanceof View view)) return;
        StatementBinder binder = StatementBinder.forDefinitions(names.forView(view));
        add(
                definition,
                ObjectUse.Part.VIEW,
                view.oid(),
                usedBy(binder, () -> binder.viewQuery(view)));
    }

    private List<Integer> usedBy(TableDefinition table, StoredExpression expression) {
        StatementBinder binder = StatementBinder.forDefinitions(names);
        return usedBy(
                binder,
                () ->
                        binder.scope(table.name(), names.relation(table).columns())
                                .forStoredText()
                                .value(Parser.parseExpression(expression.sql()), Clause.CHECK));
    }

    /// A definition that no longer binds must not keep others from being dropped.
    private static List<Integer> usedBy(StatementBinder binder, Supplier<Object> binding) {
        var _ = binds(binding);
        return binder.usedObjects();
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
