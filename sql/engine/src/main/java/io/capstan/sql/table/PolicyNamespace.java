package io.capstan.sql.table;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Resolves the names in a policy, on which the search path and the temporary tables of a user have
/// no influence. Its subqueries have the rights with which its table is used: those of the user, or
/// of the owner of the view `viewOid`.
public record PolicyNamespace(CatalogNamespace names, int viewOid) implements Namespace {
    @Override
    public Optional<Relation> relation(@Nullable String schema, String name) {
        return names.relation(schema == null ? CatalogNamespace.SYSTEM_SCHEMA : schema, name);
    }

    @Override
    public List<List<UserRoutine>> routines(@Nullable String schema, String name) {
        return names.routines(schema, name);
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
    public Namespace forView(View view) {
        return names.forView(view);
    }

    @Override
    public boolean isBarrier(View view) {
        return names.isBarrier(view);
    }

    @Override
    public boolean isCurrentDatabase(String name) {
        return names.isCurrentDatabase(name);
    }

    @Override
    public FunctionCatalog functions() {
        return names.functions();
    }

    @Override
    public Optional<NamedObject> searchObject(TypeKind kind, @Nullable String schema, String name) {
        return names.searchObject(kind, schema, name);
    }

    @Override
    public TypeContext typeContext() {
        return names.typeContext();
    }

    @Override
    public Namespace forStoredText(Bindings bindings) {
        return new PolicyNamespace(names.forStoredText(bindings), viewOid);
    }

    @Override
    public Namespace forDefaults(int routineOid) {
        return forStoredText(ObjectProperty.INPUT_BINDINGS.bindings(names.catalog(), routineOid));
    }
}
