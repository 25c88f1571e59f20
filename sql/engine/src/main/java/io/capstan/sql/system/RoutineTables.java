package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;
import static io.capstan.sql.type.SqlType.VARCHAR;

import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RoutineDefinition.Parameter;
import io.capstan.sql.schema.RoutineOptions;
import io.capstan.sql.syntax.RoutineDdl.Mode;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The user's routines in `pg_proc` and in `information_schema`.
final class RoutineTables {
    static final int SQL_LANGUAGE = 14;
    static final int PLPGSQL_LANGUAGE = 13_563;

    private record ParameterInfo(RoutineInfo routine, int position, Parameter parameter) {}

    private RoutineTables() {}

    static List<SystemTable<?>> all() {
        return List.of(routines(), parameters());
    }

    static Stream<AddedRows.Row> pgProc(CatalogObjects objects) {
        return RoutineInfo.all(objects).map(RoutineTables::pgProc);
    }

    private static AddedRows.Row pgProc(RoutineInfo info) {
        RoutineDefinition routine = info.definition();
        RoutineOptions options = routine.options();
        List<Parameter> parameters = routine.parameters();
        boolean hasModes = parameters.stream().anyMatch(each -> each.mode() != Mode.IN);
        List<String> defaults =
                parameters.stream().map(Parameter::defaultSql).flatMap(Stream::ofNullable).toList();
        return new AddedRows.Row()
                .with("oid", routine.oid())
                .with("proname", routine.name())
                .with("pronamespace", routine.schemaOid())
                .with(
                        "prolang",
                        switch (routine.body().language()) {
                            case SQL, STANDARD -> SQL_LANGUAGE;
                            case PLPGSQL -> PLPGSQL_LANGUAGE;
                            case INTERNAL -> Oids.INTERNAL_LANGUAGE;
                        })
                .with("procost", options.cost())
                .with("prorows", options.rows())
                .with(
                        "provariadic",
                        parameters.stream()
                                .filter(each -> each.mode() == Mode.VARIADIC)
                                .map(each -> oid(each.type().element()))
                                .findFirst()
                                .orElse(0L))
                .with("prokind", routine.kind().noun().charAt(0))
                .with("prosecdef", options.isSecurityDefiner())
                .with("proleakproof", options.isLeakproof())
                .with("proisstrict", options.isStrict())
                .with("proretset", routine.returnsSet())
                .with("provolatile", Character.toLowerCase(options.volatility().name().charAt(0)))
                .with("proparallel", options.parallel().charAt(0))
                .with("pronargs", routine.inputs().size())
                .with("pronargdefaults", defaults.size())
                .with("prorettype", oid(routine.result()))
                .with(
                        "proargtypes",
                        routine.inputs().stream().map(each -> oid(each.type())).toList())
                .with(
                        "proallargtypes",
                        hasModes
                                ? parameters.stream().map(each -> oid(each.type())).toList()
                                : null)
                .with(
                        "proargmodes",
                        hasModes
                                ? parameters.stream().map(each -> code(each.mode())).toList()
                                : null)
                .with(
                        "proargnames",
                        parameters.stream().anyMatch(each -> !each.name().isEmpty())
                                ? parameters.stream().map(Parameter::name).toList()
                                : null)
                .with("proargdefaults", defaults.isEmpty() ? null : String.join(", ", defaults))
                .with("prosrc", source(info))
                .with("prosqlbody", info.standardBody().orElse(null))
                .with("proconfig", options.settings().isEmpty() ? null : options.settings());
    }

    private static String source(RoutineInfo routine) {
        return routine.definition().body().language() == RoutineDefinition.Language.STANDARD
                ? ""
                : routine.definition().body().text();
    }

    static long oid(DeclaredType type) {
        return Integer.toUnsignedLong(type.asType().oid());
    }

    private static char code(Mode mode) {
        return mode == Mode.INOUT ? 'b' : Character.toLowerCase(mode.name().charAt(0));
    }

    private static <T> SystemTable.Builder<T> specific(
            SystemTable.Builder<T> table, Function<T, RoutineInfo> routine) {
        return table.databaseName("specific_catalog")
                .column("specific_schema", NAME, row -> routine.apply(row).schema().name())
                .column(
                        "specific_name",
                        NAME,
                        row -> routine.apply(row).name() + "_" + routine.apply(row).oid());
    }

    /// The columns from `data_type` to `maximum_cardinality`.
    private static <T> SystemTable.Builder<T> typeColumns(
            SystemTable.Builder<T> table, String prefix, Function<T, Optional<SqlType>> type) {
        return table.column(
                        "data_type",
                        VARCHAR,
                        row -> type.apply(row).map(RoutineTables::dataType).orElse(null))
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
                .lookup(
                        prefix + "udt_catalog",
                        NAME,
                        (objects, row) ->
                                type.apply(row).map(_ -> objects.session().database()).orElse(null))
                .column(
                        prefix + "udt_schema",
                        NAME,
                        row -> type.apply(row).map(RoutineTables::schemaOf).orElse(null))
                .column(
                        prefix + "udt_name",
                        NAME,
                        row -> type.apply(row).map(SqlType::name).orElse(null))
                .nulls(NAME, "scope_catalog", "scope_schema", "scope_name")
                .nulls(INT4, "maximum_cardinality");
    }

    private static String schemaOf(SqlType type) {
        return type.userType() == null ? "pg_catalog" : type.userType().identity().schema();
    }

