package io.capstan.sql.binder;

import io.capstan.sql.binder.compat.LogPositions;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.ArrayComparison;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Labels;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.plan.Conjunct;
import io.capstan.sql.plan.Planner;
import io.capstan.sql.plan.SlotAllocator;
import io.capstan.sql.plan.Source;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What all parts of one statement share while it is bound.
final class BindingState {
    /// The most items of FROM and WITH in a statement, with its views. More fail with 54001.
    private static final int MAX_TABLES = 1000;

    /// The deepest nesting of expressions and queries, with views. More fails with 54001.
    private static final int MAX_DEPTH = 600;

    /// What a plan holds for each expression and slot, as measured for lists of conditions and for
    /// joins.
    private static final int BYTES_PER_NODE = 150;

    final SlotAllocator slots = new SlotAllocator();
    final Planner planner;
    final ParameterTypes parameters;
    final Needs needs = new Needs();
    final InlinedFunctions inlined = new InlinedFunctions(this);
    PolicyBinder policies;
    final Coercions coercions;
    final TypeUses typeUses;
    final ModificationBinder modificationBinder;

    private final Namespace namespace;
    private final List<SlotValue> references = new ArrayList<>();
    private final Map<Integer, Relation> relations = new LinkedHashMap<>();
    private final List<Relation> lockedTables = new ArrayList<>();
    private final Map<Integer, Integer> virtualTableSlots = new LinkedHashMap<>();
    final WritesInWith modifications = new WritesInWith();
    private final Map<Integer, Relation> namedRelations = new LinkedHashMap<>();
    private final List<Source.Stored> storedSources = new ArrayList<>();
    private final BitSet workingTableSlots = new BitSet();

    private final Deque<Enclosing> enclosing = new ArrayDeque<>();
    private final Map<Integer, Integer> outerAggregateLevels = new LinkedHashMap<>();
    private final BitSet namedSlots = new BitSet();

    /// Shards, aggregates and constants of a plan make calls that the session does not see.
    final List<FunctionDefinition> builtIns = new ArrayList<>();

    final List<Expression> drawnSequences = new ArrayList<>(0);

    boolean hasOrderBy;

    private final List<FieldRead> fieldReads = new ArrayList<>();
    private final List<RowTypeField> rowTypeFields = new ArrayList<>();
    private @Nullable ExplicitViewText viewText;
    private boolean rowsFollowRelations = true;
    private int followingFields;
    private int volatileCalls;
    private int subqueries;
    private int tables;
    private int depth;
    private int nodes;
    private @Nullable Variables variables;
    private @Nullable Scope scopeOfVariables;
    private CalledFunctions called = CalledFunctions.NONE;

    /// A clause whose subquery is being bound. The slots from `subquerySlot` on are the subquery's.
    private record Enclosing(ExpressionBinder binder, int subquerySlot) {}

    private record FieldRead(int relationOid, String column) {}

    private record RowTypeField(int relationOid, int position) {}

    /// A moment during binding. Slots that are allocated later belong to what is bound later.
    record Mark(int slots, int references, int volatileCalls, int tables) {}

    BindingState(
            Namespace namespace, ParameterTypes parameters, ModificationBinder modificationBinder) {
        this.namespace = namespace;
        this.parameters = parameters;
        this.modificationBinder = modificationBinder;
        this.planner = new Planner(slots, namespace);
        this.policies = new PolicyBinder(this, namespace.planning());
        this.typeUses = new TypeUses();
        this.coercions = new Coercions(namespace, parameters, slots, typeUses);
    }

    void checkInterrupt() {
        namespace.typeContext().checkInterrupt();
    }

    Mark mark() {
        return new Mark(slots.count(), references.size(), volatileCalls, tables);
    }

