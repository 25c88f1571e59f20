package io.capstan.sql.system;

import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.CompositeDefinition;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.EnumDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.type.EnumType;
import io.capstan.sql.type.SqlType;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows of system tables about enums, domains and composite types, apart from `pg_type`.
final class UserTypeTables {
    private record Label(int typeOid, EnumType.Label label) {}

    private record DomainCheck(TypeInfo domain, CheckConstraint check) implements SchemaMember {
        @Override
        public SchemaDefinition schema() {
            return domain.schema();
        }

        @Override
        public String name() {
            return check.name();
        }
    }

    private UserTypeTables() {}

    static List<SystemTable<?>> all() {
        return List.of(
                pgEnum(),
                domains(),
                domainConstraints(),
                columnDomainUsage(),
                columnUdtUsage(),
                userDefinedTypes(),
                attributes());
    }

    static List<AddedRows> addedRows() {
        return List.of(
                new AddedRows(
                        "pg_constraint",
                        objects -> checks(objects).map(UserTypeTables::constraintRow)),
                new AddedRows(
                        "check_constraints",
                        objects -> checks(objects).map(UserTypeTables::standardRow)));
    }

    /// Composite types as `pg_class` and `pg_attribute` show them.
    static Stream<RelationInfo> relations(CatalogObjects objects) {
        return objects.entries(CompositeDefinition.class)
                .map(type ->
                        new RelationInfo.BuiltIn(
                                type.relationOid(),
                                objects.catalog().schema(type.schemaOid()),
                                type.name(),
                                RelationInfo.Kind.COMPOSITE_TYPE,
                                type.attributes()));
    }

    /// `pg_class.reltype`.
    static long typeOf(CatalogObjects objects, RelationInfo relation) {
        SqlCatalog catalog = objects.catalog();
        Optional<SqlType> type =
                relation.kind() == RelationInfo.Kind.COMPOSITE_TYPE
                        ? catalog.type(relation.schema().oid(), relation.name())
                        : catalog.types().rowType(catalog.entry(relation.oid()).orElse(null));
        return type.or(() -> SystemTypes.rowOf(relation)).map(SqlType::unsignedOid).orElse(0L);
    }

    /// `pg_get_constraintdef`, if the oid is that of a domain's check.
    static Optional<String> checkDefinition(DefinitionPrinter printer, long oid) {
        return checks(printer.objects().around(oid))
                .map(DomainCheck::check)
                .filter(check -> check.oid() == oid)
                .findFirst()
                .map(check ->
                        "CHECK ("
                                + printer.expression(check.condition().sql())
                                + ")"
                                + (check.validated() ? "" : " NOT VALID"));
    }

    private static SystemTable<?> pgEnum() {
        return SystemTable.inPgCatalog(
                        "pg_enum",
                        3501,
                        objects ->
                                objects.entries(EnumDefinition.class)
                                        .flatMap(type ->
                                                type.labels().stream()
                                                        .map(label -> new Label(type.oid(), label)))
                                        .sorted(Comparator.comparingInt(row -> row.label().oid())))
                .column("oid", SqlType.OID, row -> row.label().oid())
                .column("enumtypid", SqlType.OID, Label::typeOid)
                .column("enumsortorder", SqlType.FLOAT4, row -> row.label().sortOrder())
                .column("enumlabel", SqlType.NAME, row -> row.label().text())
                .build();
    }

    private static SystemTable<?> domains() {
        SystemTable.Builder<TypeInfo> view =
                SystemTable.inInformationSchema(
                                "domains",
                                13_020,
                                objects -> defined(objects, DomainDefinition.class))
                        .fullName("domain", row -> row);
        return describing(
                        view.column(
                                "data_type",
                                SqlType.VARCHAR,
                                row ->
                                        row.underlying().type().userType() == null
                                                ? row.underlying().type().displayName()
                                                : "USER-DEFINED"),
                        TypeInfo::underlying)
                .lookup("domain_default", SqlType.VARCHAR, UserTypeTables::defaultText)
                .fullName("udt", TypeInfo::underlying)
                .nulls(SqlType.NAME, "scope_catalog", "scope_schema", "scope_name")
                .nulls(SqlType.INT4, "maximum_cardinality")
                .constant("dtd_identifier", SqlType.NAME, "1")
                .build();
    }

