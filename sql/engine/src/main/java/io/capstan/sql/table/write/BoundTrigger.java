package io.capstan.sql.table.write;

import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.function.TriggerCall;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.BuiltInTrigger;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A trigger that can be fired. Plans share it. It takes the rows of its relation, and shows the
/// function their visible columns.
final class BoundTrigger {
    /// PostgreSQL enforces foreign keys with triggers whose names begin so.
    private static final String FOREIGN_KEY_TRIGGERS = "RI_ConstraintTrigger";

    private final TriggerDefinition definition;
    private final TriggerCall.Trigger described;
    private final List<String> updatedColumns;
    private final int rowWidth;
    private final Relation relation;
    private final @Nullable BuiltInTrigger builtIn;
    private final @Nullable RowExpression condition;
    private final BoundStatement expressions;

    private BoundTrigger(CatalogNamespace names, Relation relation, TriggerDefinition definition) {
        this.definition = definition;
        List<SqlType.Field> fields =
                relation.columns().stream()
                        .filter(column -> !column.hidden())
                        .map(column -> new SqlType.Field(column.name(), column.type()))
                        .toList();
        described =
                new TriggerCall.Trigger(
                        definition.name(),
                        definition.event().timing().keywords(),
                        definition.event().forEachRow(),
                        definition.action().arguments(),
                        relation.oid(),
                        relation.schema(),
                        relation.name(),
                        SqlType.rowOf(relation.oid(), fields));
        updatedColumns =
                relation.columns().stream()
                        .filter(column ->
                                !column.hidden() && definition.columns().contains(column.number()))
                        .map(Column::name)
                        .toList();
        rowWidth = relation.columns().size();
        this.relation = relation;
        builtIn = BuiltInTrigger.withOid(definition.action().functionOid()).orElse(null);
        StatementBinder binder = StatementBinder.forDefinitions(names);
        StoredExpression stored = definition.condition();
        try {
            condition =
                    stored == null
                            ? null
                            : binder.emptyScope()
                                    .andQualified("old", relation)
                                    .andQualified("new", relation)
                                    .condition(stored, Clause.TRIGGER_WHEN);
        } catch (SqlException error) {
            throw error.withoutPosition();
        }
        expressions = binder.finish();
    }

    /// In the order in which they fire.
    static List<BoundTrigger> of(CatalogNamespace names, RelationDefinition relation) {
        List<TriggerDefinition> all = TriggerDefinition.of(names.catalog(), relation.oid());
        return all.isEmpty()
                ? List.of()
                : all.stream()
                        .map(trigger -> new BoundTrigger(names, names.relation(relation), trigger))
                        .toList();
    }

    TriggerDefinition definition() {
        return definition;
    }

    /// The number of visible columns.
    int width() {
        return described.rowType().fields().size();
    }

    boolean precedesForeignKeys() {
        return definition.name().compareTo(FOREIGN_KEY_TRIGGERS) < 0;
    }

    boolean firesFor(WriteOperation operation, Collection<String> assigned, boolean isReplica) {
        if (builtIn != null
                && operation == WriteOperation.UPDATE
                && BuiltInTriggers.ignores(builtIn, definition.action().arguments(), assigned))
            return false;
        return definition.firing().includes(isReplica)
                && definition.event().includes(operation)
                && (operation != WriteOperation.UPDATE
                        || updatedColumns.isEmpty()
                        || !Collections.disjoint(updatedColumns, assigned));
    }

    /// Its WHEN for the rows of one statement.
    Predicate<RowChange> startCondition(WriteContext context) {
        RowExpression when = condition;
        if (when == null) return _ -> true;
        Execution execution = expressions.start(context, new Object[0]);
        return change -> {
            @Nullable Object[] both = new Object[2 * rowWidth];
            if (change.before() != null) System.arraycopy(change.before(), 0, both, 0, rowWidth);
            if (change.after() != null)
                System.arraycopy(change.after(), 0, both, rowWidth, rowWidth);
            return Objects.equals(when.evaluate(execution, both), true);
        };
    }

    /// Returns the function's row, or null. A statement trigger gets a change without rows.
    @Nullable RecordValue fire(
            WriteOperation operation,
            RowChange change,
            List<TriggerCall.TransitionTable> tables,
            WriteContext context) {
        var call =
                new TriggerCall(
                        described,
                        operation.name(),
                        record(change.before()),
                        record(change.after()),
                        tables,
                        (ofNewRow, column) -> systemValue(change, ofNewRow, column));
        context.functions().checkInterrupt();
        if (builtIn != null) return BuiltInTriggers.call(builtIn, call, context);
        TransactionTriggers running = context.deferredChecks().triggers();
        running.enter();
        try {
            return context.functions()
                    .routines()
                    .callTrigger(definition.action().functionOid(), call);
        } finally {
            running.leave();
        }
    }

    private @Nullable RecordValue record(@Nullable Object @Nullable [] row) {
        return row == null
                ? null
                : new RecordValue(
                        described.rowType().fields(),
                        Arrays.asList(LargeValue.loadAll(Arrays.copyOf(row, width()))));
    }

    /// A row that is not stored yet has none of its own.
    private @Nullable Object systemValue(RowChange change, boolean ofNewRow, String column) {
        @Nullable Object[] row = ofNewRow ? change.after() : change.before();
        if (row == null) return null;
        if (!(relation instanceof StoredTable table))
            throw SqlException.unsupported(column + " of the row of a view");
        if (column.equals(Column.TABLEOID.name())) return (long) table.oid();
        if (ofNewRow && definition.event().timing() != TriggerDefinition.Timing.AFTER)
            throw SqlException.unsupported("NEW." + column + " in a BEFORE trigger");
        if (column.equals(Column.CTID.name())) return table.tidOf(row);
        table.requireVersions();
        return row[width()];
    }

    /// Both rows, as a queue keeps them.
    @Nullable Object[] pack(RowChange change) {
        @Nullable Object[] first = change.before() != null ? change.before() : change.after();
        if (first == null) return new Object[0];
        boolean both = change.before() != null && change.after() != null;
        @Nullable Object[] values = Arrays.copyOf(first, both ? 2 * rowWidth : rowWidth);
        if (both) System.arraycopy(change.after(), 0, values, rowWidth, rowWidth);
        return values;
    }

    RowChange unpack(WriteOperation operation, @Nullable Object[] values) {
        if (!definition.event().forEachRow()) return RowChange.NONE;
        return switch (operation) {
            case INSERT -> new RowChange(null, values);
            case DELETE, TRUNCATE -> new RowChange(values, null);
            case UPDATE ->
                    new RowChange(
                            Arrays.copyOf(values, rowWidth),
                            Arrays.copyOfRange(values, rowWidth, values.length));
        };
    }
}