    /// Notes that the statement reads the slots of `value` at this point.
    Expression use(Expression value) {
        noteRowTypeField(value);
        for (SlotValue reference : Expressions.references(List.of(value))) {
            slots.markUsed(reference.slot());
            needs.noteUse(reference.slot());
            references.add(reference);
            if (value.type().relationOid() == 0 || value instanceof SlotValue) {
                namedSlots.set(reference.slot());
            }
        }
        return value;
    }

    /// A condition of WHERE, ON or a policy, in the form that is best to plan.
    Expression forPlanning(Expression condition) {
        return planner.simplify(inlined.in(condition));
    }

    /// Notes conditions of WHERE or ON over `from` that were bound since `mark`.
    void noteConditions(List<Conjunct> conditions, Source from, Mark mark) {
        List<SlotValue> own = new ArrayList<>(referencesSince(mark));
        own.removeIf(reference -> !from.slots().get(reference.slot()));
        slots.noteConditions(conditions, own);
    }

    List<SlotValue> referencesSince(Mark mark) {
        return List.copyOf(references.subList(mark.references(), references.size()));
    }

    /// The first reference since `mark` to each slot that existed before it.
    List<SlotValue> outerReferences(Mark mark) {
        Map<Integer, SlotValue> outer = new LinkedHashMap<>();
        for (SlotValue reference : referencesSince(mark)) {
            if (level(reference) < mark.slots()) {
                outer.putIfAbsent(reference.slot(), reference);
            }
        }
        return List.copyOf(outer.values());
    }

    /// Tells to which of several nested queries a value belongs: an inner one has higher levels. It
    /// is the slot, except for an aggregate of an outer query, which has that of its newest column.
    int level(SlotValue value) {
        return outerAggregateLevels.getOrDefault(value.slot(), value.slot());
    }

    <T> T bindSubquery(ExpressionBinder clause, Supplier<T> subquery) {
        enclosing.push(new Enclosing(clause, slots.count()));
        try {
            return subquery.get();
        } finally {
            enclosing.pop();
        }
    }

    /// The clause of the column's own query in which the subquery being bound stands.
    Optional<ExpressionBinder> enclosingClause(SlotValue column) {
        return enclosing.stream()
                .filter(outer ->
                        outer.binder().calls().isOwn(column)
                                && level(column) < outer.subquerySlot())
                .map(Enclosing::binder)
                .findFirst();
    }

    /// Notes that the subquery reads an aggregate of `owner`, instead of the columns in its
    /// arguments, which were bound since `mark`.
    void useOuterAggregate(SlotValue result, SlotValue newestColumn, SelectCalls owner, Mark mark) {
        references.subList(mark.references(), references.size()).removeIf(owner::isOwn);
        outerAggregateLevels.put(result.slot(), level(newestColumn));
        references.add(result);
    }

    BitSet dependencies(Mark mark) {
        return SlotList.of(outerReferences(mark)).toSet();
    }

    SlotValue newColumn(String table, String name, SqlType type) {
        return new SlotValue(
                slots.allocate(),
                namespace.collated(type.ofColumn()),
                table,
                name,
                SqlException.NO_POSITION);
    }

    List<SlotValue> newColumns(String table, List<Column> columns) {
        return columns.stream()
                .map(column -> newColumn(table, column.name(), column.type()))
                .toList();
    }

    SlotValue computedValue(int slot, SqlType type, String label, int position) {
        slots.markUsed(slot);
        return new SlotValue(
                slot, namespace.collated(type), null, Labels.shortened(label), position);
    }

    int virtualTableSlot(VirtualTable table) {
        return virtualTableSlots.computeIfAbsent(table.oid(), _ -> slots.allocate());
    }

    int newWorkingTableSlot() {
        workingTableSlots.set(slots.count());
        return slots.allocate();
    }

    /// A reference since `mark` from the recursive term of an enclosing query to that query.
    Optional<SlotValue> recursiveReference(Mark mark) {
        return workingTableSlots.isEmpty()
                ? Optional.empty()
                : outerReferences(mark).stream()
                        .filter(reference -> workingTableSlots.get(reference.slot()))
                        .findFirst();
    }

