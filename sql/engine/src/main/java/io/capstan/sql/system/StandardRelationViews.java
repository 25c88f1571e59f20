package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inInformationSchema;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.VARCHAR;

import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SequenceDefinition.Options;
import io.capstan.sql.schema.TableType;
import io.capstan.sql.schema.ViewOptions;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The views of `information_schema` about schemas, relations and columns.
final class StandardRelationViews {
    private StandardRelationViews() {}

    static List<SystemTable<?>> all() {
        return List.of(schemata(), tables(), views(), columns(), sequences());
    }

    private static SystemTable<?> schemata() {
        return inInformationSchema("schemata", 13_001, CatalogObjects::schemas)
                .databaseName("catalog_name")
                .column("schema_name", NAME, SchemaDefinition::name)
                .ownerName("schema_owner")
                .nulls(NAME, "default_character_set_catalog", "default_character_set_schema")
                .nulls(NAME, "default_character_set_name")
                .nulls(VARCHAR, "sql_path")
                .build();
    }

    private static SystemTable<?> tables() {
        return inInformationSchema("tables", 13_002, StandardRelationViews::tablesAndViews)
                .fullName("table", row -> row)
                .column(
                        "table_type",
                        VARCHAR,
                        row ->
                                row.kind() == RelationInfo.Kind.VIEW
                                        ? "VIEW"
                                        : SchemaDefinition.isTemporary(row.oid())
                                                ? "LOCAL TEMPORARY"
                                                : "BASE TABLE")
                .nulls(NAME, "self_referencing_column_name")
                .nulls(VARCHAR, "reference_generation")
                .nulls(NAME, "user_defined_type_catalog", "user_defined_type_schema")
                .nulls(NAME, "user_defined_type_name")
                .lookup("is_insertable_into", VARCHAR, Updatability::takesRows)
                .lookup(
                        "is_typed",
                        VARCHAR,
                        (objects, row) -> TableType.of(objects.catalog(), row.oid()).isPresent())
                .nulls(VARCHAR, "commit_action")
                .build();
    }

    private static SystemTable<?> views() {
        return inInformationSchema("views", 13_003, CatalogObjects::views)
                .fullName("table", row -> row)
                .lookup("view_definition", VARCHAR, DefinitionPrinter::view)
                .lookup(
                        "check_option",
                        VARCHAR,
                        (objects, row) ->
                                ViewOptions.of(objects.catalog(), row.oid()).checkOption().name())
                .lookup("is_updatable", VARCHAR, Updatability::takesRows)
                .lookup("is_insertable_into", VARCHAR, Updatability::takesRows)
                .lookup(
                        "is_trigger_updatable",
                        VARCHAR,
                        TriggerTables.replaces(WriteOperation.UPDATE)::apply)
                .lookup(
                        "is_trigger_deletable",
                        VARCHAR,
                        TriggerTables.replaces(WriteOperation.DELETE)::apply)
                .lookup(
                        "is_trigger_insertable_into",
                        VARCHAR,
                        TriggerTables.replaces(WriteOperation.INSERT)::apply)
                .build();
    }

