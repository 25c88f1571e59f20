package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;
import static io.capstan.sql.type.SqlType.VARCHAR;

import io.capstan.core.Bytes;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.BuiltInTrigger;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the system tables show of triggers, and their definitions as SQL.
final class TriggerTables {
    /// One operation of a trigger, which the SQL standard counts as a trigger of its own.
    private record StandardTrigger(
            TriggerDefinition trigger, RelationInfo relation, WriteOperation operation) {}

    private record UpdatedColumn(TriggerDefinition trigger, RelationInfo relation, String column) {}

    private TriggerTables() {}

    static List<SystemTable<?>> all() {
        return List.of(triggers(), triggeredUpdateColumns());
    }

    private static Stream<TriggerDefinition> definitions(CatalogObjects objects) {
        return objects.entries(TriggerDefinition.class);
    }

    static Stream<AddedRows.Row> pgTrigger(CatalogObjects objects) {
        return definitions(objects)
                .map(trigger -> {
                    TriggerDefinition.Constraint constraint = trigger.constraint();
                    TriggerDefinition.Action action = trigger.action();
                    return new AddedRows.Row()
                            .with("oid", trigger.oid())
                            .with("tgrelid", trigger.relationOid())
                            .with("tgparentid", trigger.origin())
                            .with("tgname", trigger.name())
                            .with("tgfoid", action.functionOid())
                            .with("tgtype", type(trigger.event()))
                            .with("tgenabled", trigger.firing().name().charAt(0))
                            .with("tgisinternal", false)
                            .with(
                                    "tgconstrrelid",
                                    constraint == null ? 0 : constraint.referencedOid())
                            .with("tgconstrindid", 0)
                            .with("tgconstraint", constraint == null ? 0 : constraint.oid())
                            .with("tgdeferrable", constraint != null && constraint.deferrable())
                            .with(
                                    "tginitdeferred",
                                    constraint != null && constraint.initiallyDeferred())
                            .with("tgnargs", action.arguments().size())
                            .with("tgattr", trigger.columns())
                            .with(
                                    "tgargs",
                                    Bytes.utf8(
                                            action.arguments().stream()
                                                    .map(argument -> argument + '\0')
                                                    .collect(Collectors.joining())))
                            .with(
                                    "tgqual",
                                    trigger.condition() == null ? null : trigger.condition().sql())
                            .with("tgoldtable", action.oldTable())
                            .with("tgnewtable", action.newTable());
                });
    }

    static Stream<AddedRows.Row> pgProc() {
        return Stream.of(BuiltInTrigger.values())
                .map(function ->
                        new AddedRows.Row()
                                .with("oid", function.oid())
                                .with("proname", function.functionName())
                                .with("pronamespace", CatalogObjects.PG_CATALOG.oid())
                                .with("prokind", 'f')
                                .with("proisstrict", false)
                                .with("proretset", false)
                                .with("provolatile", 'v')
                                .with("pronargs", 0)
                                .with("pronargdefaults", 0)
                                .with("provariadic", 0)
                                .with("prorows", 0f)
                                .with("prorettype", SqlType.of(TypeKind.TRIGGER).oid())
                                .with("proargtypes", List.of())
                                .with("prosrc", function.functionName()));
    }

    /// The bits of `pg_relation_is_updatable` for the operations that triggers take the place of.
    static int replacedOperations(CatalogObjects objects, RelationInfo view) {
        SqlCatalog catalog = objects.catalog();
        return (TriggerDefinition.replaces(catalog, view.oid(), WriteOperation.INSERT)
                        ? Updatability.INSERT
                        : 0)
                | (TriggerDefinition.replaces(catalog, view.oid(), WriteOperation.UPDATE)
                        ? Updatability.UPDATE
                        : 0)
                | (TriggerDefinition.replaces(catalog, view.oid(), WriteOperation.DELETE)
                        ? Updatability.DELETE
                        : 0);
    }

    /// The bits of `tgtype`.
    private static int type(TriggerDefinition.Event event) {
        int bits =
                switch (event.timing()) {
                    case BEFORE -> 2;
                    case AFTER -> 0;
                    case INSTEAD_OF -> 64;
                };
        for (WriteOperation operation : event.operations())
            bits |=
                    switch (operation) {
                        case INSERT -> 4;
                        case DELETE -> 8;
                        case UPDATE -> 16;
                        case TRUNCATE -> 32;
                    };
        return bits | (event.forEachRow() ? 1 : 0);
    }

