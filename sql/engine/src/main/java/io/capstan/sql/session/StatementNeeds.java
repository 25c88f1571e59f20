package io.capstan.sql.session;

import static io.capstan.sql.cell.NodeNeed.Level.MAJORITY;
import static io.capstan.sql.cell.NodeNeed.Level.REFUSED;
import static io.capstan.sql.cell.NodeNeed.Level.UNKNOWN;

import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.advice.MergeRisks;
import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.builtin.BuiltIns;
import io.capstan.sql.cell.ConstraintNeeds;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.ddl.ProposedChange;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.LocalSequences;
import io.capstan.sql.table.write.DomainConstraints;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Collects the [NodeNeed]s of a planned statement, with those of its cascades.
///
/// Invariant: what it cannot look into is `UNKNOWN`. So a statement without needs works on a node
/// that is cut off and has a replica of its tables and of the catalog.
final class StatementNeeds {
    /// The tables as they are, or as they would be. A plan's dependencies are the same for both.
    record Tables(SqlCatalog catalog, Function<TableDefinition, TablePolicy> policies) {
        static Tables of(SessionContext context) {
            Map<String, TablePolicy> known = new TreeMap<>();
            return new Tables(
                    context.statement().catalog(),
                    table ->
                            known.computeIfAbsent(
                                    table.storage().keyspace().name(),
                                    context.database().store()::policyAtHand));
        }

        Tables with(List<ProposedChange> changes) {
            Map<Integer, TablePolicy> changed = new TreeMap<>();
            changes.forEach(change -> changed.put(change.table().oid(), change.policy()));
            return new Tables(
                    ProposedChange.applyAll(catalog, changes),
                    table ->
                            Objects.requireNonNullElseGet(
                                    changed.get(table.oid()), () -> policies.apply(table)));
        }

        TableDefinition get(TableDefinition planned) {
            return catalog.object(TableDefinition.class, planned.oid()).orElse(planned);
        }
    }

    /// Functions of sessions that ask no other node. `nextval` is judged by its sequence.
    private static final List<String> LOCAL_FUNCTIONS =
            List.of("nextval", "lastval", "uuid_generate_v4", "current_schema", "pg_sleep");

    static final NodeNeed ISOLATED_WRITE =
            REFUSED.because(
                    "a table without isolation cannot be written above READ COMMITTED",
                    "use READ COMMITTED");

    private static final String EXPLAIN_ITS_STATEMENTS = "explain its statements one by one";

    private final SessionContext context;
    private final Tables tables;
    private final SqlCatalog catalog;
    private final @Nullable LevelChoice level;
    private final Set<NodeNeed> needs = new LinkedHashSet<>();
    final List<TableWrite> writes = new ArrayList<>();
    final Set<Integer> usedOids = new TreeSet<>();

    /// `level` is null if it is left to the tables.
    StatementNeeds(SessionContext context, Tables tables, @Nullable LevelChoice level) {
        this.context = context;
        this.tables = tables;
        this.level = level;
        catalog = tables.catalog();
    }

    /// The rows of `EXPLAIN (AVAILABILITY)`.
    static StatementResult explain(RowPlan plan, SessionContext context) {
        context.requireThread();
        context.transaction().local().announce(false);

        plan.bound().requirePrivileges(context);
        var found =
                new StatementNeeds(
                        context,
                        Tables.of(context),
                        context.transaction().levels().outsideSnapshots().choice());
        found.add(plan);
        found.addTransaction(plan);
        List<@Nullable Object[]> rows = new ArrayList<>();
        rows.add(new Object[] {NodeNeed.verdict(found.all())});
        for (NodeNeed need : found.all()) {
            rows.add(new Object[] {"  Reason: " + need.reason()});
            rows.add(new Object[] {"    Remedy: " + need.remedy()});
        }
        return StatementResult.of("EXPLAIN", rows);
    }

    /// Those that decide the verdict come first.
    List<NodeNeed> all() {
        return needs.stream()
                .sorted(
                        Comparator.comparing(NodeNeed::isConditional)
                                .thenComparing(NodeNeed::level, Comparator.reverseOrder()))
                .toList();
    }