    /// Returns the slot for the rows that the modification returns.
    int addModification(WriteInWith modification) {
        modifications.add(slots.count(), modification);
        return slots.allocate();
    }

    /// A relation behind a view is found in that view's namespace.
    void noteRelation(Relation relation, Namespace foundIn) {
        coercions.typeUses().readsLogPositions |= LogPositions.areIn(relation);

        relations.put(relation.oid(), relation);
        if (foundIn.equals(namespace)) {
            namedRelations.put(relation.oid(), relation);
        }
    }

    List<Relation> namedRelations() {
        return List.copyOf(namedRelations.values());
    }

    void noteStored(Source.Stored source) {
        storedSources.add(source);
        planner.noteTable(source);
    }

    /// Notes that the statement selects a field from a whole row of a relation.
    void noteField(Relation relation, String column, Namespace foundIn) {
        fieldReads.add(new FieldRead(relation.oid(), column));
        if (foundIn.equals(namespace)) {
            namedRelations.putIfAbsent(relation.oid(), relation);
        }
    }

    /// Notes a field of a table's row type, whose value may come from a function.
    void noteRowTypeField(Expression value) {
        if (value instanceof Composite.Field(Expression row, int index)
                && row.type().relationOid() != 0)
            rowTypeFields.add(new RowTypeField(row.type().relationOid(), index));
    }

    /// The relation of which this is the type of a whole row.
    Optional<Relation> relationOf(SqlType row) {
        return Optional.ofNullable(relations.get(row.relationOid()));
    }

    /// A whole row does not count, because it needs none of its columns in particular.
    boolean readsColumn(int tableOid, int position) {
        if (rowTypeFields.contains(new RowTypeField(tableOid, position))) return true;
        for (Source.Stored source : storedSources) {
            if (source.table().oid() != tableOid) {
                continue;
            }
            SlotValue column = source.columns().get(position);
            if (namedSlots.get(column.slot())
                    || fieldReads.contains(new FieldRead(tableOid, column.name()))) {
                return true;
            }
        }
        return false;
    }

    /// Binds the query of a view, whose whole rows follow their relations: they have their column
    /// names, and the columns that were added since. A stored view that this makes invalid, such as
    /// `SELECT to_json(p) FROM pets p GROUP BY id, name`, keeps the rows with which it was created.
    /// It then also keeps the rules of earlier releases, where the present ones could break it. So
    /// it does if the present ones give a column another type than the catalog has.
    <T> T bindView(View view, Supplier<T> query, Function<T, List<SqlType>> typesOf) {
        List<TypeKind> stored =
                view.columns().stream().map(column -> column.type().kind()).toList();
        return bindView(
                query,
                bound -> typesOf.apply(bound).stream().map(SqlType::kind).toList().equals(stored));
    }

    private <T> T bindView(Supplier<T> query, Predicate<T> fits) {
        int followingBefore = followingFields;
        int depthBefore = depth;
        int tablesBefore = tables;
        try {
            T bound = query.get();
            if (followingFields == followingBefore || fits.test(bound)) return bound;
        } catch (SqlException e) {
            if (followingFields == followingBefore) {
                throw e;
            }
        }
        depth = depthBefore;
        tables = tablesBefore;
        rowsFollowRelations = false;
        T bound = query.get();
        rowsFollowRelations = true;
        return bound;
    }

    /// Asked where a whole row differs from the columns that the query sees, and where earlier
    /// releases gave another type or accepted more. See [#bindView].
    boolean followsRelation() {
        followingFields += rowsFollowRelations ? 1 : 0;
        return rowsFollowRelations;
    }

    void collect(ExplicitViewText text) {
        viewText = text;
    }

