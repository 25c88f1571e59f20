package io.capstan.sql.system;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/// The functions that read the catalog. Given an oid that no object has, they return NULL.
public final class SystemFunctions {
    /// A function whose result is NULL if it finds nothing.
    private interface Lookup {
        Optional<?> find(CatalogObjects objects, Arguments arguments);
    }

    private final FunctionRegistry registry;

    private SystemFunctions(FunctionRegistry registry) {
        this.registry = registry;
    }

    /// Adds the functions. They ask their context for a [SystemSession].
    public static void register(FunctionRegistry registry) {
        var functions = new SystemFunctions(registry.stable());
        functions.addDefinitions();
        functions.addNames();
        functions.addVisibility();
        functions.addComments();
        functions.addAbsentFeatures();
        ServerFunctions.register(registry.stable());
        StandardFunctions.register(registry);
        MonitorViews.register(registry);
        StatisticsViews.register(registry.stable());
        ExtensionTables.register(registry.stable());
        SizeFunctions.register(registry.stable());
        InspectionFunctions.register(registry.stable());
        StatementViews.register(registry);
        SagaView.register(registry);
        PartitionTables.register(registry.stable());
        PublicationTables.register(registry.stable());
        PrivilegeFunctions.register(registry.stable());
    }

    private void addDefinitions() {
        add(
                "pg_get_expr(pg_node_tree, oid, bool?) text",
                (objects, a) -> Optional.of(printer(objects, a, 2).expression(a.text(0))));
        add("pg_get_indexdef(oid) text", SystemFunctions::indexDefinition);
        add("pg_get_indexdef(oid, int4, bool) text", SystemFunctions::indexDefinition);
        add(
                "pg_get_constraintdef(oid, bool?) text",
                (objects, a) ->
                        objects.constraint(a.int8(0))
                                .map(printer(objects, a, 1)::constraint)
                                .or(() ->
                                        UserTypeTables.checkDefinition(
                                                printer(objects, a, 1), a.int8(0)))
                                .or(() -> TriggerTables.constraintSql(objects, a.int8(0))));
        add(
                "pg_get_statisticsobjdef(oid) text",
                (objects, a) ->
                        StatisticsObjectTables.find(objects, a.int8(0))
                                .map(found -> StatisticsObjectTables.definition(objects, found)));
        add(
                "pg_get_statisticsobjdef_columns(oid) text",
                (objects, a) ->
                        StatisticsObjectTables.find(objects, a.int8(0))
                                .map(found -> StatisticsObjectTables.keys(objects, found)));
        add(
                "pg_relation_is_updatable(regclass, bool) int4",
                (objects, a) ->
                        objects.relation(a.int8(0))
                                .map(found ->
                                        (long)
                                                (Updatability.operations(objects, found)
                                                        | (a.bool(1)
                                                                ? TriggerTables.replacedOperations(
                                                                        objects, found)
                                                                : 0)))
                                .or(() -> Optional.of(0L)));
        add(
                "pg_column_is_updatable(regclass, int2, bool) bool",
                (objects, a) ->
                        Optional.of(
                                objects.relation(a.int8(0))
                                        .filter(found ->
                                                Updatability.ofColumn(
                                                        objects, found, (int) a.int8(1)))
                                        .isPresent()));
        add(
                "pg_get_viewdef(oid, bool?) text",
                (objects, a) -> viewDefinition(printer(objects, a, 1), a.int8(0), 0));
        add(
                "pg_get_viewdef(oid, int4) text",
                (objects, a) ->
                        viewDefinition(new DefinitionPrinter(objects, true), a.int8(0), a.int4(1)));
        add(
                "pg_get_viewdef(text, bool?) text",
                (objects, a) ->
                        viewDefinition(printer(objects, a, 1), relationOid(objects, a.text(0)), 0));
        add(
                "pg_get_function_result(oid) text",
                (objects, a) ->
                        RoutineInfo.find(objects, a.int8(0))
                                .flatMap(RoutineInfo::resultSql)
                                .or(() ->
                                        FunctionInfo.find(objects, a.int8(0))
                                                .map(FunctionInfo::resultSql)));
        add(
                "pg_get_function_arguments(oid) text",
                (objects, a) -> arguments(objects, a.int8(0), true));
        add(
                "pg_get_function_identity_arguments(oid) text",
                (objects, a) -> arguments(objects, a.int8(0), false));
        add(
                "pg_get_functiondef(oid) text",
                (objects, a) -> RoutineInfo.find(objects, a.int8(0)).map(RoutineInfo::createSql));
        add(
                "pg_get_function_sqlbody(oid) text",
                (objects, a) ->
                        RoutineInfo.find(objects, a.int8(0)).flatMap(RoutineInfo::standardBody));
        add(
                "pg_get_function_arg_default(oid, int4) text",
                (objects, a) ->
                        RoutineInfo.find(objects, a.int8(0))
                                .flatMap(routine -> routine.defaultAt(a.int4(1))));
        add(
                "pg_get_triggerdef(oid, bool?) text",
                (objects, a) ->
                        TriggerTables.definitionSql(objects, a.int8(0), a.has(1) && a.bool(1))
                                .or(() ->
                                        DisabledTrigger.find(objects, a.int8(0))
                                                .map(DisabledTrigger::sql)));
        add(
                "pg_get_ruledef(oid, bool?) text",
                (objects, a) ->
                        ViewRules.viewOf(objects, a.int8(0))
                                .map(view ->
                                        "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO "
                                                + (a.has(1) && a.bool(1)
                                                        ? objects.shortName(view)
                                                        : view.qualifiedName())
                                                + " DO INSTEAD "
                                                + printer(objects, a, 1).view(view, 0)));
        registry.scalar("oidvectortypes(oidvector) text", SystemFunctions::typeNames);
    }

