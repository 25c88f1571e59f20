package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.dml.AffectedRows;
import io.capstan.sql.dml.BatchRules;
import io.capstan.sql.dml.DmlPlan;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.ExecutionStatistics;
import io.capstan.sql.plan.Assumptions;
import io.capstan.sql.plan.LateOutputs;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.plan.PlanPrinter;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvFreshness;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.TableContext;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The plan of a query, INSERT, UPDATE or DELETE.
final class RowPlan implements Plan {
    private sealed interface Body {}

    private record Reading(QueryPlan plan) implements Body {}

    private record Writing(DmlPlan plan) implements Body {}

    private static final long ALL_ROWS = Long.MAX_VALUE;

    /// What a cursor reads. Its next row may be costly and never fetched.
    private static final long SOME_ROWS = Integer.MAX_VALUE;

    private final SessionContext context;
    private final Body body;
    private final BoundStatement bound;
    private final boolean isReplayable;
    private final boolean onlyReads;
    private boolean writesOnlyAvailableTables;
    private @Nullable List<Integer> readOids;
    private @Nullable List<TableDefinition> tables;
    private @Nullable List<Keyspace> wholeRowTargets;
    private @Nullable TableDefinition directTable;
    private @Nullable PlanVariants variants;
    private final Optional<List<ResultColumn>> columns;

    RowPlan(Statement statement, StatementBinder binder, SessionContext context) {
        this.context = context;
        if (statement instanceof Dml dml) {
            DmlPlan plan = DmlPlan.bind(dml, binder, context);
            body = new Writing(plan);
            columns = dml.returning().isEmpty() ? Optional.empty() : describe(plan.columns());
        } else {
            QueryPlan plan = binder.query((Query) statement);
            body = new Reading(plan);
            columns = describe(plan.columns());
        }
        bound = binder.finish();
        bound.modifications().postponeUnread(body instanceof Writing(DmlPlan main) ? main : null);
        List<TableDefinition> written = onlyWrites() ? writtenTables() : List.of();
        writesOnlyAvailableTables =
                !written.isEmpty() && written.stream().allMatch(TableDefinition::hasCells);
        isReplayable = isReplayable(body, bound);
        onlyReads = body instanceof Reading && !bound.modifies() && !bound.locksRows();
    }

    /// For a query that is bound already.
    RowPlan(QueryPlan plan, StatementBinder binder, SessionContext context) {
        this.context = context;
        body = new Reading(plan);
        columns = describe(plan.columns());
        bound = binder.finish();
        isReplayable = isReplayable(body, bound);
        onlyReads = body instanceof Reading && !bound.modifies() && !bound.locksRows();
    }

    private static Optional<List<ResultColumn>> describe(List<OutputColumn> outputs) {
        return Optional.of(
                outputs.stream()
                        .map(output ->
                                new ResultColumn(
                                        output.name(),
                                        output.type(),
                                        output.tableOid(),
                                        output.columnNumber()))
                        .toList());
    }

    @Override
    public Optional<List<ResultColumn>> columns() {
        return columns;
    }

    @Override
    public Optional<RowPlan> rowPlan() {
        return Optional.of(this);
    }

    List<SqlType> parameterTypes() {
        return bound.parameterTypes();
    }

    long sizeBytes() {
        return bound.planBytes();
    }

    Assumptions assumptions() {
        return bound.estimates().assumptions();
    }

    /// For a plan that was made without values.
    PlanVariants variants() {
        if (variants == null) variants = new PlanVariants(this, bound, context);
        return variants;
    }

    boolean onlyReads() {
        return onlyReads;
    }

    /// The table, if this is an INSERT that reads nothing and calls no routine, and whose rows
    /// concern nothing but that table.
    @Nullable WritableTable independentTarget() {
        return body instanceof Writing(DmlPlan plan)
                        && bound.relations().isEmpty()
                        && !bound.modifies()
                        && !callsRoutines()
                ? plan.independentTarget()
                : null;
    }