    static Stream<AddedRows.Row> pgConstraint(CatalogObjects objects) {
        return definitions(objects)
                .filter(trigger -> trigger.constraint() != null)
                .map(trigger -> {
                    TriggerDefinition.Constraint constraint =
                            Objects.requireNonNull(trigger.constraint());
                    return new AddedRows.Row()
                            .with("oid", constraint.oid())
                            .with("conname", trigger.name())
                            .with(
                                    "connamespace",
                                    relation(objects, trigger.relationOid()).schema().oid())
                            .with("contype", 't')
                            .with("condeferrable", constraint.deferrable())
                            .with("condeferred", constraint.initiallyDeferred())
                            .with("convalidated", true)
                            .with("conrelid", trigger.relationOid())
                            .with("conindid", 0)
                            .with("conparentid", 0)
                            .with("confrelid", 0)
                            .with("confupdtype", ' ')
                            .with("confdeltype", ' ')
                            .with("confmatchtype", ' ')
                            .with("conislocal", true)
                            .with("coninhcount", 0)
                            .with("connoinherit", true);
                });
    }

    /// The column of `information_schema.views` that says whether a trigger takes the place of this
    /// operation.
    static BiFunction<CatalogObjects, RelationInfo, @Nullable Object> replaces(
            WriteOperation operation) {
        return (objects, view) ->
                TriggerDefinition.replaces(objects.catalog(), view.oid(), operation);
    }

    private static RelationInfo relation(CatalogObjects objects, int oid) {
        return objects.relation(oid).orElseThrow();
    }

    private static SystemTable<?> triggers() {
        return SystemTable.inInformationSchema("triggers", 13_520, TriggerTables::standardTriggers)
                .databaseName("trigger_catalog")
                .column("trigger_schema", NAME, row -> row.relation.schema().name())
                .column("trigger_name", NAME, row -> row.trigger.name())
                .column("event_manipulation", VARCHAR, row -> row.operation.name())
                .databaseName("event_object_catalog")
                .column("event_object_schema", NAME, row -> row.relation.schema().name())
                .column("event_object_table", NAME, row -> row.relation.name())
                .lookup("action_order", INT4, TriggerTables::order)
                .column(
                        "action_condition",
                        VARCHAR,
                        row ->
                                row.trigger.condition() == null
                                        ? null
                                        : row.trigger.condition().sql())
                .lookup(
                        "action_statement",
                        VARCHAR,
                        (objects, row) -> callSql(objects, row.trigger.action()))
                .column(
                        "action_orientation",
                        VARCHAR,
                        row -> row.trigger.event().forEachRow() ? "ROW" : "STATEMENT")
                .column("action_timing", VARCHAR, row -> row.trigger.event().timing().keywords())
                .column("action_reference_old_table", NAME, row -> row.trigger.action().oldTable())
                .column("action_reference_new_table", NAME, row -> row.trigger.action().newTable())
                .nulls(NAME, "action_reference_old_row", "action_reference_new_row")
                .nulls(TIMESTAMPTZ, "created")
                .build();
    }

    private static Stream<StandardTrigger> standardTriggers(CatalogObjects objects) {
        return definitions(objects)
                .flatMap(trigger ->
                        trigger.event().operations().stream()
                                .filter(operation -> operation != WriteOperation.TRUNCATE)
                                .map(operation ->
                                        new StandardTrigger(
                                                trigger,
                                                relation(objects, trigger.relationOid()),
                                                operation)));
    }

    private static int order(CatalogObjects objects, StandardTrigger row) {
        TriggerDefinition.Event event = row.trigger.event();
        return 1
                + TriggerDefinition.of(objects.catalog(), row.relation.oid()).stream()
                        .filter(other ->
                                other.event().timing() == event.timing()
                                        && other.event().forEachRow() == event.forEachRow()
                                        && other.event().includes(row.operation))
                        .toList()
                        .indexOf(row.trigger);
    }

    private static SystemTable<?> triggeredUpdateColumns() {
        return SystemTable.inInformationSchema(
                        "triggered_update_columns",
                        13_521,
                        objects ->
                                definitions(objects)
                                        .flatMap(trigger -> {
                                            RelationInfo relation =
                                                    relation(objects, trigger.relationOid());
                                            return columnNames(objects, trigger, relation)
                                                    .map(column ->
                                                            new UpdatedColumn(
                                                                    trigger, relation, column));
                                        }))
                .databaseName("trigger_catalog")
                .column("trigger_schema", NAME, row -> row.relation.schema().name())
                .column("trigger_name", NAME, row -> row.trigger.name())
                .databaseName("event_object_catalog")
                .column("event_object_schema", NAME, row -> row.relation.schema().name())
                .column("event_object_table", NAME, row -> row.relation.name())
                .column("event_object_column", NAME, UpdatedColumn::column)
                .build();
    }

