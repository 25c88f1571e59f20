package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inInformationSchema;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.VARCHAR;

import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The views of `information_schema` that say what uses what, and those about the character set.
final class StandardUsageViews {
    private record ViewUse(RelationInfo view, RelationInfo table, int column) {}

    private record GeneratedUse(RelationInfo.Table table, String column, String generated) {}

    private StandardUsageViews() {}

    static List<SystemTable<?>> all() {
        return List.of(
                viewTableUsage(),
                viewColumnUsage(),
                constraintTableUsage(),
                columnColumnUsage(),
                elementTypes(),
                characterSets(),
                catalogName());
    }

    /// The standard counts NOT NULL among the check constraints.
    static List<AddedRows> notNullConstraints() {
        return List.of(
                new AddedRows("table_constraints", StandardUsageViews::notNulls),
                new AddedRows("check_constraints", StandardUsageViews::notNulls));
    }

    private static Stream<AddedRows.Row> notNulls(CatalogObjects objects) {
        String database = objects.session().database();
        return objects.tables()
                .flatMap(table ->
                        table.definition().columns().stream()
                                .filter(TableColumn::notNull)
                                .map(column ->
                                        new AddedRows.Row()
                                                .with("constraint_catalog", database)
                                                .with("constraint_schema", table.schema().name())
                                                .with(
                                                        "constraint_name",
                                                        table.schema().oid()
                                                                + "_"
                                                                + table.oid()
                                                                + "_"
                                                                + column.number()
                                                                + "_not_null")
                                                .with("table_catalog", database)
                                                .with("table_schema", table.schema().name())
                                                .with("table_name", table.name())
                                                .with("constraint_type", "CHECK")
                                                .with("is_deferrable", false)
                                                .with("initially_deferred", false)
                                                .with(
                                                        "check_clause",
                                                        column.name() + " IS NOT NULL")));
    }

    private static Stream<ViewUse> viewUses(CatalogObjects objects) {
        return objects.uses().stream()
                .filter(use -> use.part() == ObjectUse.Part.VIEW)
                .flatMap(use ->
                        objects.relation(use.usedOid()).stream()
                                .map(table ->
                                        new ViewUse(
                                                objects.relation(use.relationOid()).orElseThrow(),
                                                table,
                                                use.usedColumn())))
                .filter(use ->
                        use.view().kind() == RelationInfo.Kind.VIEW
                                && use.table().kind() != RelationInfo.Kind.SEQUENCE);
    }

    private static SystemTable<?> viewTableUsage() {
        return inInformationSchema(
                        "view_table_usage",
                        13_401,
                        objects ->
                                viewUses(objects)
                                        .map(use -> new ViewUse(use.view(), use.table(), 0))
                                        .distinct())
                .fullName("view", ViewUse::view)
                .fullName("table", ViewUse::table)
                .build();
    }

    private static SystemTable<?> viewColumnUsage() {
        return inInformationSchema(
                        "view_column_usage",
                        13_402,
                        objects -> viewUses(objects).filter(use -> use.column() != 0))
                .fullName("view", ViewUse::view)
                .fullName("table", ViewUse::table)
                .column(
                        "column_name",
                        NAME,
                        use -> ((RelationInfo.Table) use.table()).columnName(use.column()))
                .build();
    }

    private static SystemTable<?> constraintTableUsage() {
        return inInformationSchema(
                        "constraint_table_usage",
                        13_403,
                        objects ->
                                objects.constraints()
                                        .filter(row -> row.condition() == null)
                                        .map(row ->
                                                Map.entry(
                                                        row,
                                                        row.foreignKey()
                                                                .map(key ->
                                                                        objects.table(
                                                                                key.parentOid()))
                                                                .orElse(row.table()))))
                .fullName("table", Map.Entry::getValue)
                .fullName("constraint", Map.Entry::getKey)
                .build();
    }

    private static SystemTable<?> columnColumnUsage() {
        return inInformationSchema(
                        "column_column_usage",
                        13_404,
                        objects -> objects.tables().flatMap(StandardUsageViews::generatedUses))
                .fullName("table", GeneratedUse::table)
                .column("column_name", NAME, GeneratedUse::column)
                .column("dependent_column", NAME, GeneratedUse::generated)
                .build();
    }

    private static Stream<GeneratedUse> generatedUses(RelationInfo.Table table) {
        return table.definition().columns().stream()
                .flatMap(column ->
                        table.definition().columnsGeneratedFrom(column.number()).stream()
                                .map(generated ->
                                        new GeneratedUse(table, column.name(), generated.name())));
    }

    private static SystemTable<?> elementTypes() {
        return inInformationSchema(
                        "element_types",
                        13_405,
                        objects ->
                                Stream.concat(objects.tables(), objects.views())
                                        .flatMap(relation -> PgAttributeRow.of(objects, relation))
                                        .filter(column -> column.type().isArray()))
                .fullName("object", PgAttributeRow::relation)
                .constant("object_type", VARCHAR, "TABLE")
                .column("collection_type_identifier", NAME, PgAttributeRow::number)
                .column(
                        "data_type",
                        VARCHAR,
                        row -> isBuiltIn(row) ? row.type().element().displayName() : "USER-DEFINED")
                .nulls(INT4, "character_maximum_length", "character_octet_length")
                .nulls(
                        NAME,
                        "character_set_catalog",
                        "character_set_schema",
                        "character_set_name",
                        "collation_catalog",
                        "collation_schema",
                        "collation_name")
                .nulls(
                        INT4,
                        "numeric_precision",
                        "numeric_precision_radix",
                        "numeric_scale",
                        "datetime_precision")
                .nulls(VARCHAR, "interval_type")
                .nulls(INT4, "interval_precision")
                .nulls(VARCHAR, "domain_default")
                .databaseName("udt_catalog")
                .lookup(
                        "udt_schema",
                        NAME,
                        (objects, row) ->
                                objects.catalog()
                                        .object(SchemaObject.class, row.type().element().oid())
                                        .map(type -> objects.catalog().schema(type.schemaOid()))
                                        .orElse(CatalogObjects.PG_CATALOG)
                                        .name())
                .column("udt_name", NAME, row -> row.type().element().name())
                .nulls(NAME, "scope_catalog", "scope_schema", "scope_name")
                .nulls(INT4, "maximum_cardinality")
                .column("dtd_identifier", NAME, row -> "a" + row.number())
                .build();
    }

    private static boolean isBuiltIn(PgAttributeRow column) {
        return column.type().element().oid() < SqlCatalog.FIRST_USER_OID;
    }

    private static SystemTable<?> characterSets() {
        return inInformationSchema("character_sets", 13_406, _ -> Stream.of("UTF8"))
                .nulls(NAME, "character_set_catalog", "character_set_schema")
                .column("character_set_name", NAME, name -> name)
                .constant("character_repertoire", NAME, "UCS")
                .column("form_of_use", NAME, name -> name)
                .databaseName("default_collate_catalog")
                .nulls(NAME, "default_collate_schema", "default_collate_name")
                .build();
    }

    private static SystemTable<?> catalogName() {
        return inInformationSchema("information_schema_catalog_name", 13_407, _ -> Stream.of(""))
                .databaseName("catalog_name")
                .build();
    }
}