    /// The rows that such an INSERT would write.
    List<@Nullable Object[]> newRows(@Nullable Object[] parameters) {
        return ((Writing) body).plan().newRows(start(parameters));
    }

    /// The target of this UPDATE or DELETE, and then its descendants. Fails unless it can run in
    /// batches.
    List<TableDefinition> targetOfBatches() {
        return BatchRules.targetOf(((Writing) body).plan(), bound, context.names().catalog());
    }

    boolean callsRoutines() {
        return bound.callsRoutines();
    }

    boolean callsVolatileRoutines() {
        return bound.callsVolatileRoutines();
    }

    /// Whether it is an INSERT, UPDATE or DELETE that asks for no locks of its own.
    boolean onlyWrites() {
        return body instanceof Writing && !bound.locksRows();
    }

    boolean onlyInserts() {
        return body instanceof Writing(DmlPlan plan) && plan.onlyInserts();
    }

    /// Whether all its nodes and functions declare that a [ShortRun] may repeat them.
    boolean isReplayable() {
        return isReplayable;
    }

    private static boolean isReplayable(Body body, BoundStatement bound) {
        if (bound.modifies() || !bound.relations().stream().allMatch(StoredTable.class::isInstance))
            return false;
        return switch (body) {
            case Reading(QueryPlan plan) -> plan.subplan().isReplayable();
            case Writing(DmlPlan plan) -> plan.isReplayable();
        };
    }

    /// Whether it suits a [SharedPlan]. The past is bound to its time, and constants let a plan
    /// leave out partitions.
    boolean isShareable() {
        if (!isReplayable) return false;
        for (Need need : bound.needs())
            if (!(need.relation() instanceof StoredTable table)
                    || table.isOfThePast()
                    || table.hasDescendants()) return false;
        return true;
    }

    /// The table, if this query reads nothing else and suits a [DirectRun].
    @Nullable TableDefinition directTable() {
        if (directTable == null) directTable = findDirectTable();
        return directTable;
    }

    private @Nullable TableDefinition findDirectTable() {
        if (!isReplayable
                || !onlyReads()
                || bound.isVolatile()
                || callsRoutines()
                || bound.relations().size() != 1
                || bound.needs().size() != 1
                || bound.needs().getFirst().viewOid() != 0) return null;
        var table = (StoredTable) bound.relations().getFirst();
        TableDefinition definition = table.definition();
        return table.isOfThePast()
                        || table.hasDescendants()
                        || table.isMaterializedView()
                        || !suitsDirectReads(definition.storage())
                ? null
                : definition;
    }

    private boolean suitsDirectReads(TableStorage storage) {
        if (!storage.hasSnapshots()) return false;
        return storage.keyspace().ordered()
                ? storage.keyspace().name().equals(context.database().keyspace())
                : !storage.isKeyValueTable() && !storage.isRegional() && !storage.namesLevel();
    }

    /// For a [DirectRun]. It checks the privileges.
    RowCursor openWithoutTransaction(@Nullable Object[] parameters) {
        return ((Reading) body).plan().open(bound.start(context, parameters));
    }

    boolean usesRelations() {
        return !onlyReads()
                || callsRoutines()
                || !bound.relations().isEmpty()
                || bound.usesUserTypes();
    }

    @Override
    public StatementResult run(@Nullable Object[] parameters) {
        return run(start(parameters));
    }

    /// For a caller that reads at most `maxRows`, so that a query locks no others.
    StatementResult run(@Nullable Object[] parameters, long maxRows) {
        if (!bound.locksRows()
                || bound.modifies()
                || maxRows >= Integer.MAX_VALUE
                || !(body instanceof Reading(QueryPlan plan)))
            return run(start(parameters), maxRows);
        Execution execution = start(parameters);
        return query(plan, plan.openFirst((int) maxRows, execution), execution, maxRows);
    }