    static @Nullable String defaultText(CatalogObjects objects, TypeInfo type) {
        String stored = type.defaultSql();
        return stored == null ? null : new ShownNames(objects).in(stored);
    }

    private static SystemTable<?> domainConstraints() {
        return SystemTable.inInformationSchema("domain_constraints", 13_021, UserTypeTables::checks)
                .fullName("constraint", row -> row)
                .fullName("domain", DomainCheck::domain)
                .constant("is_deferrable", SqlType.VARCHAR, false)
                .constant("initially_deferred", SqlType.VARCHAR, false)
                .build();
    }

    private record TypedColumn(PgAttributeRow column, TypeInfo type) {}

    private static Stream<TypedColumn> columnsOf(
            CatalogObjects objects, Stream<? extends RelationInfo> relations) {
        return relations
                .flatMap(relation -> PgAttributeRow.of(objects, relation))
                .map(column -> new TypedColumn(column, new TypeInfo(objects, column.type())));
    }

    private static Stream<TypedColumn> columns(CatalogObjects objects) {
        return columnsOf(objects, Stream.concat(objects.tables(), objects.views()));
    }

    private static SystemTable<?> columnDomainUsage() {
        return SystemTable.inInformationSchema(
                        "column_domain_usage",
                        13_022,
                        objects -> columns(objects).filter(row -> row.column().type().isDomain()))
                .fullName("domain", TypedColumn::type)
                .fullName("table", row -> row.column().relation())
                .column("column_name", SqlType.NAME, row -> row.column().name())
                .build();
    }

    private static SystemTable<?> columnUdtUsage() {
        return SystemTable.inInformationSchema("column_udt_usage", 13_023, UserTypeTables::columns)
                .fullName("udt", row -> row.type().underlying())
                .fullName("table", row -> row.column().relation())
                .column("column_name", SqlType.NAME, row -> row.column().name())
                .build();
    }

    private static SystemTable<?> userDefinedTypes() {
        return SystemTable.inInformationSchema(
                        "user_defined_types",
                        13_024,
                        objects -> defined(objects, CompositeDefinition.class))
                .fullName("user_defined_type", row -> row)
                .constant("user_defined_type_category", SqlType.VARCHAR, "STRUCTURED")
                .constant("is_instantiable", SqlType.VARCHAR, true)
                .nulls(
                        SqlType.VARCHAR,
                        "is_final",
                        "ordering_form",
                        "ordering_category",
                        "reference_type",
                        "data_type")
                .build();
    }

    private static SystemTable<?> attributes() {
        SystemTable.Builder<TypedColumn> view =
                SystemTable.inInformationSchema(
                                "attributes",
                                13_025,
                                objects -> columnsOf(objects, relations(objects)))
                        .fullName("udt", row -> row.column().relation())
                        .column("attribute_name", SqlType.NAME, row -> row.column().name())
                        .column("ordinal_position", SqlType.INT4, row -> row.column().number())
                        .nulls(SqlType.VARCHAR, "attribute_default")
                        .constant("is_nullable", SqlType.VARCHAR, true);
        return describing(
                        view.column("data_type", SqlType.VARCHAR, row -> row.type().standardName()),
                        TypedColumn::type)
                .fullName("attribute_udt", TypedColumn::type)
                .nulls(SqlType.NAME, "scope_catalog", "scope_schema", "scope_name")
                .nulls(SqlType.INT4, "maximum_cardinality")
                .column("dtd_identifier", SqlType.NAME, row -> row.column().number())
                .constant("is_derived_reference_attribute", SqlType.VARCHAR, false)
                .build();
    }