    private static Optional<String> arguments(
            CatalogObjects objects, long oid, boolean withDefaults) {
        return RoutineInfo.find(objects, oid)
                .map(routine -> routine.argumentsSql(withDefaults))
                .or(() -> FunctionInfo.find(objects, oid).map(FunctionInfo::parametersSql));
    }

    private void addNames() {
        for (SqlType type :
                List.of(SqlType.REGCLASS, SqlType.REGNAMESPACE, SqlType.REGPROC, SqlType.REGROLE)) {
            addByName(
                    "to_" + type.name() + "(text) " + type.name(),
                    (objects, a) ->
                            ObjectNames.findOid(
                                            objects,
                                            type.kind(),
                                            Parser.parseQualifiedName(a.text(0)))
                                    .map(Integer::longValue));
        }
        addByName(
                "to_regtype(text) regtype",
                (objects, a) -> TypeInfo.oid(objects, Parser.parseTypeName(a.text(0))));
        addByName(
                "to_regprocedure(text) regprocedure",
                (objects, a) ->
                        ObjectNames.findOverload(objects, a.text(0)).map(Integer::longValue));
        addByName(
                "to_regoper(text) regoper",
                (objects, a) -> new OperatorNames(objects, TypeKind.REGOPER).find(a.text(0)));
        addByName(
                "to_regoperator(text) regoperator",
                (objects, a) -> new OperatorNames(objects, TypeKind.REGOPERATOR).find(a.text(0)));
        add("pg_get_serial_sequence(text, text) text", SystemFunctions::serialSequence);
        add("pg_sequence_last_value(regclass) int8", SystemFunctions::lastValue);
        registry.scalar(
                "pg_identify_object(oid, oid, int4) (type text, schema text, name text, identity text)",
                ObjectIdentity::of);
    }

    private void addVisibility() {
        add(
                "pg_table_is_visible(oid) bool",
                (objects, a) -> objects.relation(a.int8(0)).map(objects::isVisible));
        add(
                "pg_type_is_visible(oid) bool",
                (objects, a) -> TypeInfo.find(objects, a.int8(0)).map(TypeInfo::isVisible));
        // All of these are in pg_catalog, which every search path includes.
        add(
                "pg_function_is_visible(oid) bool",
                (objects, a) ->
                        RoutineInfo.find(objects, a.int8(0))
                                .map(RoutineInfo::isVisible)
                                .or(() ->
                                        FunctionInfo.find(objects, a.int8(0))
                                                .map(found -> !found.yieldsToRoutine(objects))));
        add(
                "pg_operator_is_visible(oid) bool",
                (objects, a) ->
                        new OperatorNames(objects, TypeKind.REGOPERATOR).isVisible(a.int8(0)));
        add(
                "pg_opclass_is_visible(oid) bool",
                (_, a) ->
                        SqlType.all().stream()
                                .filter(type -> TypeProperties.operatorClass(type) == a.int8(0))
                                .findFirst()
                                .map(_ -> true));
        CollationInfo.register(registry);
    }