    /// Whether [#runAsCursor] may lock fewer rows than [#run].
    boolean canLockAsFetched() {
        return bound.locksRows()
                && !bound.modifies()
                && !callsRoutines()
                && body instanceof Reading(QueryPlan plan)
                && LockedRows.areSeveral(plan);
    }

    /// Where it can, the result locks a row after the `firstRows` only when that is fetched.
    StatementResult runAsCursor(@Nullable Object[] parameters, int firstRows) {
        if (!canLockAsFetched()) return run(start(parameters), SOME_ROWS);
        QueryPlan plan = ((Reading) body).plan();
        // A routine goes on changing its variables.
        Execution execution = start(parameters.clone());
        StatementResult result =
                LockedRows.of(plan)
                        .lockAsFetched(plan, execution, context.statement(), firstRows)
                        .orElse(null);
        if (result == null) return run(execution);
        if (result.isComputing()) prepareToStream(result, false);
        context.state().cursors().setRunning(result);
        return result;
    }

    /// Rows that lack their [LateOutputs], and what adds these to one.
    record Unfinished(StatementResult rows, UnaryOperator<@Nullable Object[]> finisher) {}

    /// Empty, having done nothing, if the query has no such outputs.
    Optional<Unfinished> runWithoutLateOutputs(@Nullable Object[] parameters) {
        if (!(callsHaveEffects() || bound.isVolatile())
                || bound.modifies()
                || canLockAsFetched()
                || !(body instanceof Reading(QueryPlan plan))) return Optional.empty();
        return LateOutputs.of(plan)
                .filter(late -> callsHaveEffects() || late.advanceSequence())
                .map(late -> {
                    Execution execution = start(parameters.clone());
                    return new Unfinished(
                            query(late.early(), late.early().open(execution), execution, SOME_ROWS),
                            row -> late.finish(row, execution.inPresentStatement()));
                });
    }

    boolean mayWriteForEachRow() {
        return body instanceof Reading && !bound.modifies() && callsVolatileRoutines();
    }

    /// For a cursor. The query's rows pass through `watch` as they are computed.
    StatementResult runWatched(@Nullable Object[] parameters, UnaryOperator<RowCursor> watch) {
        QueryPlan plan = ((Reading) body).plan();
        Execution execution = start(parameters);
        return query(plan, watch.apply(plan.open(execution)), execution, SOME_ROWS);
    }

    boolean callsHaveEffects() {
        return callsVolatileRoutines() || bound.called().unbatchable();
    }

    /// For a query whose reader runs other statements between its rows.
    StatementResult runBesideWrites(@Nullable Object[] parameters) {
        return run(start(parameters, true), SOME_ROWS);
    }

    StatementResult run(Execution execution) {
        return run(execution, ALL_ROWS);
    }

    private StatementResult run(Execution execution, long maxRows) {
        return switch (body) {
            case Reading(QueryPlan plan) -> query(plan, plan.open(execution), execution, maxRows);
            case Writing(DmlPlan plan) -> modify(plan, execution);
        };
    }

    Execution start(@Nullable Object[] parameters) {
        return start(parameters, callsVolatileRoutines());
    }