    private static SystemTable<?> columns() {
        return inInformationSchema("columns", 13_004, StandardRelationViews::allColumns)
                .fullName("table", PgAttributeRow::relation)
                .column("column_name", NAME, PgAttributeRow::name)
                .column("ordinal_position", INT4, PgAttributeRow::number)
                .lookup(
                        "column_default",
                        VARCHAR,
                        (objects, row) -> row.isGenerated() ? null : row.shownExpression(objects))
                .lookup(
                        "is_nullable",
                        VARCHAR,
                        (objects, row) ->
                                !row.definition().notNull()
                                        && new TypeInfo(objects, row.type())
                                                .domain()
                                                .filter(DomainDefinition::notNull)
                                                .isEmpty())
                .lookup(
                        "data_type",
                        VARCHAR,
                        (objects, row) ->
                                new TypeInfo(objects, row.type()).underlying().standardName())
                .column("character_maximum_length", INT4, ofType(TypeProperties::maxCharacters))
                .column("character_octet_length", INT4, ofType(TypeProperties::maxBytes))
                .column("numeric_precision", INT4, ofType(TypeProperties::precision))
                .column("numeric_precision_radix", INT4, ofType(TypeProperties::radix))
                .column("numeric_scale", INT4, ofType(TypeProperties::scale))
                .column("datetime_precision", INT4, ofType(TypeProperties::fractionDigits))
                .column("interval_type", VARCHAR, ofType(TypeProperties::intervalFields))
                .nulls(INT4, "interval_precision")
                .nulls(NAME, "character_set_catalog", "character_set_schema", "character_set_name")
                .lookup(
                        "collation_catalog",
                        NAME,
                        (objects, row) ->
                                CollationInfo.of(objects, row.type()).isEmpty()
                                        ? null
                                        : objects.session().database())
                .lookup(
                        "collation_schema",
                        NAME,
                        (objects, row) ->
                                CollationInfo.of(objects, row.type())
                                        .map(found -> found.schema().name())
                                        .orElse(null))
                .lookup(
                        "collation_name",
                        NAME,
                        (objects, row) ->
                                CollationInfo.of(objects, row.type())
                                        .map(CollationInfo::name)
                                        .orElse(null))
                .lookup(
                        "domain_catalog",
                        NAME,
                        (objects, row) ->
                                row.type().isDomain() ? objects.session().database() : null)
                .lookup(
                        "domain_schema",
                        NAME,
                        (objects, row) ->
                                row.type().isDomain()
                                        ? new TypeInfo(objects, row.type()).schema().name()
                                        : null)
                .column(
                        "domain_name",
                        NAME,
                        row -> row.type().isDomain() ? row.type().name() : null)
                .databaseName("udt_catalog")
                .lookup(
                        "udt_schema",
                        NAME,
                        (objects, row) ->
                                new TypeInfo(objects, row.type()).underlying().schema().name())
                .lookup(
                        "udt_name",
                        NAME,
                        (objects, row) -> new TypeInfo(objects, row.type()).underlying().name())
                .nulls(NAME, "scope_catalog", "scope_schema", "scope_name")
                .nulls(INT4, "maximum_cardinality")
                .column("dtd_identifier", NAME, PgAttributeRow::number)
                .constant("is_self_referencing", VARCHAR, false)
                .column("is_identity", VARCHAR, row -> row.identity().isPresent())
                .column("identity_generation", VARCHAR, StandardRelationViews::identityGeneration)
                .lookup("identity_start", VARCHAR, ofIdentity(Options::start, null))
                .lookup("identity_increment", VARCHAR, ofIdentity(Options::increment, null))
                .lookup("identity_maximum", VARCHAR, ofIdentity(Options::max, null))
                .lookup("identity_minimum", VARCHAR, ofIdentity(Options::min, null))
                .lookup("identity_cycle", VARCHAR, ofIdentity(Options::cycle, false))
                .column("is_generated", VARCHAR, row -> row.isGenerated() ? "ALWAYS" : "NEVER")
                .lookup(
                        "generation_expression",
                        VARCHAR,
                        (objects, row) -> row.isGenerated() ? row.shownExpression(objects) : null)
                .lookup(
                        "is_updatable",
                        VARCHAR,
                        (objects, row) ->
                                Updatability.ofColumn(objects, row.relation(), row.number()))
                .build();
    }

    private static SystemTable<?> sequences() {
        return inInformationSchema("sequences", 13_005, StandardRelationViews::plainSequences)
                .fullName("sequence", row -> row)
                .column("data_type", VARCHAR, row -> row.options().type().displayName())
                .column(
                        "numeric_precision",
                        INT4,
                        row -> TypeProperties.precision(row.options().type()))
                .constant("numeric_precision_radix", INT4, 2)
                .constant("numeric_scale", INT4, 0)
                .column("start_value", VARCHAR, row -> row.options().start())
                .column("minimum_value", VARCHAR, row -> row.options().min())
                .column("maximum_value", VARCHAR, row -> row.options().max())
                .column("increment", VARCHAR, row -> row.options().increment())
                .column("cycle_option", VARCHAR, row -> row.options().cycle())
                .build();
    }

    private static Stream<RelationInfo> tablesAndViews(CatalogObjects objects) {
        return objects.relations()
                .filter(row ->
                        row.kind() == RelationInfo.Kind.TABLE
                                || row.kind() == RelationInfo.Kind.VIEW);
    }

    private static Stream<PgAttributeRow> allColumns(CatalogObjects objects) {
        return tablesAndViews(objects).flatMap(relation -> PgAttributeRow.of(objects, relation));
    }

    private static Stream<RelationInfo.Sequence> plainSequences(CatalogObjects objects) {
        return objects.sequences().filter(sequence -> !objects.servesIdentityColumn(sequence));
    }

    private static @Nullable String identityGeneration(PgAttributeRow column) {
        return column.identity()
                .map(identity -> identity.always() ? "ALWAYS" : "BY DEFAULT")
                .orElse(null);
    }

    private static Function<PgAttributeRow, @Nullable Object> ofType(
            Function<SqlType, @Nullable Object> property) {
        return column ->
                property.apply(
                        column.type().isDomain()
                                ? Objects.requireNonNull(column.type().domain()).base()
                                : column.type());
    }

    private static BiFunction<CatalogObjects, PgAttributeRow, @Nullable Object> ofIdentity(
            Function<Options, Object> option, @Nullable Object otherwise) {
        return (objects, column) ->
                column.identity()
                        .map(identity -> objects.catalog().sequence(identity.sequenceOid()))
                        .map(SequenceDefinition::options)
                        .map(option)
                        .orElse(otherwise);
    }
}