    /// For the statement as a transaction of its own, under READ COMMITTED.
    void add(RowPlan plan) {
        BoundStatement bound = plan.bound();
        plan.writes().forEach(write -> addWrite(write.on(tables.get(write.table()))));
        needs.addAll(ConstraintNeeds.ofSize(writes));
        boolean mayBeWeak =
                plan.onlyReads()
                        || (plan.onlyWrites()
                                && !writes.isEmpty()
                                && writes.stream().allMatch(write -> write.table().hasCells()));
        for (TableDefinition planned : plan.tables()) {
            TableDefinition table = tables.get(planned);
            if (mayBeWeak || !table.storage().hasSnapshots()) addRead(table);
            else if (usedOids.add(table.oid()) && !bound.locksRows())
                needs.add(
                        MAJORITY.because(
                                "this statement reads "
                                        + table.name()
                                        + " at its leader, whatever the level",
                                "read it in a query of its own"));
        }
        for (Relation locked : bound.lockedTables())
            if (locked instanceof StoredTable table)
                needs.add(MergeRisks.ofLock(tables.get(table.definition())));
        bound.needs().forEach(need -> addOtherRelation(need.relation()));
        addCalls(bound);
    }

    private void addTransaction(RowPlan plan) {
        if (context.settings().isReadOnly() && !plan.bound().writesOnlyTemporaryTables())
            needs.add(REFUSED.because("the transaction is read-only", "begin it with READ WRITE"));
        if (context.settings().isolation() != Isolation.READ_COMMITTED) {

            needs.add(
                    writes.stream()
                                    .allMatch(write ->
                                            write.table().storage().keyspace().transactional())
                            ? UNKNOWN.because(
                                    "the snapshot of a transaction above READ COMMITTED may need a majority",
                                    ISOLATED_WRITE.remedy())
                            : ISOLATED_WRITE);
        } else if (!context.transaction().levels().mayBeWeak()
                || context.transaction().writesBesideAvailableRows()
                || !context.state().notifications().pending().isEmpty()) {
            needs.add(
                    MAJORITY.because(
                            "earlier statements of the transaction need a majority",
                            "run the statement in a transaction of its own"));
        }
    }

    void addRead(TableDefinition table) {
        usedOids.add(table.oid());
        if (!table.storage().isTemporary())
            replicasOf(table)
                    .ofRead(level, !context.database().reads().carried().isNone())
                    .ifPresent(needs::add);
    }