    private Execution start(@Nullable Object[] parameters, boolean othersMayWrite) {
        if (!onlyReads() && context.settings().isReadOnly() && !bound.writesOnlyTemporaryTables())
            context.requireReadWrite(
                    body instanceof Writing(DmlPlan plan)
                            ? plan.command()
                            : bound.locksRows() ? "SELECT FOR UPDATE" : "SELECT");
        SqlTransaction transaction = context.transaction();
        if (onlyReads() && usesRelations() && !context.routines().isRunning())
            transaction.levels().chooseRoute(tables(), !callsRoutines() && !bound.isVolatile());
        if (choosesRouteOfWrite())
            transaction.levels().chooseRouteOfWrite(tables(), this::mayReadOtherTables);
        else if (!onlyReads() && !writesOnlyAvailableTables)
            transaction.levels().beginWrite(tables(), callsRoutines());
        if (!onlyReads)
            for (Keyspace target : wholeRowTargets()) transaction.quorumWrites().addTarget(target);
        transaction.local().announce(callsRoutines());
        for (TableDefinition table : tables()) transaction.announce(table);

        if (readOids == null) readOids = TableContext.onlyRead(bound.needs());
        transaction.readTables().lock(readOids);
        transaction.nested().requireTolerable(tables(), bound.relations());
        if (bound.locksRows()) requireLockableTables();
        context.side().beforeRows(bound, body instanceof Writing || bound.modifies());
        if (!onlyReads()) context.allowStaging();
        if (othersMayWrite) {
            context.view().freeze(context.memory());
            context.useRows(bound.modifications().searchedTargets());
            if (bound.called().stableRoutines()) context.view().mayReadAnyTable();
        }
        context.useRows(bound.relations());

        if (!onlyReads && bound.relations().size() > (body instanceof Reading ? 1 : 0))
            context.view().choosesRowsByOthers(bound.locksRows() ? List.of() : bound.relations());
        if (bound.locksRows()
                && bound.modifications()
                        .searchAwaitedRows(body instanceof Writing(DmlPlan main) ? main : null))
            context.view().readPastOwnLocks(transaction);
        return context.statement().start(bound, usesRelations(), parameters);
    }

    private boolean choosesRouteOfWrite() {
        return writesOnlyAvailableTables && !context.routines().isRunning();
    }

    /// Lets the transaction choose where it verifies the catalog for a description of the
    /// statement.
    void announceTables() {
        SqlTransaction transaction = context.transaction();
        transaction.local().announce(false);
        for (TableDefinition table : tables()) {
            if ((onlyReads() || writesOnlyAvailableTables) && transaction.levels().isWeak(table))
                transaction.local().useWeakly(table);
            else transaction.announce(table);
        }
    }

    /// All that it reads or writes, with their partitions and children.
    List<TableDefinition> tables() {
        if (tables != null) return tables;
        List<TableDefinition> all = new ArrayList<>();
        for (Need need : bound.needs()) {
            if (!(need.relation() instanceof StoredTable table) || table.isOfThePast()) continue;
            if (table.hasDescendants())
                all.addAll(context.names().catalog().withDescendants(table.definition()));
            else all.add(table.definition());
        }
        tables = all;
        return all;
    }

    /// The rest of the transaction would rely on a lock that does not exist.
    private void requireLockableTables() {
        for (Relation relation : bound.lockedTables())
            if (relation instanceof StoredTable table
                    && !table.definition().storage().keyspace().transactional())
                throw SqlException.unsupported(
                        "locking rows of non-transactional table \"" + table.name() + "\"");
    }

    /// A saga explains its steps before it starts.
    private void requireRunnableInSaga() {
        requireLockableTables();
        for (TableDefinition table : writtenTables())
            if (!table.storage().keyspace().transactional() && !table.hasCells())
                throw SqlException.unsupported(
                                "writing table \"" + table.name() + "\" in a saga's step")
                        .withDetail(
                                "The table keeps whole rows, which cannot commit together with the saga's progress.");
    }

    /// Also those whose rows it locks.
    private List<TableDefinition> writtenTables() {
        List<TableDefinition> written = new ArrayList<>();
        for (Need need : bound.needs())
            if (need.writesOrLocks() && need.relation() instanceof StoredTable table)
                written.add(table.definition());
        return written;
    }

    private List<Keyspace> wholeRowTargets() {
        if (wholeRowTargets == null)
            wholeRowTargets =
                    writtenTables().stream()
                            .map(table -> table.storage().keyspace())
                            .filter(keyspace -> !keyspace.transactional() && !keyspace.hasCells())
                            .toList();
        return wholeRowTargets;
    }

