package io.capstan.sql.ddl;

import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MaterializedQuery;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.MaterializedViewDdl;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TableContext;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/// Creates and refreshes materialized views, which are tables with a [MaterializedQuery].
///
/// A refresh fills new storage, as TRUNCATE followed by INSERT would. Readers keep the old rows
/// until it commits, so CONCURRENTLY only adds PostgreSQL's preconditions.
record MaterializedViews(SchemaEdit edit) {
    /// Returns the number of rows if the query ran.
    OptionalLong create(MaterializedViewDdl.Create create) {
        Ddl.CreateTableAs written = create.table();
        StatementBinder binder =
                StatementBinder.forDefinitions(edit.context().names()).withoutPolicies();
        List<ViewDefinition.Dependency> dependencies = dependencies(written.query(), binder);
        edit.access().requireReachable(binder.namedRoutines());
        edit.access()
                .requireReachable(binder.namedRelations().stream().map(Relation::oid).toList());
        int schemaOid = edit.schemaFor(written.name());
        String name = written.name().name();
        if (!edit.claimName(schemaOid, name, written.ifNotExists())) return OptionalLong.empty();
        OptionalLong rows = new TableCreation(edit).createFromQuery(written);
        var table = (TableDefinition) edit.catalog().relation(schemaOid, name).orElseThrow();
        edit.put(
                table.with(
                        table.traits()
                                .withQuery(
                                        new MaterializedQuery(
                                                TypeMentions.qualified(edit, create.queryText()),
                                                dependencies,
                                                written.withData()))));
        new NewTexts(edit).bindView(table.oid(), binder.usedObjects());
        return rows;
    }

    private List<ViewDefinition.Dependency> dependencies(Query query, StatementBinder binder) {
        if (query.with() != null
                && query.with().tables().stream()
                        .anyMatch(table -> table.statement() instanceof Dml))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "materialized views must not use data-modifying statements in WITH");

        var _ = binder.query(query);
        if (binder.readsThePast()) throw SqlException.unsupported("AS OF SYSTEM TIME in a view");
        List<ViewDefinition.Dependency> read =
                new Views(edit).dependencies(binder.namedRelations());
        if (read.stream().anyMatch(each -> SchemaDefinition.isTemporary(each.oid())))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "materialized views must not use temporary tables or views");
        return read;
    }

    void refresh(MaterializedViewDdl.Refresh refresh) {
        if (!(edit.relation(refresh.name(), false).orElseThrow() instanceof TableDefinition table))
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE,
                    "\"%s\" is not a table or materialized view",
                    refresh.name().name());
        ViewDefinition definition =
                MaterializedQuery.viewOf(table)
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.FEATURE_NOT_SUPPORTED,
                                        "\"%s\" is not a materialized view",
                                        table.name()));
        edit.access().requireOwner(table);
        if (refresh.concurrently()) {
            requireConcurrent(table, refresh);
            edit.change().keepReaders(table);
        }
        edit.put(
                MaterializedQuery.define(
                        edit.withNewStorage(table), definition, refresh.withData()));
        edit.markStorageCurrent();
        if (refresh.withData())
            edit.access().runAsOwnerOf(table.oid(), () -> fill(table, definition));
    }

    private void fill(TableDefinition table, ViewDefinition definition) {
        CatalogNamespace names = edit.context().names();
        var view = (View) names.relation(definition);
        StatementBinder binder =
                StatementBinder.forDefinitions(names.forView(view)).withPoliciesOf(names);
        QueryPlan query = binder.viewQuery(view);
        BoundStatement bound = binder.finish();
        edit.context().transaction().readTables().lock(TableContext.onlyRead(bound.needs()));
        edit.context().useRows(bound.relations());
        new TableCreation(edit)
                .fill(
                        edit.table(table.oid()),
                        query.open(bound.start(edit.context(), new Object[0])));
    }

    private void requireConcurrent(TableDefinition table, MaterializedViewDdl.Refresh refresh) {
        if (!isPopulated(table))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "CONCURRENTLY cannot be used when the materialized view is not populated");
        if (!refresh.withData())
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "CONCURRENTLY and WITH NO DATA options cannot be used together");
        if (table.indexes().stream().noneMatch(MaterializedViews::identifiesRows))
            throw SqlErrors.of(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "cannot refresh materialized view \"%s.%s\" concurrently",
                            Identifiers.quote(edit.catalog().schema(table.schemaOid()).name()),
                            Identifiers.quote(table.name()))
                    .withHint(
                            "Create a unique index with no WHERE clause on one or more columns of the materialized view.");
    }

    private static boolean identifiesRows(IndexDefinition index) {
        return index.isUnique()
                && index.isValid()
                && index.predicate() == null
                && index.parts().stream().allMatch(part -> part.expression() == null);
    }

    static boolean isPopulated(TableDefinition table) {
        return Objects.requireNonNull(table.traits().query()).populated();
    }

    /// A change of a [stored query][SqlCatalog#storedQueries] may be one of a materialized view.
    static CatalogEntry entryFor(CatalogEntry changed, SqlCatalog catalog) {
        return changed instanceof ViewDefinition view
                        && catalog.entry(view.oid()).orElse(null) instanceof TableDefinition table
                ? MaterializedQuery.define(table, view, isPopulated(table))
                : changed;
    }

    /// The query decides the columns of a materialized view, and it has no constraints.
    static void requireAllowed(Ddl.AlterTable alter, TableDefinition table) {
        if (!table.isMaterializedView()) {
            if (alter.kind() == Ddl.ObjectKind.MATERIALIZED_VIEW)
                throw SchemaEdit.wrongKind(alter.name(), alter.kind());
            return;
        }
        for (AlterAction action : alter.actions()) {
            String refused = ViewAlteration.tableOnlyName(action);
            if (refused != null) throw ViewAlteration.notForKind(refused, table);
        }
    }
}