    private static String dataType(SqlType type) {
        return type.isArray()
                ? "ARRAY"
                : schemaOf(type).equals("pg_catalog") ? type.displayName() : "USER-DEFINED";
    }

    private static SystemTable<?> routines() {
        SystemTable.Builder<RoutineInfo> table =
                specific(
                                SystemTable.inInformationSchema(
                                        "routines", 13_377, RoutineInfo::all),
                                row -> row)
                        .fullName("routine", row -> row)
                        .column(
                                "routine_type",
                                VARCHAR,
                                row ->
                                        row.definition().kind() == SchemaObjectKind.AGGREGATE
                                                ? null
                                                : row.definition().kind().keywords())
                        .nulls(
                                NAME,
                                "module_catalog",
                                "module_schema",
                                "module_name",
                                "udt_catalog",
                                "udt_schema",
                                "udt_name");
        return typeColumns(
                        table,
                        "type_",
                        row ->
                                row.definition().isProcedure()
                                        ? Optional.empty()
                                        : Optional.of(row.definition().result().asType()))
                .column("dtd_identifier", NAME, row -> row.definition().isProcedure() ? null : "0")
                .column(
                        "routine_body",
                        VARCHAR,
                        row ->
                                row.definition().body().language().sqlName().equals("sql")
                                        ? "SQL"
                                        : "EXTERNAL")
                .column("routine_definition", VARCHAR, RoutineTables::source)
                .nulls(VARCHAR, "external_name")
                .column(
                        "external_language",
                        VARCHAR,
                        row ->
                                row.definition()
                                        .body()
                                        .language()
                                        .sqlName()
                                        .toUpperCase(Locale.ROOT))
                .constant("parameter_style", VARCHAR, "GENERAL")
                .column(
                        "is_deterministic",
                        VARCHAR,
                        row -> row.definition().options().volatility() == Volatility.IMMUTABLE)
                .constant("sql_data_access", VARCHAR, "MODIFIES")
                .column(
                        "is_null_call",
                        VARCHAR,
                        row ->
                                row.definition().isProcedure()
                                        ? null
                                        : row.definition().options().isStrict())
                .nulls(VARCHAR, "sql_path")
                .constant("schema_level_routine", VARCHAR, true)
                .constant("max_dynamic_result_sets", INT4, 0)
                .nulls(VARCHAR, "is_user_defined_cast", "is_implicitly_invocable")
                .column(
                        "security_type",
                        VARCHAR,
                        row ->
                                row.definition().options().isSecurityDefiner()
                                        ? "DEFINER"
                                        : "INVOKER")
                .nulls(
                        NAME,
                        "to_sql_specific_catalog",
                        "to_sql_specific_schema",
                        "to_sql_specific_name")
                .constant("as_locator", VARCHAR, false)
                .nulls(TIMESTAMPTZ, "created", "last_altered")
                .nulls(VARCHAR, "new_savepoint_level")
                .constant("is_udt_dependent", VARCHAR, false)
                .nulls(VARCHAR, casts("from_data_type as_locator"))
                .nulls(INT4, casts("char_max_length char_octet_length"))
                .nulls(
                        NAME,
                        casts(
                                "char_set_catalog char_set_schema char_set_name collation_catalog collation_schema collation_name"))
                .nulls(
                        INT4,
                        casts(
                                "numeric_precision numeric_precision_radix numeric_scale datetime_precision"))
                .nulls(VARCHAR, casts("interval_type"))
                .nulls(INT4, casts("interval_precision"))
                .nulls(
                        NAME,
                        casts(
                                "type_udt_catalog type_udt_schema type_udt_name scope_catalog scope_schema scope_name"))
                .nulls(INT4, casts("maximum_cardinality"))
                .nulls(NAME, casts("dtd_identifier"))
                .build();
    }

    private static String[] casts(String names) {
        return Stream.of(names.split(" ", -1))
                .map(name -> "result_cast_" + name)
                .toArray(String[]::new);
    }

    private static Stream<ParameterInfo> parametersOf(RoutineInfo routine) {
        List<Parameter> all = routine.definition().parameters();
        return IntStream.range(0, all.size())
                .mapToObj(i -> new ParameterInfo(routine, i + 1, all.get(i)));
    }

    private static SystemTable<?> parameters() {
        SystemTable.Builder<ParameterInfo> table =
                specific(
                                SystemTable.inInformationSchema(
                                        "parameters",
                                        13_334,
                                        objects ->
                                                RoutineInfo.all(objects)
                                                        .flatMap(RoutineTables::parametersOf)),
                                ParameterInfo::routine)
                        .column("ordinal_position", INT4, ParameterInfo::position)
                        .column(
                                "parameter_mode",
                                VARCHAR,
                                row ->
                                        (row.parameter().mode().isInput() ? "IN" : "")
                                                + (row.parameter().mode().isOutput() ? "OUT" : ""))
                        .constant("is_result", VARCHAR, false)
                        .constant("as_locator", VARCHAR, false)
                        .column(
                                "parameter_name",
                                NAME,
                                row ->
                                        row.parameter().name().isEmpty()
                                                ? null
                                                : row.parameter().name());
        return typeColumns(table, "", row -> Optional.of(row.parameter().type().asType()))
                .column("dtd_identifier", NAME, ParameterInfo::position)
                .column(
                        "parameter_default",
                        VARCHAR,
                        row -> row.routine().defaultOf(row.parameter()).orElse(null))
                .build();
    }
}