    /// What collects the meaning of the names in `scope`, if these are in the statement's own text.
    Optional<ExplicitViewText> viewText(Scope scope) {
        return viewText != null && scope.namespace().equals(namespace)
                ? Optional.of(viewText)
                : Optional.empty();
    }

    /// Notes that the statement uses a type, routine or collation that a user has defined.
    void noteObject(int oid) {
        typeUses.noteObject(oid);
    }

    /// Notes a type that the statement's text names.
    void noteType(TypeName written, SqlType type) {
        noteObject(SchemaObject.Dependency.on(type).oid());
        typeUses.noteName(written.name(), written.array() ? type.scalar() : type);
    }

    List<Integer> usedObjects() {
        return List.copyOf(typeUses.namedObjects());
    }

    void useVariables(Variables visible, Scope root) {
        variables = visible;
        scopeOfVariables = root;
    }

    /// Binds the body of another routine.
    <T> T withVariables(Variables visible, Scope root, Supplier<T> binding) {
        Variables outer = variables;
        Scope outerRoot = scopeOfVariables;
        useVariables(visible, root);
        try {
            return binding.get();
        } finally {
            variables = outer;
            scopeOfVariables = outerRoot;
        }
    }

    /// The variables of the enclosing routine, unless `scope` is that of a view or another stored
    /// text.
    @SuppressWarnings("ReferenceEquality") // All roots of one namespace are equal.
    @Nullable Variables variablesIn(Scope scope) {
        if (variables == null) return null;
        Scope root = scope;
        while (root.parent() != null) root = root.parent();
        return root == scopeOfVariables ? variables : null;
    }

    /// Notes the user's operator that `value` applies, if it is such an expression.
    Expression noteOperator(Expression value) {
        ResolvedCall function =
                value instanceof Call call
                        ? call.function()
                        : value instanceof ArrayComparison any ? any.operator() : null;
        if (function != null && function.definition().body() instanceof UserRoutine.OperatorBody) {
            noteRoutine(function.volatility());
            if (function.volatility() == Volatility.VOLATILE) noteVolatileCall();
        }
        return value;
    }

    /// The statement may call a routine that a user has defined.
    void noteRoutine(Volatility volatility) {
        noteCalls(CalledFunctions.routine(volatility));
    }

    void noteCalls(CalledFunctions more) {
        called = called.and(more);
    }

    CalledFunctions called() {
        return called;
    }

    void noteVolatileCall() {
        volatileCalls++;
    }

    boolean isVolatileSince(Mark mark) {
        return volatileCalls > mark.volatileCalls();
    }

    /// A lock is an effect, and may return a newer row, so it counts as a volatile call.
    void noteRowLock(Relation table) {
        lockedTables.add(table);
        noteVolatileCall();
    }

    int tablesSince(Mark mark) {
        return tables - mark.tables();
    }

    int nextSubqueryNumber() {
        return ++subqueries;
    }

    void countTable() {
        if (++tables > MAX_TABLES) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "a statement can use at most " + MAX_TABLES + " tables and subqueries");
        }
    }

    boolean isAtTopLevel() {
        return depth == 0;
    }

    void descend(int levels) {
        depth += levels;
        nodes += levels;
        if (depth > MAX_DEPTH) {
            throw new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                    .withHint("Nest fewer views, subqueries and expressions.");
        }
    }

    void ascend(int levels) {
        depth -= levels;
    }

    BoundStatement finish() {
        planner.estimates().assumptions().useValues(null);
        return new BoundStatement(
                parameters.finish(),
                List.copyOf(relations.values()),
                List.copyOf(lockedTables),
                volatileCalls > 0,
                hasOrderBy,
                modifications,
                slots.count(),
                (long) (nodes + slots.count()) * BYTES_PER_NODE + typeUses.literalBytes(),
                needs.all(),
                needs.namedOids(),
                builtIns,
                drawnSequences,
                inlined.permissions(),
                policies.keys(),
                called,
                typeUses.any(),
                planner.estimates());
    }
}
