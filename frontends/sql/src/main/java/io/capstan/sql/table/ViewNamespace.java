package io.capstan.sql.table;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Resolves the names in a view's query to the relations and columns that they meant when the view
/// was created, whatever the reader's search path is.
record ViewNamespace(CatalogNamespace names, ViewDefinition view) implements Namespace {
    @Override
    public Optional<Relation> relation(@Nullable String schema, String name) {
        SqlCatalog catalog = names.catalog();
        for (ViewDefinition.Dependency dependency : view.dependencies()) {
            if (catalog.entry(dependency.oid()).orElse(null) instanceof RelationDefinition found
                    && found.name().equals(name)
                    && (schema == null
                            || catalog.schema(found.schemaOid()).name().equals(schema))) {
                return Optional.of(names.relation(found, dependency.lastColumnNumber()));
            }
        }
        // A temporary table of the reader must not take the place of a system table.
        return names.relation(schema == null ? CatalogNamespace.SYSTEM_SCHEMA : schema, name)
                .or(() -> names.relation(schema, name));
    }

    /// Today's owner and privileges do not vouch for a query that the view had earlier.
    @Override
    public int viewOid() {
        return names.planning()
                        .map(session -> session.hasQuery(view.oid(), view.sql()))
                        .orElse(true)
                ? view.oid()
                : 0;
    }

    @Override
    public boolean isBarrier(View inner) {
        return names.isBarrier(inner);
    }

    @Override
    public Optional<SqlType> type(@Nullable String schema, String name) {
        return names.type(schema, name);
    }

    @Override
    public Optional<Collation> collation(@Nullable String schema, String name) {
        return names.collation(schema, name);
    }

    @Override
    public int lastKnownColumn(int relationOid) {
        return view.lastKnownColumn(relationOid);
    }

    @Override
    public Namespace forView(View inner) {
        return names.forView(inner);
    }

    @Override
    public boolean isCurrentDatabase(String name) {
        return names.isCurrentDatabase(name);
    }

    @Override
    public FunctionCatalog functions() {
        return names.functionsOfViews();
    }

    @Override
    public List<List<UserRoutine>> routines(@Nullable String schema, String name) {
        return names.routines(schema, name);
    }

    @Override
    public Optional<NamedObject> searchObject(TypeKind kind, @Nullable String schema, String name) {
        return names.searchObject(kind, schema, name);
    }

    @Override
    public TypeContext typeContext() {
        return names.typeContext();
    }
}
