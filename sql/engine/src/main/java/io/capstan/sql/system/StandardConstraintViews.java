package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inInformationSchema;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.VARCHAR;

import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The views of `information_schema` about constraints.
final class StandardConstraintViews {
    /// The column of `table` that has the given place in a constraint, counted from 0.
    private record ColumnUse(
            ConstraintInfo constraint, RelationInfo.Table table, String name, int index) {}

    private record Reference(
            ConstraintInfo constraint, ForeignKey key, RelationInfo.Index parentKey) {}

    private StandardConstraintViews() {}

    static List<SystemTable<?>> all() {
        return List.of(
                tableConstraints(),
                checkConstraints(),
                referentialConstraints(),
                keyColumnUsage(),
                constraintColumnUsage());
    }

    private static SystemTable<?> tableConstraints() {
        return inInformationSchema(
                        "table_constraints", 13_101, StandardConstraintViews::standardConstraints)
                .fullName("constraint", row -> row)
                .fullName("table", ConstraintInfo::table)
                .column("constraint_type", VARCHAR, ConstraintInfo::keyword)
                .column("is_deferrable", VARCHAR, ConstraintInfo::deferrable)
                .column("initially_deferred", VARCHAR, ConstraintInfo::initiallyDeferred)
                .constant("enforced", VARCHAR, true)
                .column("nulls_distinct", VARCHAR, StandardConstraintViews::nullsDistinct)
                .build();
    }

    private static SystemTable<?> checkConstraints() {
        return inInformationSchema(
                        "check_constraints",
                        13_102,
                        objects -> objects.constraints().filter(row -> row.condition() != null))
                .fullName("constraint", row -> row)
                .lookup(
                        "check_clause",
                        VARCHAR,
                        (objects, row) ->
                                "("
                                        + new ShownNames(objects)
                                                .in(String.valueOf(row.condition()))
                                        + ")")
                .build();
    }

    private static SystemTable<?> referentialConstraints() {
        return inInformationSchema(
                        "referential_constraints", 13_103, StandardConstraintViews::references)
                .fullName("constraint", Reference::constraint)
                .fullName("unique_constraint", Reference::parentKey)
                .column("match_option", VARCHAR, row -> row.key().matchFull() ? "FULL" : "NONE")
                .column(
                        "update_rule",
                        VARCHAR,
                        row -> DefinitionPrinter.action(row.key().onUpdate()))
                .column(
                        "delete_rule",
                        VARCHAR,
                        row -> DefinitionPrinter.action(row.key().onDelete()))
                .build();
    }

    private static SystemTable<?> keyColumnUsage() {
        return inInformationSchema("key_column_usage", 13_104, StandardConstraintViews::keyColumns)
                .fullName("constraint", ColumnUse::constraint)
                .fullName("table", ColumnUse::table)
                .column("column_name", NAME, ColumnUse::name)
                .column("ordinal_position", INT4, row -> row.index() + 1)
                .lookup(
                        "position_in_unique_constraint",
                        INT4,
                        StandardConstraintViews::positionInParentKey)
                .build();
    }

    private static SystemTable<?> constraintColumnUsage() {
        return inInformationSchema(
                        "constraint_column_usage",
                        13_105,
                        objects ->
                                standardConstraints(objects)
                                        .flatMap(row -> usedColumns(objects, row)))
                .fullName("table", ColumnUse::table)
                .column("column_name", NAME, ColumnUse::name)
                .fullName("constraint", ColumnUse::constraint)
                .build();
    }

    /// The standard knows no exclusion constraints.
    private static Stream<ConstraintInfo> standardConstraints(CatalogObjects objects) {
        return objects.constraints()
                .filter(row ->
                        !(row.rule() instanceof ConstraintInfo.Key(IndexDefinition index)
                                && index.isExclusion()));
    }

    private static @Nullable Boolean nullsDistinct(ConstraintInfo constraint) {
        if (!(constraint.rule() instanceof ConstraintInfo.Key(IndexDefinition index))) {
            return null;
        }
        return index.isDeclaredPrimary() ? null : index.nullsDistinct();
    }

    private static Stream<Reference> references(CatalogObjects objects) {
        return objects.constraints().flatMap(row -> reference(objects, row).stream());
    }

    private static Optional<Reference> reference(
            CatalogObjects objects, ConstraintInfo constraint) {
        return constraint
                .foreignKey()
                .map(key -> new Reference(constraint, key, parentKey(objects, key)));
    }

    private static Stream<ColumnUse> keyColumns(CatalogObjects objects) {
        return standardConstraints(objects)
                .filter(row -> row.condition() == null)
                .flatMap(row -> uses(row, row.table(), row.columns()));
    }

    /// For a foreign key these are the columns that it refers to.
    private static Stream<ColumnUse> usedColumns(
            CatalogObjects objects, ConstraintInfo constraint) {
        return constraint.rule() instanceof ConstraintInfo.Reference(ForeignKey key)
                ? uses(constraint, objects.table(key.parentOid()), key.parentColumns())
                : uses(constraint, constraint.table(), constraint.columns());
    }

    private static Stream<ColumnUse> uses(
            ConstraintInfo constraint, RelationInfo.Table table, List<Integer> columns) {
        return IntStream.range(0, columns.size())
                .mapToObj(
                        i -> new ColumnUse(constraint, table, table.columnName(columns.get(i)), i));
    }

    private static @Nullable Integer positionInParentKey(CatalogObjects objects, ColumnUse use) {
        if (!(use.constraint().rule() instanceof ConstraintInfo.Reference(ForeignKey key))) {
            return null;
        }
        int parentColumn = key.parentColumns().get(use.index());
        return parentKey(objects, key).definition().columns().indexOf(parentColumn) + 1;
    }

    private static RelationInfo.Index parentKey(CatalogObjects objects, ForeignKey key) {
        return (RelationInfo.Index) objects.relation(key.parentIndexOid()).orElseThrow();
    }
}
