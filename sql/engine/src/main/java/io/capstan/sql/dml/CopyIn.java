package io.capstan.sql.dml;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.copy.CopyOptions;
import io.capstan.sql.copy.CopyReader;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.write.CommandProgress;
import io.capstan.sql.table.write.EmptyTableLoad;
import io.capstan.sql.table.write.RowBatches;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowChanges;
import io.capstan.sql.table.write.TableChanges;
import io.capstan.sql.table.write.ViewChanges;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.table.write.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// COPY FROM STDIN: an INSERT of the rows that the client sends.
public final class CopyIn {
    private final WriteContext context;
    private final Relation target;
    private final Optional<WritableTable> storedTarget;
    private final Supplier<RowChanges> destination;
    private final List<Integer> positions = new ArrayList<>();
    private final List<ResultColumn> columns = new ArrayList<>();
    private final CopyOptions options;
    private final Predicate<@Nullable Object[]> wanted;
    private boolean rowByRow;
    private final boolean callsStableRoutines;
    private long rowsRead;
    private long rowsWritten;

    /// Does everything that may have to be repeated, because the client sends its data only once.
    public CopyIn(Command.CopyFrom copy, WriteContext context) {
        this.context = context;
        QualifiedName name = copy.table();
        RelationDefinition relation =
                TargetColumns.relation(
                        new QualifiedName(
                                name.database(),
                                name.schema(),
                                name.name(),
                                SqlException.NO_POSITION),
                        context);
        List<Name> names =
                copy.columns().stream()
                        .map(column -> new Name(column, SqlException.NO_POSITION))
                        .toList();
        if (relation instanceof ViewDefinition view) {
            ViewChanges.Triggers triggers = triggersOf(view);
            target = context.names().relation(view);
            storedTarget = Optional.empty();
            destination =
                    () ->
                            new ViewChanges(
                                    triggers, WriteOperation.INSERT, context, List.of(), List.of());
            positions.addAll(TargetColumns.positions(target, names));
            rowByRow = true;
            callsStableRoutines = false;
        } else {
            WritableTable table = TargetColumns.table(relation, context);
            target = table.stored();
            storedTarget = Optional.of(table);
            destination = () -> insertsInto(table);
            // Unlike COPY TO, this cannot take a column twice.
            var _ = TargetColumns.positions(table.definition(), names);
            for (TableColumn column : CopyColumns.of(table.definition(), copy.columns()))
                positions.add(table.definition().position(column.number()));
            boolean usesDefaults = positions.size() < table.definition().columns().size();
            rowByRow = table.hasBeforeTriggers() || (usesDefaults && table.called().unbatchable());

            callsStableRoutines = table.called().stableRoutines();
        }
        for (int position : positions) {
            Column column = target.columns().get(position);
            columns.add(
                    new ResultColumn(column.name(), column.type(), target.oid(), column.number()));
        }
        context.require(
                Need.of(SqlPrivilege.INSERT, target)
                        .onColumns(
                                positions.stream()
                                        .map(position -> target.columns().get(position).number())
                                        .toList()));
        this.options = options(copy.options(), true, columns);
        wanted = copy.where() == null ? _ -> true : condition(copy.where());
        if (relation instanceof TableDefinition table)
            context.transaction().protection().dependOn(table);
        storedTarget.ifPresent(table -> table.dependOnParents(context));
    }

    private ViewChanges.Triggers triggersOf(ViewDefinition view) {
        if (TriggerDefinition.replaces(
                context.names().catalog(), view.oid(), WriteOperation.INSERT))
            return new ViewChanges.Triggers(context.names(), view);
        throw SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, "cannot copy to view \"%s\"", view.name())
                .withHint("To enable copying to a view, provide an INSTEAD OF INSERT trigger.");
    }

    private Predicate<@Nullable Object[]> condition(Expr where) {
        StatementBinder binder = StatementBinder.forDefinitions(context.names());
        RowExpression condition =
                binder.scope(target.name(), target.columns()).condition(where, Clause.COPY_WHERE);
        Execution execution = binder.finish().start(context, new Object[0]);
        rowByRow |= execution.isRowByRow();
        return row -> Objects.equals(condition.evaluate(execution, row), true);
    }

    /// Checks the options of a COPY in either direction.
    public static CopyOptions options(
            List<Option> written, boolean isFrom, List<ResultColumn> columns) {
        List<CopyOptions.Option> options =
                written.stream()
                        .map(option ->
                                new CopyOptions.Option(
                                        option.name(),
                                        option.value() == null
                                                ? option.columns()
                                                : List.of(option.value()),
                                        option.position()))
                        .toList();
        return CopyOptions.of(options, isFrom, columns.stream().map(ResultColumn::name).toList());
    }

    /// Returns the number of rows.
    public long run(SqlClient client) {
        return context.progress()
                .show(CommandProgress.COPY_FROM, target.oid(), 0, () -> load(client));
    }

    private long load(SqlClient client) {
        CopyReader reader =
                CopyReader.open(options, target.name(), columns, client, context.functions());
        if (rowByRow && callsStableRoutines) {
            context.view().freeze(context.memory());
            context.view().mayReadAnyTable();
        }
        RowChanges changes = destination.get();
        RowCursor rows = () -> nextRow(reader, changes);
        if (rowByRow) {
            changes.start(false);
            RowBatches.rowByRow(rows, context, changes, row -> insert(row, changes));
            context.writes().finish();
        } else {
            var batches = new RowBatches(rows, context);
            Optional<EmptyTableLoad> load =
                    storedTarget
                            .filter(_ -> batches.isLarge())
                            .flatMap(table -> EmptyTableLoad.begin(table, context));
            insertAll(
                    batches,
                    load.map(EmptyTableLoad::target).map(this::insertsInto).orElse(changes));
            load.ifPresent(EmptyTableLoad::finish);
        }
        return rowsWritten;
    }

    private RowChanges insertsInto(WritableTable table) {
        return new TableChanges(table, WriteOperation.INSERT, context, List.of(), List.of());
    }

    private void insertAll(RowBatches batches, RowChanges changes) {
        changes.start(batches.isLarge());
        batches.forEach(batch -> {
            insert(batch, changes);
            changes.endBatch();
        });
        context.writes().finish();
    }

    private void insert(List<@Nullable Object[]> rows, RowChanges changes) {
        for (RowChange done : changes.apply(RowChange.inserting(rows)))
            if (done != null) rowsWritten++;
    }

    private @Nullable Object @Nullable [] nextRow(CopyReader reader, RowChanges rules) {
        @Nullable Object[] row = readRow(reader, rules);
        while (row != null && !wanted.test(row)) row = readRow(reader, rules);
        return row;
    }

    private @Nullable Object @Nullable [] readRow(CopyReader reader, RowChanges rules) {
        @Nullable Object[] values = reader.next();
        if (values == null) return null;
        context.progress().update(++rowsRead, reader.bytesRead());
        @Nullable Object[] row = rules.newRow();
        for (int i = 0; i < values.length; i++) row[positions.get(i)] = values[i];
        rules.complete(row);

        return row;
    }
}