    private void addComments() {
        add(
                "col_description(oid, int4) text",
                (objects, a) -> comment(objects, a.int8(0), a.int4(1)).map(ObjectComment::text));
        add(
                "obj_description(oid, name?) text",
                (objects, a) ->
                        comment(objects, a.int8(0), 0)
                                .filter(comment ->
                                        !a.has(1) || isListedIn(objects, comment, a.text(1)))
                                .map(ObjectComment::text)
                                .or(() -> ExtensionTables.initialComment(objects, a.int8(0))));
    }

    /// psql's queries name these. No oid belongs to an object of the kinds they describe.
    private void addAbsentFeatures() {

        add(
                "shobj_description(oid, name) text",
                (objects, a) -> RoleTables.comment(objects, a.int8(0), a.text(1)));
        SearchTables.register(registry);
        for (String kind : List.of("statistics_obj", "conversion", "opfamily")) {
            add("pg_" + kind + "_is_visible(oid) bool", (_, _) -> Optional.empty());
        }
    }

    private void addByName(String signature, Lookup lookup) {
        add(
                signature,
                (objects, a) ->
                        objects.findCurrent(each -> lookup.find(each, a).map(Object.class::cast)));
    }

    private void add(String signature, Lookup lookup) {
        registry.scalar(
                signature, a -> lookup.find(CatalogObjects.of(a.context()), a).orElse(null));
    }

    private static DefinitionPrinter printer(CatalogObjects objects, Arguments a, int prettyIndex) {
        return new DefinitionPrinter(objects, a.has(prettyIndex) && a.bool(prettyIndex));
    }

    private static Optional<String> indexDefinition(CatalogObjects objects, Arguments a) {
        if (!(objects.relation(a.int8(0)).orElse(null) instanceof RelationInfo.Index index)) {
            return Optional.empty();
        }
        DefinitionPrinter printer = printer(objects, a, 2);
        int part = a.int4Or(1, 0);
        return Optional.of(part == 0 ? printer.index(index) : printer.indexKey(index, part));
    }

    private static Optional<String> viewDefinition(
            DefinitionPrinter printer, long oid, int wrapColumn) {
        return printer.objects().storedQuery(oid).map(view -> printer.view(view, wrapColumn));
    }

    private static Optional<String> serialSequence(CatalogObjects objects, Arguments a) {
        RelationInfo table = objects.relation(relationOid(objects, a.text(0))).orElseThrow();
        String name = a.text(1);
        Optional<PgAttributeRow> column =
                PgAttributeRow.of(objects, table)
                        .filter(each -> each.name().equals(name))
                        .findFirst();
        if (column.isEmpty()) {
            throw ObjectNames.missing(
                    SqlState.UNDEFINED_COLUMN, "column \"" + name + "\" of relation", table.name());
        }
        var owner = new SequenceDefinition.Owner(table.oid(), column.get().number());
        return objects.catalog().sequencesOf(table.oid()).stream()
                .filter(sequence -> owner.equals(sequence.owner()))
                .findFirst()
                .flatMap(sequence -> objects.relation(sequence.oid()))
                .map(SchemaMember::qualifiedName);
    }

    private static Optional<Long> lastValue(CatalogObjects objects, Arguments a) {
        RelationInfo relation = objects.relation(a.int8(0)).orElse(null);
        if (relation == null) {
            return Optional.empty();
        }
        if (!(relation instanceof RelationInfo.Sequence(_, SequenceDefinition sequence))) {
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a sequence", relation.name());
        }
        if (!objects.mayRead(sequence)) {
            throw SqlErrors.of(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied for sequence %s",
                    sequence.name());
        }
        return Optional.ofNullable(
                objects.session().lastValues(List.of(sequence)).get(sequence.oid()));
    }

    private static String typeNames(Arguments a) {
        return a.array(0).elements().stream()
                .map(oid ->
                        ObjectNames.findName(
                                        CatalogObjects.of(a.context()),
                                        TypeKind.REGTYPE,
                                        (Long) Objects.requireNonNull(oid))
                                .orElseGet(() -> FunctionInfo.typeName((Long) oid)))
                .collect(Collectors.joining(", "));
    }

    private static Optional<ObjectComment> comment(CatalogObjects objects, long oid, int column) {
        return objects.catalog().commentsOn((int) oid).stream()
                .filter(comment -> comment.column() == column)
                .findFirst();
    }

    private static boolean isListedIn(
            CatalogObjects objects, ObjectComment comment, String systemTable) {
        return objects.relation(objects.systemTableOf(comment))
                .orElseThrow()
                .name()
                .equals(systemTable);
    }

    private static long relationOid(CatalogObjects objects, String name) {
        return ObjectNames.oid(objects.session(), TypeKind.REGCLASS, name);
    }
}