    private ReplicaNeeds replicasOf(TableDefinition table) {
        return switch (context.database()
                .store()
                .protocols()
                .guarantees(tables.policies().apply(table))) {
            case ParseResult.Value<Guarantees>(Guarantees guarantees) ->
                    new ReplicaNeeds(catalog, table, guarantees);
            case ParseResult.Invalid<Guarantees>(String why) ->
                    throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, why);
        };
    }

    private void addOtherRelation(Relation relation) {
        if (relation instanceof StoredTable table && table.isOfThePast())
            needs.add(
                    UNKNOWN.because(
                            "it reads the past of " + table.name(), "leave out AS OF SYSTEM TIME"));
        else if (relation instanceof VirtualTable)
            needs.add(
                    UNKNOWN.because(
                            "reading " + relation.name() + " may ask other nodes",
                            "read it in a query of its own"));
    }

    private void addWrite(TableWrite write) {
        TableDefinition table = write.table();
        writes.add(write);
        usedOids.add(table.oid());
        if (table.storage().isTemporary())
            needs.add(
                    UNKNOWN.because(
                            "it writes temporary table " + table.name(), "use WITH instead"));
        else replicasOf(table).ofWrite().ifPresent(needs::add);
        if (!table.storage().keyspace().transactional()) addRead(table);
        if (!table.storage().keyspace().transactional() && !table.hasCells())
            needs.add(
                    REFUSED.because(
                                    table.name()
                                            + " keeps whole rows, so a transaction can write one of them and nothing else",
                                    "convert it to a table that merges by column")
                            .waived("if it writes one row"));
        needs.addAll(ConstraintNeeds.of(write, catalog));
        for (TriggerDefinition trigger : TriggerDefinition.of(catalog, table.oid()))
            if (trigger.firing().includes(context.isReplica())
                    && trigger.event().includes(write.operation())) needs.add(ofTrigger(trigger));
        if (write.operation() != WriteOperation.DELETE) addExpressions(write);
        addForeignKeys(write);
    }

    static NodeNeed ofTrigger(TriggerDefinition trigger) {
        return UNKNOWN.because(
                "trigger "
                        + trigger.name()
                        + " may change any column, and needs what its statements need",
                EXPLAIN_ITS_STATEMENTS);
    }

    private void addForeignKeys(TableWrite write) {
        TableDefinition table = write.table();
        for (ForeignKey key : table.foreignKeys()) {
            if (!table.hasCells()) break;
            addIfSwitchedOff(table, key);
            TableDefinition parent = catalog.table(key.parentOid());
            if (parent.hasCells() && write.sets(key.columns())) addRead(parent);
        }
        for (SqlCatalog.Reference from : catalog.referencesToRowsOf(table)) {
            if (from.child().hasCells()) addIfSwitchedOff(table, from.key());
            boolean deletes = write.operation() == WriteOperation.DELETE;
            if (!write.removesParentOf(from.key()) || (table.hasCells() && !deletes)) continue;
            usedOids.add(from.child().oid());
            ForeignKey.Action action = deletes ? from.key().onDelete() : from.key().onUpdate();
            if (action == ForeignKey.Action.NO_ACTION || action == ForeignKey.Action.RESTRICT)
                continue;
            TableWrite cascade =
                    deletes && action == ForeignKey.Action.CASCADE
                            ? TableWrite.deletion(from.child())
                            : TableWrite.of(
                                    from.child(),
                                    WriteOperation.UPDATE,
                                    from.key().columns(),
                                    TableWrite.Value.GIVEN);
            if (!writes.contains(cascade)) addWrite(cascade);
        }
    }

    private void addIfSwitchedOff(TableDefinition table, ForeignKey key) {
        if (context.isReplica() || !catalog.enforces(table.oid(), key))
            needs.add(
                    REFUSED.because(
                            "writing "
                                    + table.name()
                                    + " is refused while foreign key "
                                    + key.name()
                                    + " is switched off",
                            "enable the table's triggers, and reset session_replication_role"));
    }

    private void addExpressions(TableWrite write) {
        addCalls(context.writable(Tables.of(context).get(write.table())).expressions());
        write.columns()
                .forEach((number, value) -> {
                    TableColumn column = write.table().column(number);
                    if (column.type().scalar().userType() != null || column.type().isDomain())
                        addDomains();
                    if (value != TableWrite.Value.DEFAULT) return;
                    if (column.defaultValue() instanceof ColumnDefault.Identity identity)
                        addSequence(identity.sequenceOid());
                    if (column.defaultValue() instanceof ColumnDefault.Value serial
                            && serial.sequenceOid() != 0) addSequence(serial.sequenceOid());
                });
    }

    private void addCalls(BoundStatement bound) {
        if (bound.callsRoutines())
            needs.add(
                    UNKNOWN.because(
                            "it may call a routine, which needs what its statements need",
                            EXPLAIN_ITS_STATEMENTS));
        if (bound.usesUserTypes()) addDomains();
        for (FunctionDefinition function : bound.builtIns())
            if (!isLocal(function))
                needs.add(
                        UNKNOWN.because(
                                function.name() + "() may ask other nodes",
                                "call it in a transaction of its own"));
        for (Expression sequence : bound.drawnSequences()) addSequence(oidIn(sequence));
    }

    /// 0 unless it is a literal.
    private int oidIn(Expression name) {
        if (name instanceof CachedExpression || name instanceof Conversion)
            return oidIn(name.operands().getFirst());
        return name instanceof Constant(String text, SqlType _)
                ? ((Number) TextFormat.parse(SqlType.REGCLASS, text, context.functions()))
                        .intValue()
                : 0;
    }

    private static boolean isLocal(FunctionDefinition function) {
        return function.isReplayable()
                || function.volatility() == Volatility.IMMUTABLE
                || !BuiltIns.CATALOG.overloads(function.name()).isEmpty()
                || LOCAL_FUNCTIONS.contains(function.name());
    }

    /// No plan shows the checks of domains, and any type of a user may contain one.
    private void addDomains() {
        for (DomainDefinition domain : catalog.objects(DomainDefinition.class))
            if (mayAskOtherNodes(DomainConstraints.bindChecks(domain, context.names())))
                needs.add(
                        UNKNOWN.because(
                                "it may use domain "
                                        + domain.name()
                                        + ", whose check calls a function",
                                EXPLAIN_ITS_STATEMENTS));
    }

    private static boolean mayAskOtherNodes(BoundStatement checks) {
        return checks.callsRoutines()
                || !checks.drawnSequences().isEmpty()
                || !checks.builtIns().stream().allMatch(StatementNeeds::isLocal);
    }

    private void addSequence(int oid) {
        if (!(catalog.entry(oid).orElse(null) instanceof SequenceDefinition sequence))
            needs.add(
                    UNKNOWN.because(
                            "the sequence of nextval() is not a constant",
                            "name the sequence in the statement"));
        else if (LocalSequences.of(catalog).spans().containsKey(oid))
            needs.add(
                    MAJORITY.because(
                                    "sequence "
                                            + sequence.name()
                                            + " needs a majority once the node has used its reserved values",
                                    "use gen_random_uuid() for keys without such a limit")
                            .waived("while the node has reserved values"));
        else
            needs.add(
                    MAJORITY.because(
                            "sequence " + sequence.name() + " needs a majority",
                            "let a column of an available table own it, without CYCLE"));
    }
}