    private static Stream<String> columnNames(
            CatalogObjects objects, TriggerDefinition trigger, RelationInfo relation) {
        return PgAttributeRow.of(objects, relation)
                .filter(column -> trigger.columns().contains(column.number()))
                .sorted(
                        Comparator.comparingInt(
                                column -> trigger.columns().indexOf(column.number())))
                .map(PgAttributeRow::name);
    }

    /// The answer of `pg_get_triggerdef`.
    static Optional<String> definitionSql(CatalogObjects objects, long oid, boolean pretty) {
        return objects.catalog()
                .object(TriggerDefinition.class, (int) oid)
                .map(trigger -> sql(objects, trigger, pretty));
    }

    private static String sql(CatalogObjects objects, TriggerDefinition trigger, boolean pretty) {
        RelationInfo relation = relation(objects, trigger.relationOid());
        TriggerDefinition.Constraint constraint = trigger.constraint();
        TriggerDefinition.Action action = trigger.action();
        var sql = new StringJoiner(" ");
        sql.add(constraint == null ? "CREATE TRIGGER" : "CREATE CONSTRAINT TRIGGER")
                .add(Identifiers.quote(trigger.name()))
                .add(trigger.event().timing().keywords());
        String columns =
                columnNames(objects, trigger, relation)
                        .map(Identifiers::quote)
                        .collect(Collectors.joining(", "));
        sql.add(
                trigger.event().operations().stream()
                        .map(operation ->
                                operation == WriteOperation.UPDATE && !columns.isEmpty()
                                        ? "UPDATE OF " + columns
                                        : operation.name())
                        .collect(Collectors.joining(" OR ")));
        sql.add("ON").add(pretty ? objects.shortName(relation) : relation.qualifiedName());
        if (constraint != null) {
            if (constraint.referencedOid() != 0)
                sql.add("FROM")
                        .add(objects.shortName(relation(objects, constraint.referencedOid())));
            sql.add(constraint.deferrable() ? "DEFERRABLE" : "NOT DEFERRABLE")
                    .add(
                            constraint.initiallyDeferred()
                                    ? "INITIALLY DEFERRED"
                                    : "INITIALLY IMMEDIATE");
        }
        if (action.hasTransitionTables()) sql.add("REFERENCING");
        if (action.oldTable() != null)
            sql.add("OLD TABLE AS").add(Identifiers.quote(action.oldTable()));
        if (action.newTable() != null)
            sql.add("NEW TABLE AS").add(Identifiers.quote(action.newTable()));
        sql.add(trigger.event().forEachRow() ? "FOR EACH ROW" : "FOR EACH STATEMENT");
        StoredExpression condition = trigger.condition();
        if (condition != null)
            sql.add(
                    "WHEN ("
                            + new DefinitionPrinter(objects, pretty).expression(condition.sql())
                            + ")");
        return sql.add(callSql(objects, action)).toString();
    }

    private static String callSql(CatalogObjects objects, TriggerDefinition.Action action) {
        String function =
                BuiltInTrigger.withOid(action.functionOid())
                        .map(BuiltInTrigger::functionName)
                        .orElseGet(() -> {
                            SchemaObject routine =
                                    objects.catalog()
                                            .object(SchemaObject.class, action.functionOid())
                                            .orElseThrow();
                            return new ObjectDescriptions(
                                            objects.catalog(), objects.session().searchPath())
                                    .name(routine.schemaOid(), routine.name());
                        });
        return action.arguments().stream()
                .map(argument -> "'" + argument.replace("'", "''") + "'")
                .collect(Collectors.joining(", ", "EXECUTE FUNCTION " + function + "(", ")"));
    }

    /// The answer of `pg_get_constraintdef` for a constraint trigger.
    static Optional<String> constraintSql(CatalogObjects objects, long oid) {
        return definitions(objects)
                .flatMap(trigger -> Stream.ofNullable(trigger.constraint()))
                .filter(constraint -> constraint.oid() == oid)
                .findFirst()
                .map(constraint ->
                        "TRIGGER"
                                + (constraint.deferrable() ? " DEFERRABLE" : "")
                                + (constraint.initiallyDeferred() ? " INITIALLY DEFERRED" : ""));
    }
}
