package io.capstan.sql.ddl;

import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.ExplicitViewText;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.With;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.ObjectUses;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// CREATE VIEW, and the search for the views that a change would break.
record Views(SchemaEdit edit) {
    void create(Ddl.CreateView create) {
        With with = create.query().with();
        if (with != null
                && with.tables().stream().anyMatch(table -> table.statement() instanceof Dml))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "views must not contain data-modifying statements in WITH");
        StatementBinder binder =
                StatementBinder.forDefinitions(edit.context().names()).withoutPolicies();
        QueryPlan query = binder.query(create.query());
        edit.access().requireReachable(binder.namedRoutines());
        edit.access()
                .requireReachable(binder.namedRelations().stream().map(Relation::oid).toList());
        if (binder.readsThePast()) throw SqlException.unsupported("AS OF SYSTEM TIME in a view");
        List<ViewDefinition.Dependency> dependencies =
                dependencies(
                        Stream.concat(binder.namedRelations().stream(), ofRowTypes(binder))
                                .toList());
        if (create.columns().size() > query.columns().size())
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "CREATE VIEW specifies more column names than columns");
        int schemaOid = TemporaryEdits.schemaForView(edit, create.name(), dependencies);
        String name = create.name().name();
        RelationDefinition old =
                create.orReplace() ? edit.catalog().relation(schemaOid, name).orElse(null) : null;
        var view =
                new ViewDefinition(
                        old == null ? edit.newId() : old.oid(),
                        schemaOid,
                        name,
                        NewColumns.ofView(query, create.columns(), edit.allowsNewFormats()),
                        binder.typeUses().names().isEmpty()
                                        && binder.typeUses().collations().isEmpty()
                                        && binder.typeUses().times().isEmpty()
                                ? create.queryText()
                                : TypeMentions.qualified(edit, create.queryText()),
                        dependencies);
        if (old == null) edit.claimName(schemaOid, name, false);
        else if (old instanceof ViewDefinition replaced) {
            requireCompatible(replaced, view, binder.finish());
            // The old columns keep their defaults.
            for (TableColumn column : replaced.columns()) view = view.with(column);
        } else throw SchemaEdit.wrongKind(create.name(), Ddl.ObjectKind.VIEW);
        edit.put(view);
        new NewTexts(edit).bindView(view.oid(), binder.usedObjects());
        new ViewOptionChanges(edit, view).replace(create.options());
    }

    /// The relations whose row types the query names.
    private Stream<Relation> ofRowTypes(StatementBinder binder) {
        return binder.typeUses().names().stream()
                .flatMap(named ->
                        edit
                                .catalog()
                                .object(RelationDefinition.class, named.type().relationOid())
                                .stream())
                .map(edit.context().names()::relation);
    }

    /// Of relations with the same name, the one in the search path comes first: an unqualified name
    /// in the query means that one.
    List<ViewDefinition.Dependency> dependencies(List<Relation> named) {
        return named.stream()
                .filter(relation -> edit.catalog().entry(relation.oid()).isPresent())
                .sorted(Comparator.comparing(relation -> !isInSearchPath(relation)))
                .map(relation ->
                        new ViewDefinition.Dependency(
                                relation.oid(),
                                relation.columns().stream()
                                        .mapToInt(Column::number)
                                        .max()
                                        .orElse(0)))
                .distinct()
                .toList();
    }

    private boolean isInSearchPath(Relation relation) {
        return edit.context()
                .names()
                .relation(null, relation.name())
                .filter(found -> found.oid() == relation.oid())
                .isPresent();
    }

    private static void requireCompatible(
            ViewDefinition old, ViewDefinition view, BoundStatement query) {
        if (query.relations().stream().anyMatch(read -> read.oid() == view.oid()))
            throw SqlErrors.of(
                    SqlState.INVALID_OBJECT_DEFINITION,
                    "view \"%s\" cannot read itself",
                    view.name());
        if (view.columns().size() < old.columns().size())
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION, "cannot drop columns from view");
        for (int i = 0; i < old.columns().size(); i++) {
            TableColumn was = old.columns().get(i);
            TableColumn now = view.columns().get(i);
            if (!was.name().equals(now.name()))
                throw SqlErrors.of(
                        SqlState.INVALID_TABLE_DEFINITION,
                        "cannot change name of view column \"%s\" to \"%s\"",
                        was.name(),
                        now.name());
            if (!was.type().equals(now.type())
                    && !(was.type().userType() == null
                            && now.type().relationOid() != 0
                            && now.type().is(was.type())))
                throw SqlErrors.of(
                        SqlState.INVALID_TABLE_DEFINITION,
                        "cannot change data type of view column \"%s\" from %s to %s",
                        was.name(),
                        was.type().format(),
                        now.type().format());
        }
    }

    List<ViewDefinition> reading(int relationOid) {
        return edit.catalog().storedQueries().stream()
                .filter(view -> view.reads(relationOid))
                .toList();
    }

    List<ViewDefinition> using(TableDefinition table, TableColumn column) {
        return edit.catalog().storedQueries().stream()
                .filter(view -> view.reads(table.oid()) || callsRoutineReturning(view, table))
                .filter(view -> readsColumn(view, table, column))
                .toList();
    }

    private boolean callsRoutineReturning(ViewDefinition view, TableDefinition table) {
        return edit.catalog().objects(RoutineDefinition.class).stream()
                .filter(routine -> routine.result().asType().relationOid() == table.oid())
                .anyMatch(routine ->
                        ObjectUses.ofView(edit.context().names(), view).contains(routine.oid()));
    }

    /// A view that names an object which the statement has dropped no longer binds, and goes
    /// anyway.
    private boolean readsColumn(ViewDefinition view, TableDefinition table, TableColumn column) {
        try {
            return bind(view).readsColumn(table.oid(), table.position(column.number()));
        } catch (SqlException error) {
            edit.context().functions().checkInterrupt();
            if (error.state() == SqlState.UNDEFINED_OBJECT
                    || error.state() == SqlState.UNDEFINED_FUNCTION
                    || error.state() == SqlState.UNDEFINED_TABLE
                    || !view.reads(table.oid())) return false;
            throw error;
        }
    }

    private StatementBinder bind(ViewDefinition definition) {
        CatalogNamespace names = edit.context().names();
        var view = (View) names.relation(definition);
        StatementBinder binder = StatementBinder.forDefinitions(names.forView(view));
        var _ = binder.viewQuery(view);
        return binder;
    }

    /// The views that are valid only with the table's present definition, as one that groups by its
    /// primary key.
    List<ViewDefinition> brokenBy(TableDefinition changed) {
        CatalogNamespace after = edit.context().names().with(edit.catalog().with(changed));
        return reading(changed.oid()).stream().filter(view -> !isValid(view, after)).toList();
    }

    static boolean isValid(ViewDefinition definition, CatalogNamespace names) {
        View view = names.view(definition);
        return ExplicitViewText.fits(view, definition.sql(), names.forView(view));
    }
}
