package io.capstan.sql.dml;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Resolves the table and the columns that a statement writes.
final class TargetColumns {
    private TargetColumns() {}

    static RelationDefinition relation(QualifiedName name, WriteContext context) {
        return context.names()
                .find(name)
                .orElseThrow(() -> notFound(name, context.names()).at(name.position()));
    }

    static WritableTable table(RelationDefinition relation, WriteContext context) {
        return switch (relation) {
            case TableDefinition table when table.isMaterializedView() ->
                    throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE,
                            "cannot change materialized view \"%s\"",
                            table.name());
            case TableDefinition table ->
                    table.isPartitioned()
                            ? context.writable(table).withDescendants()
                            : context.writable(table);
            case ViewDefinition view ->
                    throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a table", view.name());
            case SequenceDefinition sequence ->
                    throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE,
                            "cannot change sequence \"%s\"",
                            sequence.name());
        };
    }

    private static SqlException notFound(QualifiedName name, CatalogNamespace names) {
        if (names.findIndex(name).isEmpty()) return CatalogNamespace.undefinedRelation(name);
        return SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an index", name.name());
    }

    /// The names without those that only address another part of an earlier column.
    static List<Name> wholeColumns(List<Name> names) {
        Set<String> inParts = new TreeSet<>();
        return names.stream()
                .filter(name -> name.path().isEmpty() || inParts.add(name.value()))
                .toList();
    }

    /// The positions of the named columns, or of all columns if none is named.
    static List<Integer> positions(Relation relation, List<Name> names) {
        return positions(
                relation.name(),
                relation.columns().stream()
                        .filter(column -> !column.hidden())
                        .map(Column::name)
                        .toList(),
                names);
    }

    static List<Integer> positions(TableDefinition table, List<Name> names) {
        return positions(
                table.name(), table.columns().stream().map(TableColumn::name).toList(), names);
    }

    private static List<Integer> positions(
            String relation, List<String> columns, List<Name> names) {
        if (names.isEmpty()) return IntStream.range(0, columns.size()).boxed().toList();
        List<Integer> positions = new ArrayList<>();
        for (Name name : names) {
            int position = columns.indexOf(name.value());
            if (position < 0)
                throw SqlErrors.of(
                                SqlState.UNDEFINED_COLUMN,
                                "column \"%s\" of relation \"%s\" does not exist",
                                name.value(),
                                relation)
                        .at(name.position());
            if (positions.contains(position))
                throw SqlErrors.of(
                                SqlState.DUPLICATE_COLUMN,
                                "column \"%s\" specified more than once",
                                name.value())
                        .at(name.position());
            positions.add(position);
        }
        return positions;
    }

    /// Whether only the table itself may give the column a value.
    static boolean isGeneratedAlways(TableColumn column) {
        return column.defaultValue() instanceof ColumnDefault.Generated
                || (column.defaultValue() instanceof ColumnDefault.Identity identity
                        && identity.always());
    }

    static SqlException generatedAlways(String template, TableColumn column) {
        String kind =
                column.defaultValue() instanceof ColumnDefault.Generated
                        ? "a generated column"
                        : "an identity column defined as GENERATED ALWAYS";
        return SqlErrors.of(SqlState.GENERATED_ALWAYS, template, column.name())
                .withDetail(SqlErrors.format("Column \"%s\" is %s.", column.name(), kind));
    }
}