    /// The columns by which the SQL standard describes a type.
    private static <T> SystemTable.Builder<T> describing(
            SystemTable.Builder<T> view, Function<T, TypeInfo> info) {
        Function<T, SqlType> type = row -> info.apply(row).type();
        return view.column(
                        "character_maximum_length",
                        SqlType.INT4,
                        row -> TypeProperties.maxCharacters(type.apply(row)))
                .column(
                        "character_octet_length",
                        SqlType.INT4,
                        row -> TypeProperties.maxBytes(type.apply(row)))
                .nulls(
                        SqlType.NAME,
                        "character_set_catalog",
                        "character_set_schema",
                        "character_set_name")
                .lookup(
                        "collation_catalog",
                        SqlType.NAME,
                        (objects, row) ->
                                CollationInfo.of(objects, type.apply(row)).isEmpty()
                                        ? null
                                        : objects.session().database())
                .lookup(
                        "collation_schema",
                        SqlType.NAME,
                        (objects, row) ->
                                CollationInfo.of(objects, type.apply(row))
                                        .map(found -> found.schema().name())
                                        .orElse(null))
                .lookup(
                        "collation_name",
                        SqlType.NAME,
                        (objects, row) ->
                                CollationInfo.of(objects, type.apply(row))
                                        .map(CollationInfo::name)
                                        .orElse(null))
                .column(
                        "numeric_precision",
                        SqlType.INT4,
                        row -> TypeProperties.precision(type.apply(row)))
                .column(
                        "numeric_precision_radix",
                        SqlType.INT4,
                        row -> TypeProperties.radix(type.apply(row)))
                .column("numeric_scale", SqlType.INT4, row -> TypeProperties.scale(type.apply(row)))
                .column(
                        "datetime_precision",
                        SqlType.INT4,
                        row -> TypeProperties.fractionDigits(type.apply(row)))
                .column(
                        "interval_type",
                        SqlType.VARCHAR,
                        row -> TypeProperties.intervalFields(type.apply(row)))
                .nulls(SqlType.INT4, "interval_precision");
    }

    private static Stream<TypeInfo> defined(
            CatalogObjects objects, Class<? extends TypeDefinition> kind) {
        return objects.entries(kind)
                .map(type -> new TypeInfo(objects, objects.catalog().types().of(type)));
    }

    private static Stream<DomainCheck> checks(CatalogObjects objects) {
        return defined(objects, DomainDefinition.class)
                .flatMap(domain ->
                        domain.domain().orElseThrow().checks().stream()
                                .map(check -> new DomainCheck(domain, check)));
    }

    private static AddedRows.Row constraintRow(DomainCheck row) {
        return new AddedRows.Row()
                .with("oid", row.check().oid())
                .with("conname", row.name())
                .with("connamespace", row.schema().oid())
                .with("contype", 'c')
                .with("condeferrable", false)
                .with("condeferred", false)
                .with("convalidated", row.check().validated())
                .with("conrelid", 0)
                .with("contypid", row.domain().oid())
                .with("conindid", 0)
                .with("conparentid", 0)
                .with("confrelid", 0)
                .with("confupdtype", ' ')
                .with("confdeltype", ' ')
                .with("confmatchtype", ' ')
                .with("conislocal", true)
                .with("coninhcount", 0)
                .with("connoinherit", false)
                .with("conbin", row.check().condition().sql());
    }

    private static AddedRows.Row standardRow(DomainCheck row) {
        CatalogObjects objects = row.domain().objects();
        return new AddedRows.Row()
                .with("constraint_catalog", objects.session().database())
                .with("constraint_schema", row.schema().name())
                .with("constraint_name", row.name())
                .with(
                        "check_clause",
                        "(" + new ShownNames(objects).in(row.check().condition().sql()) + ")");
    }
}
