package io.capstan.sql.schema;

import java.util.List;

/// A view.
///
/// @param sql the text of its query
/// @param dependencies the relations that the query reads
public record ViewDefinition(
        int oid,
        int schemaOid,
        String name,
        List<TableColumn> columns,
        String sql,
        List<Dependency> dependencies)
        implements RelationDefinition {
    /// A relation as the view knows it. Columns added after `lastColumnNumber` are hidden from the
    /// query, so that its names and its `*` keep their meaning. Only whole rows show them.
    public record Dependency(int oid, int lastColumnNumber) {}

    public ViewDefinition {
        columns = List.copyOf(columns);
        dependencies = List.copyOf(dependencies);
    }

    @Override
    public ViewDefinition renamed(int newSchemaOid, String newName) {
        return new ViewDefinition(oid, newSchemaOid, newName, columns, sql, dependencies);
    }

    public ViewDefinition withSql(String newSql) {
        return new ViewDefinition(oid, schemaOid, name, columns, newSql, dependencies);
    }

    /// The view with another version of one of its columns.
    public ViewDefinition with(TableColumn changed) {
        List<TableColumn> all =
                columns.stream()
                        .map(column -> column.number() == changed.number() ? changed : column)
                        .toList();
        return new ViewDefinition(oid, schemaOid, name, all, sql, dependencies);
    }

    public int lastKnownColumn(int relationOid) {
        return dependencies.stream()
                .filter(dependency -> dependency.oid() == relationOid)
                .mapToInt(Dependency::lastColumnNumber)
                .findFirst()
                .orElse(Integer.MAX_VALUE);
    }

    public boolean reads(int relationOid) {
        return dependencies.stream().anyMatch(dependency -> dependency.oid() == relationOid);
    }
}