    private boolean mayReadOtherTables() {
        return callsRoutines()
                || writtenTables().stream()
                        .anyMatch(table ->
                                !context.names()
                                        .catalog()
                                        .childrenOf(TriggerDefinition.class, table.oid())
                                        .isEmpty());
    }

    /// Whether the statistics of its tables have changed so much that it should be planned again.
    boolean isOutdated() {
        return bound.estimates().areOutdated(context) || bound.hasOtherRights(context);
    }

    List<String> explain(boolean showsCosts, @Nullable ExecutionStatistics analyzed) {
        bound.requirePrivileges(context);
        if (context.transaction().isSagaStep()) requireRunnableInSaga();
        return explain(new PlanPrinter(bound.estimates(), showsCosts, analyzed));
    }

    BoundStatement bound() {
        return bound;
    }

    /// Also those in WITH.
    List<TableWrite> writes() {
        return Stream.concat(
                        Stream.ofNullable(body instanceof Writing(DmlPlan plan) ? plan : null),
                        bound.modifications().all().stream().map(DmlPlan.class::cast))
                .flatMap(DmlPlan::writes)
                .toList();
    }

    /// The variant that ran last. Needs no transaction.
    List<String> explainWithoutConstants() {
        RowPlan ran = variants().latest();
        return ran.explain(new PlanPrinter(ran.bound.estimates(), true, null).withoutConstants());
    }

    private List<String> explain(PlanPrinter printer) {
        return switch (body) {
            case Reading(QueryPlan plan) -> printer.print(plan.subplan().root());
            case Writing(DmlPlan plan) -> plan.explain(printer);
        };
    }

    private StatementResult query(
            QueryPlan plan, RowCursor rows, Execution execution, long maxRows) {
        LockedRows locked = bound.locksRows() ? LockedRows.of(plan) : LockedRows.NONE;
        StatementResult result = StatementResult.counting("SELECT", locked.track(rows, execution));
        context.accounting().computes(result);
        if (!onlyReads()) {
            result.skipChanged(locked);
            result.bufferAll(context.memoryLimitBytes());
            bound.modifications().runLate(execution);
            context.writes().finish();
        } else if (context.transaction().levels().readsAtReplicas()
                && !context.routines().isRunning()) {
            result.holdAll(context.memoryLimitBytes());
            context.transaction().levels().finishAtReplicas();
        } else if (callsVolatileRoutines() && !context.routines().isRunning()) {
            // The client must not see a row of a statement that a conflict may still repeat.
            result.holdAll(context.memoryLimitBytes());
        }
        context.statement().beforeRows();
        if (result.isComputing() && maxRows > 1) prepareToStream(result, maxRows != SOME_ROWS);
        context.state().cursors().setRunning(result);
        return result;
    }

    /// Once a row has left, the statement cannot start again with a fresher snapshot. A result that
    /// is complete by then saves the round trip that rules this out.
    private void prepareToStream(StatementResult result, boolean mayComputeAhead) {
        KvFreshness freshness = context.transaction().store().freshness();
        if (mayComputeAhead && !bound.isVolatile() && !callsRoutines())
            result.computeAhead(freshness);
        if (result.isComputing()) context.statement().beforeStreaming();
    }

    private StatementResult modify(DmlPlan plan, Execution execution) {
        AffectedRows affected =
                bound.modifies()
                        ? context.writes().asPart(() -> plan.execute(execution))
                        : plan.execute(execution);
        context.state().cursors().statementChanged(affected.count(), context);
        bound.modifications().runLate(execution);
        context.writes().finish();
        context.statement().afterWrite(affected.count() > 0);
        if (choosesRouteOfWrite()) context.transaction().levels().finishWrite();
        String command = plan.command().equals("INSERT") ? "INSERT 0" : plan.command();
        StatementResult result =
                StatementResult.changed(command, affected.count(), affected.returned());
        if (columns.isPresent()) context.state().cursors().setRunning(result);
        return result;
    }
}
